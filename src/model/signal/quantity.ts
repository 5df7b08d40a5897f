/**
 * The dimension of a scenario value. The canonical units are ns for duration, a fraction for ratio (30% is 0.3), bit/s
 * for bit-rate, 1/s for rate, and bytes for size.
 */
export type Dimension = 'duration' | 'ratio' | 'bit-rate' | 'rate' | 'size' | 'count';

/**
 * A number in the canonical unit of its dimension. `text` is the user's original spelling, for messages and reports.
 */
export interface Quantity {
  readonly dimension: Dimension;
  readonly value: number;
  readonly text: string;
}
