import { strict as assert } from 'node:assert';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import * as yaml from 'js-yaml';
import { SEED } from './chaos-run.ts';

const main = fileURLToPath(new URL('../../../dist/cli/main.js', import.meta.url));
const flakyWan = fileURLToPath(new URL('../../../scenarios/flaky-wan.yml', import.meta.url));
const VIRTUAL_ADDRESS = /10\.0\.10\.1\/24/;

describe('chaos debug', function () {
  this.timeout(600_000);
  let work, env, child;

  before(async () => {
    work = mkdtempSync(join(tmpdir(), 'chaos-test-'));
    for (const name of ['tmp', 'runtime']) mkdirSync(join(work, name), { mode: 0o700 });
    env = { ...process.env, TMPDIR: join(work, 'tmp'), XDG_RUNTIME_DIR: join(work, 'runtime') };
    await chaos('init');
  });
  afterEach(() => child?.kill('SIGKILL'));
  after(() => rmSync(work, { recursive: true, force: true }));

  /** A failed check is a result too, so the exit code is not checked. */
  const chaos = (...argv) =>
    promisify(execFile)(process.execPath, [main, ...argv], { cwd: work, env }).catch((error) => error);
  const listDebugDirectories = () => readdirSync(env.TMPDIR).filter((name) => name.startsWith('chaos-debug-'));

  /** Starts `child`, and returns a function that waits for a pattern in its output. */
  function start(program, argv) {
    const variables = { ...env, NODE: process.execPath, MAIN: main };
    child = spawn(program, argv, { cwd: work, env: variables });
    let screen = '';
    let isClosed = false;
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (screen += text));
    child.once('close', () => (isClosed = true));
    return async (pattern) => {
      while (!pattern.test(screen) && !isClosed) await sleep(50);
      assert.match(screen, pattern);
      return screen;
    };
  }

  it('stops flaky-wan in its one-way black hole, where both firewalls have the virtual address', async () => {
    // The earlier steps take six minutes of lab time, and both commands would run them.
    const {
      name,
      lab: { file },
      groups,
      observe,
      timeline,
    } = yaml.load(readFileSync(flakyWan, 'utf8'));
    const scenario = {
      ...{ name, groups, observe },
      lab: { file: join(dirname(flakyWan), file), env: { FORWARD_DELAY: '2' } },
      ready: { within: '120s', that: ['gw.master == fw-a', 'tree.roots == 1', 'core.full'] },
      timeline: [{ ...timeline.at(-1), after: undefined, at: '1s', for: '15s' }],
      recovery: '1s',
    };
    writeFileSync(join(work, 'deaf.yml'), JSON.stringify(scenario));
    await chaos('run', 'deaf.yml', '--seed', SEED, '--quiet', '--out', 'fw');
    const stored = () => ['events.ndjson', 'host.ndjson'].map((name) => readFileSync(join(work, 'fw', name)));
    const before = stored();
    const command = 'stty rows 50 cols 200; exec "$NODE" "$MAIN" debug fw fw-b --at deaf';
    const waitForOutput = start('script', ['-qefc', command, '/dev/null']);
    const screen = await waitForOutput(/Opening a shell in fw-b/);
    assert.match(screen, /Events match the stored run/);
    assert.match(screen, /Active fault "deaf"/);

    // If the step had ended on time, fw-b would have given up the address during the capture.
    child.stdin.write('stty size; tcpdump -nc 2 -i eth1 vrrp; ip -br address; vtysh -c "show ip route"; echo end$?\n');
    const output = await waitForOutput(/end\d/);
    assert.match(output, /50 200/);
    assert.match(output, /2 packets captured/);
    assert.match(output, VIRTUAL_ADDRESS);
    assert.match(output, /directly connected[^]*end0/);
    const [, lab] = /--lab (\S+) NODE/.exec(screen);
    const other = await chaos('lab', 'exec', '--lab', lab, 'fw-a', '--', 'ip', '-br', 'address');
    assert.match(other.stdout, VIRTUAL_ADDRESS);

    child.stdin.write('exit 7\n');
    assert.deepEqual(await once(child, 'close'), [7, null]);
    assert.deepEqual(stored(), before);
    assert.deepEqual(listDebugDirectories(), []);
  });

  it('prevents nodes from switching the clock, and cleans up after kill -9', async () => {
    await chaos('run', 'two-nodes.yml', '--quiet', '--out', 'two');
    const script = 'echo N >/sys/module/um_time/parameters/real_time; echo tried; sleep 1000';
    const waitForOutput = start(process.execPath, [
      main,
      'debug',
      'two',
      'left',
      '--at',
      'cut',
      '--',
      'sh',
      '-c',
      script,
    ]);
    await waitForOutput(/tried/);
    const setting = await chaos(
      'lab',
      'exec',
      '--lab',
      'two-nodes',
      'left',
      '--',
      'cat',
      '/sys/module/um_time/parameters/real_time',
    );
    assert.equal(setting.stdout, 'Y\n');
    assert.equal(listDebugDirectories().length, 1);
    child.kill('SIGKILL');
    while (listDebugDirectories().length > 0) await sleep(50);
  });

  it('enters a lab that never became ready, from a compressed log', async () => {
    const scenario = join(work, 'never.yml');
    const original = readFileSync(join(work, 'two-nodes.yml'), 'utf8');
    const ready = 'ready: { within: 2s, hold: 1s, that: [not ping.ok] }';
    writeFileSync(scenario, original.replace(/^ready:.*/m, ready));
    await chaos('run', scenario, '--quiet', '--out', 'unready');
    await promisify(execFile)('gzip', [join(work, 'unready', 'events.ndjson')]);
    const script = 'hostname; exit 5';
    const { code, stdout, stderr } = await chaos('debug', 'unready', 'right', '--', 'sh', '-c', script);
    assert.match(stderr, /did not become ready[^]*Events match the stored run/);
    assert.deepEqual([code, stdout], [5, 'right\n']);
    assert.deepEqual(listDebugDirectories(), []);
  });
});
