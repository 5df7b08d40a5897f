import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LOG_TIMES_FILE, type LogTime } from '../../../../src/model/events/log-times.ts';
import { packageRoot } from '../../../../src/experiment/kernel/package-paths.ts';
import { FRAMES_FILE, readFrameFile } from '../../../../src/base/linux/packet/frame-file.ts';

/** A frame or a piece of a daemon log. The time is in ns since the lab was ready. */
export interface Happening {
  readonly atNs: number;
  readonly text: string;
}

/** Everything that the nodes of a run have sent and logged. */
export interface Recording {
  readonly frames: readonly Happening[];
  readonly logs: readonly Happening[];
}

/** Runs a scenario with the chaos in `checkout`. Its checks may fail. */
export function recordRun(scenario: object, seed: number, checkout = packageRoot): Recording {
  const directory = mkdtempSync(join(tmpdir(), 'chaos-test-'));
  try {
    const [file, out] = [join(directory, 'scenario.yml'), join(directory, 'run')];
    writeFileSync(file, JSON.stringify(scenario));
    const options = ['--clock', 'warp', '--seed', String(seed), '--frames', '--quiet', '--out', out];
    const argv = [join(checkout, 'dist/cli/main.js'), 'run', file, ...options];
    const { status, stdout, stderr } = spawnSync(process.execPath, argv, { encoding: 'utf8' });
    assert.ok(status !== null && status < 64, `${stdout}${stderr}${JSON.stringify(scenario)}`);
    return readRecording(out);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function readLines<T>(path: string): T[] {
  const lines = readFileSync(path, 'utf8').trimEnd().split('\n');
  return lines.map((line) => JSON.parse(line) as T);
}

function readRecording(run: string): Recording {
  const events = readLines<{ t: number; type: string; reason?: string }>(join(run, 'events.ndjson'));
  assert.equal(events.find(({ type }) => type === 'run-ended')?.reason, 'completed');
  const [start, ...sizes] = readLines<LogTime>(join(run, LOG_TIMES_FILE));
  assert.ok(start !== undefined && 'startedNs' in start);
  const readyNs = start.startedNs - (events.find(({ type }) => type === 'run-started')?.t ?? NaN);
  const frames: Happening[] = [];
  for (const record of readFrameFile(join(run, FRAMES_FILE))) {
    if (record.type !== 'frame') continue;
    const { tNs, wireNumber, direction, isLeaving, bytes } = record;
    const place = `link ${wireNumber} ${direction} ${isLeaving ? 'out' : 'in'}`;
    frames.push({ atNs: tNs - readyNs, text: `${place} ${Buffer.from(bytes).toString('hex')}` });
  }
  const contents = new Map<string, { bytes: Buffer; offset: number }>();
  const logs = sizes.flatMap((size) => {
    if (!('log' in size)) return [];
    const { bytes, offset } = contents.get(size.log) ?? { bytes: readFileSync(join(run, 'logs', size.log)), offset: 0 };
    contents.set(size.log, { bytes, offset: size.bytes });
    return [{ atNs: size.atNs - readyNs, text: `${size.log}: ${bytes.toString('utf8', offset, size.bytes)}` }];
  });
  return { frames, logs };
}

/** Returns the first frame or log entry in which two runs differ, or undefined if they are identical. */
export function findFirstDifference(a: Recording, b: Recording): { atNs: number; description: string } | undefined {
  const differences = (['frames', 'logs'] as const).flatMap((part) => {
    for (let index = 0; index < Math.max(a[part].length, b[part].length); index++) {
      const [first, second] = [a[part][index], b[part][index]];
      if (first?.atNs === second?.atNs && first?.text === second?.text) continue;
      const atNs = Math.min(first?.atNs ?? Infinity, second?.atNs ?? Infinity);
      return [{ atNs, description: `${JSON.stringify(first)}\n${JSON.stringify(second)}` }];
    }
    return [];
  });
  return differences.sort((x, y) => x.atNs - y.atNs)[0];
}
