/** The small status object that a page polls every second. */
export interface LiveState {
  /** Changes when there is more to show. */
  readonly version: string;
  readonly isLive: boolean;
  readonly status: string;
  readonly running: readonly { readonly href: string; readonly text: string }[];
}
