import { ChaosError } from '../../errors/chaos-error.ts';
import type { LabHost } from '../../remote/client/lab-host.ts';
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

async function runScenarios(settings: RunSettings, io: Io, host?: LabHost): Promise<number> {
  checkHoldOptions(settings, host !== undefined);
  const batch = settings['last-failed']
    ? await planLastFailed(settings, io, host)
    : { ...(await planBatch(settings, io, host)), settings };
  // Normally a run reports a lost connection, but no run was planned. Print the error here, because it may explain the
  // rejections: without the connection, the lab host's images are unknown.
  if (host?.connectionLost.aborted === true && batch.plannedRuns.length === 0)
    printError(host.connectionLost.reason, io);
  if (host !== undefined && settings.detach) return await submitDetachedJob(batch, host, io);
  return await runBatch(batch, host ?? localRunner, io);
}
