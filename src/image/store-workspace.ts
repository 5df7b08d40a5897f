/** Where an act on a store takes place; every path is absolute. */
export interface StoreWorkspace {
  /** a directory of its own in the store, gone afterwards */
  readonly work: string;
  readonly layers: string;
  readonly images: string;
  /** of the machine */
  readonly isRoot: boolean;
  /** root of the machine or of a user namespace, who may give a file to any user; otherwise all files are this user's */
  readonly ownsAll: boolean;
}

/** Says what is done: few lines. */
export type StoreProgress = (line: string) => void;
