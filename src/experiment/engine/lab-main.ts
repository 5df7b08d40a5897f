import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { collectServiceNotices } from '../../lab/drivers/supervise/service-notices.ts';
import type { LabEvent, StartedLab } from '../../lab/drivers/lab.ts';
import { getSettingsIgnoredBy, mergeEqualNotices } from '../../model/topology/topology.ts';
import { serveLab, serveLabViaRunner } from './lab-server.ts';
import { createRunnerChannel, disableConsoleEcho } from './runner-channel.ts';
import { tearDownLab, locateImageLayers, openLabResources, startLabWithDriver } from './lab-lifecycle.ts';
import type { RunFile } from '../run-file/run-file.ts';
import { ClockGuard } from '../../lab/drivers/clock-guard.ts';

/**
 * How long to wait before checking the daemons' logs for warnings. A daemon that is ready may still be reading its
 * configuration.
 */
const SERVICE_LOG_DELAY_MS = 500;

/**
 * The entry point for `chaos lab up`, started inside a sandbox as `node lab-main.js <directory>`. It starts the lab
 * without faults or probes, and keeps it running until it is stopped.
 */
async function main(): Promise<void> {
  const directory = process.argv[2];
  if (directory === undefined) throw new ChaosError('usage', 'lab-main: no directory');
  const file = JSON.parse(readFileSync(join(directory, 'run.json'), 'utf8')) as RunFile;
  const runner = createRunnerChannel();
  const { topology } = file.plan;
  const resources = openLabResources(directory, { sendAhead: false });
  const abort = new AbortController();
  for (const { node, key, message } of mergeEqualNotices(getSettingsIgnoredBy(topology, file.driver))) {
    runner.send({ type: 'progress', text: `${node ?? 'lab'}: ${key}: ${message}` });
  }
  let lab: StartedLab | undefined;
  const stopLab = async (): Promise<void> => {
    abort.abort(new ChaosError('interrupted', 'interrupted'));
    await tearDownLab(resources, lab, runner);
    runner.send({ type: 'done', reason: 'down', digest: '' });
  };
  let stopping: Promise<void> | undefined;
  const stopAndExit = (): void => {
    // Stop only once, even if both the terminal and `chaos lab down` request it.
    stopping ??= stopLab().then(() => process.exit(0), exitWithError);
  };
  runner.onInterrupt(() => {
    if (lab === undefined) abort.abort(new ChaosError('interrupted', 'interrupted'));
    else stopAndExit();
  });
  const reportEvent = (event: LabEvent): void => {
    if (event.type === 'node-up' || event.type === 'node-down' || event.type === 'program-exited') return;
    if (event.type === 'assertion' || event.type === 'assertion-output' || event.type === 'program-running') return;
    const description =
      event.type === 'notice' ? event.message : `${event.service} ${event.type.replace('service-', '')}`;
    const hasCrashed = event.type === 'service-exited' && event.outcome === 'crashed';
    const status = hasCrashed ? ` (${event.signal ?? `exit code ${event.code}`})` : '';
    runner.send({ type: 'progress', text: `${event.node ?? 'lab'}: ${description}${status}` });
  };
  try {
    lab = await startLabWithDriver(resources, topology, file.driver, {
      ...locateImageLayers(file.images, process.env['CHAOS_LAYERS']),
      isHostRoot: process.env['CHAOS_ROOT_OF'] === 'machine',
      ownsKernel: file.kernel === 'embedded',
      clockGuard: file.kernel === 'embedded' ? undefined : new ClockGuard(reportEvent, () => false),
      signal: abort.signal,
      onExecOutput: (node, text) => runner.send({ type: 'progress', text: `${node}: ${text.trimEnd()}` }),
      onEvent: reportEvent,
    });
    const started = lab;
    if (topology.nodes.some(({ name }) => started.node(name).services.length > 0)) {
      await sleep(SERVICE_LOG_DELAY_MS);
      for (const notice of collectServiceNotices(lab)) reportEvent(notice);
    }
    if (file.kernel === 'embedded') {
      disableConsoleEcho();
      serveLabViaRunner(lab, runner, stopAndExit);
    } else await serveLab(lab, join(directory, 'control.sock'), stopAndExit);
  } catch (error) {
    // A lab is also unusable if only its control connection has failed.
    await stopLab();
    throw error;
  }
  runner.send({ type: 'event', event: { t: 0, type: 'ready' } });
}

main().catch(exitWithError);

function exitWithError(error: unknown): void {
  const parts = error instanceof ChaosError ? [error.message, error.hint].filter(Boolean) : [error];
  process.stderr.write(`${parts.map((part) => (part instanceof Error ? part.stack : String(part))).join('\n')}\n`);
  process.exit(error instanceof ChaosError ? 69 : 70);
}
