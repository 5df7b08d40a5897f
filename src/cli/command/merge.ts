import { removeIfEmpty } from '../../base/linux/fs/remove-tree.ts';
import { findBatchId } from '../../orchestration/batch/batch-id.ts';
import { formatCount } from '../../base/text/format.ts';
import { makeDirectory } from '../../base/linux/fs/make-directory.ts';
import { createBatchDirectory } from '../../orchestration/runner/directory/run-directory.ts';
import { defineCommand } from '../command.ts';
import { printError } from '../print-error.ts';
import { prepareOutputs, reportBatch } from '../run/output/report-batch.ts';
import { reportCommandError } from '../run/output/report-command-error.ts';
import { announceBatch } from '../run/output/update-dashboard.ts';
import { getReportsRoot } from '../../orchestration/runner/history/reports-root.ts';
import { runOptions } from '../run/run-settings.ts';
import { checkShardAges } from '../../orchestration/batch/shards/check-age.ts';
import { checkShardCommands, findSelection, findShards } from '../../orchestration/batch/shards/find-shards.ts';
import { gatherRuns } from '../../orchestration/batch/shards/gather-runs.ts';
import { describeAbsentShards, readShardResults } from '../../orchestration/batch/shards/read-results.ts';
import { getNewestBatchRuns } from '../../results/history/batches.ts';
import { exists } from '../../base/linux/fs/read-or-default.ts';
import { readHistory } from '../../orchestration/runner/history/read-history.ts';
import { serializeError } from '../../orchestration/runner/serialized-error.ts';
import type { RejectedScenario } from '../../orchestration/batch/planning/rejected-scenario.ts';
import type { BatchResults } from '../../orchestration/batch/decision/outcomes.ts';

const { junit, summary, html, keep, json, gate, baseline, tolerance } = runOptions;

export const command = defineCommand({
  about: 'combine the shards of a batch into one dashboard, JUnit file and exit code',
  positionals: [
    {
      name: 'directory',
      about: 'the output directories of chaos run --shard, or a directory that contains them',
      required: true,
      variadic: true,
    },
  ],
  options: {
    out: { type: 'string', value: 'DIR', about: 'the parent directory for the runs (default: a new one in reports/)' },
    junit,
    summary,
    html,
    'report-url': runOptions['report-url'],
    gate,
    baseline,
    'require-baseline': runOptions['require-baseline'],
    tolerance,
    'batch-id': {
      ...runOptions['batch-id'],
      about: 'accept only the shards of this CI run (default: $GITHUB_RUN_ID or $CI_PIPELINE_ID)',
    },
    keep,
    json: { ...json, about: 'print the reports to standard output, as an array' },
    'allow-inconclusive': runOptions['allow-inconclusive'],
  },
  examples: [
    ['chaos merge shards/ --junit junit.xml', 'combine all shards below shards/; a missing shard is an error'],
    ['chaos merge shards/ --gate', 'also fail if a result is worse than in the earlier batches'],
  ],
  onInvoke: announceBatch,
  onError: reportCommandError,
  prepare: prepareOutputs,
  run(settings, io) {
    const root = getReportsRoot(settings.out, io.cwd);
    let shards: ReturnType<typeof findShards>;
    let results: BatchResults;
    try {
      const expectedId = findBatchId(settings['batch-id'], io.env);
      shards = findShards(settings.directory, expectedId);
      checkShardCommands(shards, root);
      results = readShardResults(shards, settings['allow-inconclusive']);
      if (expectedId === undefined) checkShardAges(shards, results, Date.now());
    } catch (error) {
      printError(error, io);
      const rejected = listExpectedScenarios(root).map((each) => ({ ...each, error: serializeError(error) }));
      return reportBatch({ outcomes: [], rejected }, { ...settings, keep: undefined, gate: false }, io);
    }
    const [firstStart = '', ...laterStarts] = shards.map(({ startedAt }) => startedAt).sort();
    const starts =
      laterStarts.length === 0 ? `at ${firstStart}` : `between ${firstStart} and ${laterStarts.at(-1) ?? ''}`;
    io.err(`merging ${shards.length} of ${formatCount(shards[0].shard.count, 'shard')}, started ${starts}\n`);
    const batchDirectory = createBatchDirectory(settings.out);
    try {
      makeDirectory(batchDirectory);
      const invokedAt = new Date().toISOString();
      const batchId = shards[0].batch.id ?? undefined;
      const caller = { environment: io.env, log: (line: string) => io.err(`${line}\n`) };
      const outcomes = gatherRuns(results.outcomes, { batchDirectory, root, invokedAt, batchId }, caller);
      const absent = describeAbsentShards(shards);
      // A missing shard shows in its missing runs, unless there are more shards than runs.
      const isShown = absent === undefined || outcomes.some(({ type }) => type === 'lost');
      const error = isShown ? undefined : serializeError(absent);
      const code = reportBatch(
        { ...results, outcomes, batchDirectory, error },
        { ...settings, ...findSelection(shards) },
        io,
      );
      if (absent !== undefined) printError(absent, io);
      return code;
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
