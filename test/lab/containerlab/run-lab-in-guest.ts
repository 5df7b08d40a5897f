import assert from 'node:assert/strict';
import { copyFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startSandbox } from '../../../src/experiment/kernel/start-sandbox.ts';
import { readTopology } from '../../../src/input/clab/read-topology.ts';
import { planCopies } from '../../../src/model/topology/plan-copies.ts';
import { prepareLabImages } from '../../lab-images.ts';
import { findTestGuestDocker } from './find-guest-docker.ts';

const here = fileURLToPath(new URL('.', import.meta.url));

export interface GuestLabOptions {
  /** A file in programs/. */
  readonly program: string;
  /** The lab file, relative to the repository root. */
  readonly lab: string;
  readonly driver: string;
  /** Additional files for the run directory. */
  readonly files?: Readonly<Record<string, string>>;
  /** The values of the lab file's variables. */
  readonly environment?: Readonly<Record<string, string>>;
}

/** Runs a program with a lab in the embedded kernel, in real time. Returns its parsed JSON lines. */
export async function runLabInGuest(options: GuestLabOptions): Promise<readonly unknown[]> {
  const directory = mkdtempSync(join(tmpdir(), 'chaos-guest-'));
  try {
    const file = join(here, '../../..', options.lab);
    const environment = options.environment ?? {};
    const read = (path: string): string | undefined => readFileSync(path, 'utf8');
    const topology = readTopology(readFileSync(file, 'utf8'), file, {
      environment,
      readFile: read,
    });
    const planned = planCopies(topology);
    for (const { from, to } of planned.copies) {
      mkdirSync(dirname(join(directory, to)), { recursive: true });
      cpSync(from, join(directory, to), { recursive: true, dereference: true });
    }
    const files = { ...options.files, 'topology.json': JSON.stringify(planned.topology) };
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), text);
    }
    copyFileSync(join(here, 'programs', options.program), join(directory, options.program));
    const layers = options.driver === 'netns' ? await prepareLabImages(planned.topology, directory) : [];
    if (layers.length === 0) writeFileSync(join(directory, 'images.json'), 'null');
    const docker = findTestGuestDocker();
    const sandbox = await startSandbox({
      kernel: 'embedded',
      clock: 'real',
      seed: 1,
      memoryMb: 2048,
      stallAfterMs: 60_000,
      runDirectory: directory,
      module: `/run-dir/${options.program}`,
      args: [options.driver],
      ...(docker !== undefined && { docker }),
      layers,
    });
    const lines: unknown[] = [];
    sandbox.onLine((line) => lines.push(JSON.parse(line)));
    const { code } = await sandbox.exited;
    assert.equal(code, 0, sandbox.getRecentOutput());
    return lines;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
