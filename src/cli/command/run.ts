import { ChaosError } from '../../errors/chaos-error.ts';
import type { LabHost } from '../../remote/client/lab-host.ts';
import { createRunnerExecutor } from '../../batch/runner-executor.ts';
import { sumBy } from '../../collections/lists.ts';
import { checkDriver } from '../../runner/driver.ts';
import { localRunner } from '../../runner/run.ts';
import { defineCommand } from '../command.ts';
import type { Io } from '../io.ts';
import { planBatch } from '../run/batch/plan-batch.ts';
import { checkDetachOptions, submitDetachedJob } from '../run/batch/detach.ts';
import { checkHoldOptions } from '../run/hold-options.ts';
import { planLastFailed } from '../run/batch/last-failed.ts';
import { runBatch } from '../run/batch/run-batch.ts';
import { runOptions, type RunSettings } from '../run/run-settings.ts';
import { prepareSummary } from '../run/output/markdown-summary.ts';
import { prepareJunit } from '../run/output/report-outcomes.ts';
import { printError } from '../print-error.ts';
import { waitForKernelBuild } from '../run/batch/await-kernel.ts';
import { chooseJobs, chooseStartOrder, countParallelRuns } from '../run/batch/concurrency.ts';

export const command = defineCommand({
  name: 'run',
  about: 'run scenarios and write their reports',
  positionals: [
    {
      name: 'file',
      about: 'scenarios, or directories of scenarios',
      // Required unless `--last-failed` is given. `prepare` checks this.
      required: false,
      variadic: true,
      file: true,
    },
  ],
  options: runOptions,
  examples: [
    ['chaos run scenarios/flaky-wan.yml', 'run one scenario'],
    ['chaos run scenarios/flaky-wan.yml --seeds 1..10', 'run it with ten seeds and print a table'],
    ['chaos run --tag nightly scenarios/ --junit out.xml', 'run all scenarios with a tag, for CI'],
    ['chaos run flaky-wan.yml --on user@labhost', 'run on a lab host and download the report'],
  ],
  labHostMode: 'start-runs',
  prepare,
  run: runScenarios,
});

async function prepare(settings: RunSettings, io: Io): Promise<void> {
  if (settings.file.length === 0 && !settings['last-failed']) {
    throw new ChaosError('usage', 'missing argument FILE: give a scenario file or a directory of scenarios');
  }
  await checkDriver(settings);
  if (settings.seed !== undefined && settings.seeds !== undefined) {
    throw new ChaosError('usage', '--seed and --seeds cannot be used together');
  }
  if (settings['pause-at'] !== undefined && !process.stdin.isTTY) {
    throw new ChaosError('usage', '--pause-at waits for Enter, but standard input is not a terminal');
  }
  checkHoldOptions(settings, settings.detach);
  if (settings.detach) checkDetachOptions(settings);
  if (settings.junit !== undefined) prepareJunit(settings.junit);
  prepareSummary(settings, io);
}

async function runScenarios(given: RunSettings, io: Io, host?: LabHost): Promise<number> {
  checkHoldOptions(given, host !== undefined);
  const { settings, ...batch } = given['last-failed']
    ? await planLastFailed(given, io, host)
    : { ...(await planBatch(given, io, host)), settings: given };
  const { runs, rejected } = batch;
  // Normally a run reports a lost connection, but no run was planned. Print the error here, because it may explain the
  // rejections: without the connection, the lab host's images are unknown.
  if (host?.connectionLost.aborted === true && runs.length === 0) printError(host.connectionLost.reason, io);
  if (host !== undefined && settings.detach) return await submitDetachedJob(batch, settings, host, io);
  const executors = [createRunnerExecutor(host ?? localRunner, chooseJobs(settings))];
  const jobs = countParallelRuns(batch, executors);
  if (host === undefined) await waitForKernelBuild(batch, settings, jobs, io);
  const onStart = (directory: string): void => {
    if (settings.quiet || host?.connectionLost.aborted === true) return;
    const minutes = sumBy(runs, ({ estimate }) => estimate.longestNs) / 60e9;
    io.err(
      `${runs.length} runs, ${jobs} at a time, at most ${minutes.toFixed(1)} minutes of lab time in total, ` +
        `in ${directory}\n(to resume after an interrupt, repeat the command with --out ${directory})\n`,
    );
  };
  return await runBatch({ runs, rejected, order: chooseStartOrder(runs, jobs > 1), executors, onStart }, settings, io);
}
