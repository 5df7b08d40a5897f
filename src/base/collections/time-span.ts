/** A period of lab time, [fromNs, toNs). */
export interface TimeSpan {
  readonly fromNs: number;
  readonly toNs: number;
}
