import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { describeOldRuns } from '../../../results/history/batches.ts';
import { listFinished, type BatchResults } from '../decision/outcomes.ts';
import { NO_BATCH_ID, type FoundShard } from './find-shards.ts';

/** Rejects each shard that may be left over from an earlier job. Without a batch ID, only its age shows that. */
export function checkShardAges(shards: readonly FoundShard[], { outcomes }: BatchResults, nowMs: number): void {
  const finished = new Map(listFinished(outcomes).map((outcome) => [outcome.run.name, outcome]));
  for (const { path, batch, results } of shards) {
    const runs = (results ?? []).flatMap(({ name }) => finished.get(name)?.readReport().run ?? []);
    const problem = describeOldRuns(runs, nowMs);
    if (problem === undefined) continue;
    throw new ChaosError('usage', `cannot merge ${path}: ${problem}`, {
      hint: `check that every shard job has run. To merge these shards anyway, add --batch-id ${batch.id ?? NO_BATCH_ID}`,
    });
  }
}
