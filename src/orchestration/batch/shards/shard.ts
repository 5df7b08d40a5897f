/** One of several equal parts of a batch. `number` starts at 1. */
export interface Shard {
  readonly number: number;
  readonly count: number;
}

export const MAX_SHARDS = 1000;

/** The runs are dealt out in turn, so that each shard gets an equal part of every scenario. */
export function getShardNumber(runIndex: number, count: number): number {
  return (runIndex % count) + 1;
}

export function formatShard({ number, count }: Shard): string {
  return `${number}/${count}`;
}
