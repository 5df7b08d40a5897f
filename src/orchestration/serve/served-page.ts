import type { ChaosError } from '../../base/errors/chaos-error.ts';

/** A snapshot of a page that the server renders. */
export interface ServedPage {
  readonly html: Uint8Array;
  /** Changes whenever the content changes. */
  readonly version: string;
  /** True if more updates may follow. This is always the case for the dashboard. */
  readonly isLive: boolean;
  /** The text of the status bar at the top. */
  readonly status: string;
  /** On the dashboard, the runs in progress. */
  readonly running: readonly RunningRunLink[];
}

export interface RunningRunLink {
  /** Relative to the served directory. */
  readonly directory: string;
  readonly text: string;
}

/** A request to the worker to render the page of a run, or the dashboard. */
export interface RenderRequest {
  readonly id: number;
  /** The run directory relative to the served directory, or null for the dashboard. */
  readonly run: string | null;
  /** The version of the page that the server already has. */
  readonly version: string | null;
}

/** The worker's answer. `document` is null if the page has not changed. */
export type RenderResponse =
  | { readonly id: number; readonly document: ServedPage | null }
  | { readonly id: number; readonly error: Pick<ChaosError, 'code' | 'message'> };
