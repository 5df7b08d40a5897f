/** A page that this server makes, as it was at one moment. */
export interface ServedPage {
  readonly html: Uint8Array;
  /** changes with what the page shows */
  readonly version: string;
  /** somebody still writes to what it shows */
  readonly isGoingOn: boolean;
  /** what the line at its top says */
  readonly said: string;
  /** runs that go on, among those of an index */
  readonly running: readonly RunningRunLink[];
}

export interface RunningRunLink {
  /** relative to the directory that is served */
  readonly directory: string;
  readonly text: string;
}

/** What the reader is asked for: the page of a run, or of all. */
export interface RenderRequest {
  readonly id: number;
  /** relative to the directory that is served; null: the index */
  readonly run: string | null;
  /** of the document that is there already */
  readonly version: string | null;
}

export type RenderResponse =
  | { readonly id: number; readonly document: ServedPage }
  /** it is as it was */
  | { readonly id: number; readonly document: null }
  | { readonly id: number; readonly error: { readonly code: string; readonly message: string } };
