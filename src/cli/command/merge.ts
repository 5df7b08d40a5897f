import { formatCount } from '../../check/format.ts';
import { makeDirectory } from '../../linux/fs/make-directory.ts';
import { createBatchDirectory, removeIfEmpty } from '../../runner/run-directory.ts';
import { defineCommand } from '../command.ts';
import { combineExitCodes } from '../exit-code.ts';
import { printError } from '../print-error.ts';
import { prepareSummary } from '../run/output/markdown-summary.ts';
import { reportBatch } from '../run/output/report-batch.ts';
import { prepareJunit } from '../run/output/report-outcomes.ts';
import { findReportsRoot } from '../run/output/update-dashboard.ts';
import { runOptions } from '../run/run-settings.ts';
import { findShards } from '../run/shards/find-shards.ts';
import { gatherRuns } from '../run/shards/gather-runs.ts';
import { describeAbsentShards, readShardResults } from '../run/shards/read-results.ts';
import { getNewestBatchRuns } from '../../history/batches.ts';
import { exists } from '../../linux/fs/read-or-default.ts';
import { readHistory } from '../../runner/read-history.ts';
import { serializeError } from '../../runner/serialized-error.ts';
import type { RejectedScenario } from '../run/batch/rejected-scenario.ts';
import type { BatchResults } from '../run/output/outcomes.ts';

const { junit, summary, keep, json } = runOptions;

export const command = defineCommand({
  name: 'merge',
  about: 'combine the shards of a batch into one dashboard, JUnit file and exit code',
  positionals: [
    {
      name: 'directory',
      about: 'the output directories of chaos run --shard, or a directory that contains them',
      required: true,
      variadic: true,
      file: true,
    },
  ],
  options: {
    out: { type: 'string', value: 'DIR', about: 'the parent directory for the runs (default: a new one in reports/)' },
    junit,
    summary,
    keep,
    json: { ...json, about: 'print the reports to standard output, as an array' },
    'allow-inconclusive': runOptions['allow-inconclusive'],
  },
  examples: [
    ['chaos merge shards/ --junit junit.xml', 'combine all shards below shards/; a missing shard is an error'],
  ],
  prepare(settings, io) {
    if (settings.junit !== undefined) prepareJunit(settings.junit);
    prepareSummary(settings, io);
  },
  run(settings, io) {
    const root = findReportsRoot(settings.out, true, io.cwd) ?? io.cwd;
    let shards: ReturnType<typeof findShards>;
    let results: BatchResults;
    try {
      shards = findShards(settings.directory);
      results = readShardResults(shards, settings['allow-inconclusive']);
    } catch (error) {
      printError(error, io);
      const rejected = listExpectedScenarios(root).map((each) => ({ ...each, error: serializeError(error) }));
      return reportBatch({ outcomes: [], rejected }, { ...settings, keep: undefined }, io);
    }
    const [firstStart = '', ...laterStarts] = shards.map(({ startedAt }) => startedAt).sort();
    const starts =
      laterStarts.length === 0 ? `at ${firstStart}` : `between ${firstStart} and ${laterStarts.at(-1) ?? ''}`;
    io.err(`merging ${shards.length} of ${formatCount(shards[0].shard.count, 'shard')}, started ${starts}\n`);
    const batchDirectory = createBatchDirectory(settings.out);
    try {
      makeDirectory(batchDirectory);
      const invokedAt = new Date().toISOString();
      const outcomes = gatherRuns(results.outcomes, { batchDirectory, root, invokedAt }, io);
      const code = reportBatch({ ...results, outcomes, batchDirectory }, settings, io);
      const absent = describeAbsentShards(shards);
      return absent === undefined ? code : combineExitCodes([code, printError(absent, io)]);
    } finally {
      if (settings.out === undefined) removeIfEmpty(batchDirectory);
    }
  },
});

/**
 * Returns the scenarios that a failed merge is recorded for: those of the latest batch. Without such a record, the gate
 * would take that batch for the new one.
 */
function listExpectedScenarios(root: string): readonly Omit<RejectedScenario, 'error'>[] {
  const latest = exists(root) ? getNewestBatchRuns(readHistory(root)) : [];
  const scenarios = new Map(latest.map(({ scenario, file = scenario }) => [scenario, { scenario, file }]));
  return scenarios.size > 0 ? [...scenarios.values()] : [{ scenario: 'shards', file: 'shards' }];
}
