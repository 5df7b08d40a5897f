/**
 * The directories and privileges of a command that changes an image store. A store has one directory for layers and one
 * for image manifests. All paths are absolute.
 */
export interface StoreWorkspace {
  /** A temporary directory in the store. */
  readonly work: string;
  readonly layers: string;
  readonly images: string;
  /** Whether the user is the host's root. */
  readonly isRoot: boolean;
  /**
   * Whether the user is root of the host or of a user namespace, and can give files to any user. Otherwise all files
   * belong to this user.
   */
  readonly canChown: boolean;
}

/** Reports a line of progress. */
export type StoreProgressCallback = (line: string) => void;
