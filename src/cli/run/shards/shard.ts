import { z } from 'zod';

/** One of several equal parts of a batch. `number` starts at 1. */
export interface Shard {
  readonly number: number;
  readonly count: number;
}

export const MAX_SHARDS = 1000;

/** The schema of `--shard 3/8`. */
export const shardSchema = z
  .string()
  .regex(/^\d{1,9}\/\d{1,9}$/u, 'expected a shard and the number of shards, such as 3/8')
  .transform((text): Shard => {
    const [number = 0, count = 0] = text.split('/').map(Number);
    return { number, count };
  })
  .refine(({ count }) => count >= 1 && count <= MAX_SHARDS, `the number of shards must be from 1 to ${MAX_SHARDS}`)
  .refine(({ number, count }) => number >= 1 && number <= count, 'shards are numbered from 1 up to their total');

/** The runs are dealt out in turn, so that each shard gets an equal part of every scenario. */
export function getShardNumber(runIndex: number, count: number): number {
  return (runIndex % count) + 1;
}

export function formatShard({ number, count }: Shard): string {
  return `${number}/${count}`;
}
