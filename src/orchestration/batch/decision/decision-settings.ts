import type { Shard } from '../shards/shard.ts';

/** The options of `chaos run` and `chaos merge` on which the result of a batch depends. */
export interface DecisionSettings {
  readonly gate: boolean;
  readonly baseline: string | undefined;
  readonly 'require-baseline'?: boolean;
  /** A percentage, such as '10%'. */
  readonly tolerance: string | undefined;
  /** The paths and tags that selected the scenarios. The gate expects only these scenarios. */
  readonly file?: readonly string[];
  readonly tag?: readonly string[];
  readonly shard?: Shard | undefined;
  readonly 'last-failed'?: boolean;
  readonly 'allow-inconclusive'?: boolean;
}
