import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { LabHost } from '../../orchestration/remote/client/lab-host.ts';
import type { LabHosts } from '../../orchestration/remote/client/lab-hosts.ts';
import { sumBy } from '../../base/collections/lists.ts';
import { checkDriver } from '../../orchestration/runner/driver.ts';
import { defineCommand } from '../command.ts';
import { warnAboutSingleSeed } from '../single-seed.ts';
import type { Io } from '../io.ts';
import { planBatch } from '../../orchestration/batch/planning/plan-batch.ts';
import { checkDetachOptions, submitDetachedJob } from '../run/batch/detach.ts';
import { checkHoldOptions } from '../run/hold-options.ts';
import { planLastFailed } from '../../orchestration/batch/planning/last-failed.ts';
import { runBatch } from '../run/batch/run-batch.ts';
import { runOptions, type RunSettings } from '../run/run-settings.ts';
import { announceBatch } from '../run/output/update-dashboard.ts';
import { prepareOutputs } from '../run/output/report-batch.ts';
import { reportCommandError } from '../run/output/report-command-error.ts';
import { printError } from '../print-error.ts';
import { checkQueueOptions, openTargets } from '../run/batch/run-targets.ts';
import { chooseStartOrder } from '../../orchestration/batch/planning/concurrency.ts';
import { formatCount } from '../../base/text/format.ts';
import { getQueueTarget } from '../../orchestration/queue/client/queue-target.ts';
import { prepareShard } from '../run/prepare-shard.ts';
import { formatShard } from '../../orchestration/batch/shards/shard.ts';
import { createPlanContext } from '../run/plan-context.ts';

export const command = defineCommand({
  about: 'run scenarios and write their reports',
  positionals: [
    {
      name: 'file',
      about: 'scenarios, or directories of scenarios',
      // Required unless `--last-failed` is given. `prepare` checks this.
      required: false,
      variadic: true,
    },
  ],
  options: runOptions,
  examples: [
    ['chaos run flaky-wan.yml', 'run one scenario'],
    ['chaos run flaky-wan.yml --seeds 1..10', 'run it with ten seeds and print a table'],
    ['chaos run --tag nightly scenarios/ --junit out.xml', 'run all scenarios with a tag, for CI'],
    ['chaos run scenarios/ --seeds 1..5 --gate', 'also fail if a result is worse than in the earlier batches'],
    ['chaos run flaky-wan.yml --on user@labhost', 'run on a lab host and download the report'],
    ['chaos run flaky-wan.yml --seeds 1..1000 --queue redis://queue.example.net', 'share the runs among workers'],
  ],
  labHostMode: 'start-runs',
  acceptsSeveralHosts: true,
  onInvoke: announceBatch,
  onError: reportCommandError,
  prepare,
  run: runScenarios,
});

async function prepare(settings: RunSettings, io: Io): Promise<void> {
  if (settings.file.length === 0 && !settings['last-failed']) {
    throw new ChaosError('usage', 'missing argument FILE: give a scenario file or a directory of scenarios');
  }
  checkQueueOptions(settings, io);
  await checkDriver(settings);
  if (settings.seed !== undefined && settings.seeds !== undefined) {
    throw new ChaosError('usage', '--seed and --seeds cannot be used together');
  }
  warnAboutSingleSeed(settings.seeds, io);
  if (settings['pause-at'] !== undefined && !process.stdin.isTTY) {
    throw new ChaosError('usage', '--pause-at waits for Enter, but standard input is not a terminal');
  }
  checkHoldOptions(settings, settings.detach);
  prepareShard(settings);
  if (settings.detach) checkDetachOptions(settings);
  prepareOutputs(settings, io);
}

async function runScenarios(given: RunSettings, io: Io, host?: LabHost, hosts?: LabHosts): Promise<number> {
  checkHoldOptions(given, host !== undefined);
  const machine = given.queue === undefined ? hosts?.target : getQueueTarget(io.env);
  const context = createPlanContext(io, machine);
  const { out, ...batch } = given['last-failed']
    ? await planLastFailed(given, context)
    : { ...(await planBatch(given, context)), out: given.out };
  const settings = { ...given, out };
  const { runs } = batch;
  // Normally a run reports a lost connection, but no run was planned. Print the error here, because it may explain the
  // rejections: without the connection, the lab host's images are unknown.
  for (const { connectionLost } of runs.length === 0 ? (hosts?.all ?? []) : []) {
    if (connectionLost.aborted) printError(connectionLost.reason, io);
  }
  if (host !== undefined && settings.detach) return await submitDetachedJob(batch, settings, host, io);
  await using targets = await openTargets(batch, settings, hosts?.all ?? [], io);
  const { executors, description, isParallel } = targets;
  const onStart = (directory: string): void => {
    if (settings.quiet || executors.every(({ lost }) => lost?.aborted === true)) return;
    const part = settings.shard === undefined ? '' : `shard ${formatShard(settings.shard)}: `;
    if (runs.length === 0) return io.err(`${part}no runs\n`);
    const minutes = sumBy(runs, ({ estimate }) => estimate.longestNs) / 60e9;
    io.err(
      `${part}${formatCount(runs.length, 'run')}, ${description}, at most ${minutes.toFixed(1)} minutes of lab time in total, ` +
        `in ${directory}\n(to resume after an interrupt, repeat the command with --out ${directory})\n`,
    );
  };
  return await runBatch({ ...batch, order: chooseStartOrder(runs, isParallel), executors, onStart }, settings, io);
}
