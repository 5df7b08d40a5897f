import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../errors.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { hearServices } from '../lab/hear-services.ts';
import type { LabEvent, StartedLab } from '../lab/lab.ts';
import { notHonouredBy, saidOnce } from '../lab/topology.ts';
import { serveLab, serveRelayed } from './lab-server.ts';
import { outerProcess } from './outer.ts';
import { endLab, imagesAtHand, openLabSite, raiseLab } from './raise-lab.ts';
import type { RunFile } from '../record/run-file.ts';

/** Daemons that are ready may still be reading their configuration. */
const HEAR_AFTER_MS = 500;

/** The program of `chaos lab up`, inside a sandbox: `node lab-main.js <directory>`; no faults, no probes, no end. */
async function main(): Promise<void> {
  const directory = process.argv[2];
  if (directory === undefined) throw new ChaosError('usage', 'lab-main: no directory');
  const file = JSON.parse(readFileSync(join(directory, 'run.json'), 'utf8')) as RunFile;
  const outer = outerProcess();
  const { topology } = file.plan;
  const site = openLabSite(directory, { sendAhead: false });
  const abort = new AbortController();
  for (const { node, key, message } of saidOnce(notHonouredBy(topology, file.driver))) {
    outer.tell({ type: 'progress', text: `${node ?? 'lab'}: ${key}: ${message}` });
  }
  let lab: StartedLab | undefined;
  const takeDown = async (): Promise<void> => {
    abort.abort(new ChaosError('interrupted', 'interrupted'));
    await endLab(site, lab, outer);
    outer.tell({ type: 'done', reason: 'down', digest: '' });
  };
  let down: Promise<void> | undefined;
  const downAndOut = (): void => {
    // asked by a terminal and by `chaos lab down`: once
    down ??= takeDown().then(() => process.exit(0), failed);
  };
  outer.onInterrupt(() => {
    if (lab === undefined) abort.abort(new ChaosError('interrupted', 'interrupted'));
    else downAndOut();
  });
  const say = (event: LabEvent): void => {
    if (event.type === 'node-up' || event.type === 'node-down' || event.type === 'program-exited')
      return;
    const what =
      event.type === 'notice'
        ? event.message
        : `${event.service} ${event.type.replace('service-', '')}`;
    outer.tell({ type: 'progress', text: `${event.node ?? 'lab'}: ${what}` });
  };
  try {
    lab = await raiseLab(site, topology, file.driver, {
      ...imagesAtHand(file.images, process.env['CHAOS_LAYERS']),
      isRootOfMachine: process.env['CHAOS_ROOT_OF'] === 'machine',
      signal: abort.signal,
      onExecOutput: (node, text) => {
        outer.tell({ type: 'progress', text: `${node}: ${text.trimEnd()}` });
      },
      onEvent: say,
    });
    const started = lab;
    if (topology.nodes.some(({ name }) => started.node(name).services.length > 0)) {
      await sleep(HEAR_AFTER_MS);
      for (const said of hearServices(lab)) say(said);
    }
  } catch (error) {
    await takeDown();
    throw error;
  }
  try {
    if (file.kernel === 'embedded') {
      // what is said to us would come back between our own words
      execFileSync('stty', ['-echo'], { stdio: ['inherit', 'ignore', 'inherit'] });
      serveRelayed(lab, outer, downAndOut);
    } else await serveLab(lab, join(directory, 'control.sock'), downAndOut);
  } catch (error) {
    // nobody could work with it
    await takeDown();
    throw error;
  }
  outer.tell({ type: 'event', event: { t: 0, type: 'ready' } });
}

main().catch(failed);

function failed(error: unknown): void {
  const said = error instanceof ChaosError ? [error.message, error.hint].filter(Boolean) : [error];
  process.stderr.write(
    `${said.map((s) => (s instanceof Error ? s.stack : String(s))).join('\n')}\n`,
  );
  process.exit(error instanceof ChaosError ? 69 : 70);
}
