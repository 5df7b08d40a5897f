import assert from 'node:assert/strict';
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { RunEvent } from '../../../src/model/events/events.ts';
import type { Report } from '../../../src/results/report/report.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const main = join(root, 'dist/cli/main.js');

/** Returns a scenario with the given ready condition and recovery condition. */
const scenario = (ready: string, expected: string): string => `
name: paused
lab: ${JSON.stringify(join(root, 'labs/two-nodes/two-nodes.clab.yml'))}
probes:
  ping: { icmp: { from: left, to: right } }
ready: { within: 5s, hold: 1s, that: [${ready}] }
timeline:
  - { id: hole, at: 1s, for: 2s, black-hole: { link: wire } }
  - { id: note, at: 4s, act: { as: left, argv: ['true'] } }
recovery: { until: ready, at-most: 5s }
expect:
  - { name: recovers, back: ${expected}, of: hole.end, within: 3s, hold: 1s }
`;

interface PausedRun {
  readonly terminal: ChildProcess;
  readonly type: (keys: string) => void;
  readonly screen: () => string;
  readonly code: Promise<unknown>;
}

describe('a run that is paused or keeps its lab', function () {
  this.timeout(300_000);
  let work = '';
  let started: ChildProcess[] = [];
  const options = (): { cwd: string; env: NodeJS.ProcessEnv } => ({
    cwd: work,
    env: { ...process.env, XDG_RUNTIME_DIR: work, CHAOS_MAIN: main, NODE: process.execPath },
  });

  before(() => {
    work = mkdtempSync(join(tmpdir(), 'hold-'));
    writeFileSync(join(work, 'good.yml'), scenario('ping.ok', 'ping.ok'));
    writeFileSync(join(work, 'bad.yml'), scenario('ping.ok', 'not ping.ok'));
    writeFileSync(join(work, 'unready.yml'), scenario('not ping.ok', 'ping.ok'));
  });
  afterEach(() => {
    for (const terminal of started) terminal.kill('SIGKILL');
    started = [];
  });
  after(() => rmSync(work, { recursive: true, force: true }));

  function chaos(...argv: string[]): { status: number | null; stdout: string } {
    return spawnSync(process.execPath, [main, ...argv], {
      ...options(),
      encoding: 'utf8',
      input: '',
    });
  }
  const labs = (): { name: string; pid: number }[] =>
    JSON.parse(chaos('lab', 'list', '--json').stdout) as { name: string; pid: number }[];
  const read = (path: string): string => readFileSync(join(work, path), 'utf8');
  const readReport = (out: string): Report => JSON.parse(read(`${out}/report.json`)) as Report;

  /** Starts a run in a pseudo-terminal and waits for its prompt. */
  async function startPausedRun(argv: string): Promise<PausedRun> {
    const command = `exec "$NODE" "$CHAOS_MAIN" run --clock warp ${argv}`;
    const terminal = spawn('script', ['-qefc', command, '/dev/null'], options());
    started.push(terminal);
    let screen = '';
    terminal.stdout.on('data', (data: Buffer) => (screen += data.toString()));
    const code = once(terminal, 'close').then(([status]: unknown[]) => status);
    while (!screen.includes('chaos lab shell NODE')) {
      assert.equal(terminal.exitCode, null, screen);
      await sleep(50);
    }
    return {
      terminal,
      code,
      screen: () => screen,
      type: (keys) => void terminal.stdin.write(keys),
    };
  }

  it('does not pass after a pause before the first step, and has a unique lab name until it is killed', async () => {
    const first = await startPausedRun('good.yml --pause-at hole --out early');
    const second = await startPausedRun('good.yml --pause-at hole --out killed');
    const [firstLab, secondLab] = labs();
    assert.deepEqual([firstLab?.name, secondLab?.name], ['two-nodes', 'two-nodes-2']);
    assert(secondLab !== undefined);
    process.kill(secondLab.pid, 'SIGKILL');
    await second.code;
    // A rejected command does not count as a manual change.
    assert.equal(chaos('lab', 'exec', 'no-such-node', '--', 'true').status, 64);
    first.type('\n');
    assert.equal(await first.code, 2, first.screen());
    assert.deepEqual(readReport('early').run.variant, ['--pause-at hole']);
    assert.match(readReport('early').verdict.reason, /the run was paused, so the daemons ran longer/);
    assert.match(first.screen(), /reproduce +chaos run /);
    assert.deepEqual(labs(), []);
  });

  it('stops gracefully when a closed terminal sends SIGHUP twice', async () => {
    const run = await startPausedRun('good.yml --pause-at hole --out hung-up');
    const [{ pid }] = labs();
    process.kill(pid, 'SIGHUP');
    while (!read('hung-up/host.ndjson').includes('"interrupt"')) await sleep(1);
    process.kill(pid, 'SIGHUP');
    await run.code;
    assert.doesNotMatch(read('hung-up/host.ndjson'), /"second":true|"killed"/);
  });

  it('keeps the fault active, delays later steps, and does not pass after a command', async () => {
    const run = await startPausedRun('good.yml --pause-at hole+1s --out touched');
    assert.match(chaos('lab', 'exec', 'left', '--', 'ping', '-c1', '-W2', '10.0.0.2').stdout, / 0 received/);
    run.type('\n');
    assert.equal(await run.code, 2, run.screen());
    assert.match(readReport('touched').verdict.judgement, /^the lab was changed manually: .* in left/);
    const events = read('touched/events.ndjson')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as RunEvent);
    const scheduled = (step: string, boundary: string): number =>
      events.flatMap((event) =>
        event.type === 'edge' && event.step === step && event.edge === boundary ? [event.scheduled] : [],
      )[0] ?? NaN;
    assert(scheduled('hole', 'end') > 5e9);
    assert.equal(scheduled('note', 'start') - scheduled('hole', 'end'), 1e9);
  });

  it('keeps a failed lab until Ctrl-C, with the checksum and exit code of the failure', async () => {
    assert.equal(chaos('run', 'bad.yml', '--clock', 'warp', '--out', 'plain').status, 1);
    const run = await startPausedRun('bad.yml --keep-on-failure --out kept');
    assert.match(chaos('lab', 'exec', 'left', '--', 'ip', '-br', 'address').stdout, /10\.0\.0\.1/);
    run.type('\x03');
    assert.equal(await run.code, 1, run.screen());
    const [kept, plain] = [readReport('kept'), readReport('plain')];
    assert.deepEqual([kept.digest, kept.verdict, kept.notes], [plain.digest, plain.verdict, plain.notes]);
    assert.deepEqual(labs(), []);
  });

  it('keeps a lab that never became ready until chaos lab down, but not a lab that passed', async () => {
    const run = await startPausedRun('unready.yml --keep-on-failure --out unready');
    assert.equal(chaos('lab', 'down').status, 0);
    assert.equal(await run.code, 2, run.screen());
    assert.match(readReport('unready').verdict.judgement, /^the lab never became ready/);
    assert.equal(chaos('run', 'good.yml', '--clock', 'warp', '--keep-on-failure', '--out', 'good').status, 0);
  });
});
