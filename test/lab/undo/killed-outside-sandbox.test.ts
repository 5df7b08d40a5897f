import assert from 'node:assert/strict';
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import {
  descendants,
  listProcesses,
  processesInNetns,
  readProcess,
} from '../../../src/base/linux/process/processes.ts';
import { detectHostFeatures } from '../../../src/experiment/kernel/host/host-features.ts';
import { findMissingHostFeatures } from '../../../src/experiment/kernel/choose-kernel.ts';
import { distDirectory } from '../../../src/experiment/kernel/package-paths.ts';
import { ExternalUndoContext } from '../../../src/lab/undo/external-undo-context.ts';
import { difference, readNodeState, type NodeState } from '../../contract/programs/node-state.mjs';
import { cgroupRoot, TestCgroup } from '../cli/cgroup.ts';
import { IsolatedMachine } from '../cli/isolated-machine.ts';
import { uniformFloat64 } from '../run/uniform.ts';

const here = fileURLToPath(new URL('.', import.meta.url));
const main = join(distDirectory(), 'cli/main.js');

const KILL_COUNT = Number(process.env['CHAOS_TEST_INSTANTS'] ?? 7);
const SEED = Number(process.env['CHAOS_TEST_SEED'] ?? 1);
/**
 * This many kills happen during startup, which takes about `START_MS` on an idle machine. The others happen after the
 * first change.
 */
const STARTUP_KILL_COUNT = Math.floor(KILL_COUNT / 4);
const START_MS = 1000;
/** The approximate time to inject and heal every kind once, on an idle machine. */
const WHOLE_ROUND_MS = 4000;
/** Only guards against hangs. Routing and daemons settle by themselves. */
const SETTLE_TIMEOUT_MS = 60_000;

interface Pids {
  readonly runner: number;
  readonly engine: number;
  readonly watchdog: number;
}

/** Uses an FRR router in a lab that another process holds, so the router outlives the run. */
describe('a killed run outside a sandbox', function () {
  this.timeout(KILL_COUNT * 60_000 + 60_000);
  let machine: IsolatedMachine;
  let lab: ChildProcess;
  let router = 0;
  let initialNodeState: NodeState = {};
  let initialMachineState: ReturnType<IsolatedMachine['fingerprint']>;
  const generator = xoroshiro128plus(SEED);
  const random = (): number => uniformFloat64(generator);
  let started: StartedRun | undefined;
  const stats = { problems: new Set<string>(), killsWithUndo: 0 };

  before(async function () {
    const isSupported = cgroupRoot !== undefined && process.getuid?.() === 0;
    if (!isSupported || findMissingHostFeatures({ netem: false }, detectHostFeatures()).length > 0) {
      assert(process.env['CHAOS_TESTS_SKIP_NOTHING'] === undefined, 'this machine cannot run it');
      this.skip();
    }
    machine = await IsolatedMachine.start();
    const file = join(here, '../fault/routing/routing.clab.yml');
    const argv = [process.execPath, main, 'lab', 'up', '--name', 'existing', file];
    const [program = '', ...rest] = machine.wrapCommand(argv);
    lab = spawn(program, rest, { stdio: ['ignore', 'ignore', 'pipe'] });
    await waitForOutput(lab.stderr, /ready\./);
    router = findRouterPid(lab.pid ?? 0);
    await inRouter('ip', 'route', 'add', '10.99.0.0/16', 'via', '10.0.1.10');
    await inRouter('sh', '-c', 'echo original >/etc/frr/notes');
    await waitForBgpSession();
    initialNodeState = await readRouterState();
    initialMachineState = machine.fingerprint();
  });

  after(async () => {
    if ((machine as IsolatedMachine | undefined) === undefined) return;
    lab.kill('SIGTERM');
    if (lab.exitCode === null) await once(lab, 'exit');
    await machine.remove();
  });

  const registry = (): string => machine.innerPath('tmp/chaos-runs-0');
  const registered = (): boolean => existsSync(join(machine.directory, 'tmp/chaos-runs-0'));

  /** Returns the records of watchdogs and cleanups. */
  function hostLog(): string {
    const path = join(machine.directory, 'run/host.ndjson');
    return existsSync(path) ? readFileSync(path, 'utf8') : 'no host log';
  }

  async function inRouter(...argv: readonly string[]): Promise<string> {
    return (await withNode(router, (node) => node.exec(argv))).stdout;
  }

  function readRouterState(): Promise<NodeState> {
    return withNode(router, (node) => readNodeState(node, processesInNetns));
  }

  async function waitForBgpSession(): Promise<void> {
    for (let waitedMs = 0; waitedMs < SETTLE_TIMEOUT_MS; waitedMs += 200) {
      const session = await inRouter('vtysh', '-c', 'show bgp neighbors 10.0.12.2 json');
      if (session.includes('"bgpState":"Established"')) return;
      await sleep(200);
    }
    assert.fail('no BGP session');
  }

  async function assertNothingLeft(group: TestCgroup, context: string): Promise<void> {
    assert.deepEqual(await group.waitUntilEmpty(), [], context);
    assert.equal(registered(), false, `still registered: ${context}: ${hostLog()}`);
    for (let waitedMs = 0; ; waitedMs += 200) {
      const change = difference(initialNodeState, await readRouterState());
      if (change === '') break;
      assert(waitedMs < SETTLE_TIMEOUT_MS, `the node was not restored, ${context}: ${change}`);
      await sleep(200);
    }
    assert.deepEqual(machine.fingerprint(), initialMachineState, context);
  }

  async function startRun(seed: number): Promise<StartedRun> {
    const group = new TestCgroup();
    const directory = join(machine.directory, 'run');
    mkdirSync(directory, { mode: 0o700 });
    const program = join(here, 'programs/faults-outside.mjs');
    const run = [process.execPath, program, 'runner', distDirectory(), machine.innerPath('run')];
    const argv = group.wrapCommand(machine.wrapCommand([...run, registry(), String(router), String(seed)]));
    const [command = '', ...rest] = argv;
    const child = spawn(command, rest, { stdio: ['ignore', 'pipe', 'inherit'] });
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text));
    while (!output.includes('\n')) {
      assert.equal(child.exitCode, null, 'the runner did not start');
      await sleep(5);
    }
    const pids = JSON.parse(output.slice(0, output.indexOf('\n'))) as Pids;
    started = { group, directory, child, pids, output: () => output };
    return started;
  }

  /** Waits until there is something to undo, however slow the machine is. */
  async function waitForFirstChange({ child, directory }: StartedRun): Promise<void> {
    const journal = join(directory, 'undo.ndjson');
    while (!existsSync(journal) || statSync(journal).size === 0) {
      assert.equal(child.exitCode, null, 'the run ended before its first change');
      await sleep(5);
    }
  }

  async function removeRun({ group, directory, output }: StartedRun): Promise<void> {
    for (const [, problem = ''] of output().matchAll(/"problem":"([^"]+)/g)) {
      stats.problems.add(problem.replaceAll(/\d+/g, 'n'));
    }
    group.kill();
    await group.remove();
    rmSync(directory, { recursive: true, force: true });
    started = undefined;
  }

  afterEach(async () => {
    if (started !== undefined) await removeRun(started);
  });

  it(`restores the node and the machine after a kill at each of ${KILL_COUNT} random times`, async () => {
    for (let n = 0; n < KILL_COUNT; n++) {
      const run = await startRun(Math.floor(random() * 1e9));
      const isStarting = n < STARTUP_KILL_COUNT;
      const [first, count, spanMs] = isStarting
        ? [0, STARTUP_KILL_COUNT, START_MS]
        : [STARTUP_KILL_COUNT, KILL_COUNT - STARTUP_KILL_COUNT, WHOLE_ROUND_MS];
      const delayMs = Math.round(((n - first + random()) / count) * spanMs);
      if (!isStarting) await waitForFirstChange(run);
      await sleep(delayMs);
      const victims = (['runner', 'engine', 'both', 'all'] as const)[n % 4] ?? 'both';
      killVictims(run.pids, victims, random() < 0.5);
      const since = isStarting ? 'its start' : 'its first change';
      const context = `${victims} killed ${delayMs} ms after ${since}; seed ${SEED}, kill ${n}`;
      if (victims === 'all') assertCleanupWorks(run, context);
      await assertNothingLeft(run.group, context);
      if (countExternalUndos(run.directory) > 0) stats.killsWithUndo++;
      await removeRun(run);
      await waitForBgpSession();
    }
    assert(stats.killsWithUndo > KILL_COUNT / 2, `only ${stats.killsWithUndo} kills left steps to undo`);
    assert.deepEqual([...stats.problems], []);
  });

  it('has a watchdog that survives terminal signals and then cleans up', async () => {
    const run = await startRun(1);
    const watchdog = readProcess(run.pids.watchdog);
    assert.equal(watchdog?.sessionId, run.pids.watchdog);
    for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const) {
      process.kill(run.pids.watchdog, signal);
    }
    await waitForFirstChange(run);
    await sleep(1000);
    process.kill(run.pids.runner, 'SIGHUP');
    await assertNothingLeft(run.group, 'SIGHUP');
    await removeRun(run);
  });

  /** Cleans up after all processes were killed: a dry run, a real run, and a last run that must find nothing. */
  function assertCleanupWorks(run: StartedRun, context: string): void {
    while (run.group.listPids().some((pid) => Object.values(run.pids).includes(pid)));
    const dryRunOutput = runCleanup('--dry-run');
    const steps = dryRunOutput.split('\n').filter((line) => line.startsWith('would undo'));
    const text = runCleanup();
    const undoneLines = text.split('\n').filter((line) => line.startsWith('undone for'));
    // Some steps print no message, so there may be fewer lines than steps.
    assert(undoneLines.length <= steps.length, `${context}: ${dryRunOutput} ${text}`);
    assert.equal(undoneLines.length > 0, steps.length > 0, `${context}: ${dryRunOutput} ${text}`);
    assert.match(runCleanup(), /^nothing to clean up/, context);
  }

  function runCleanup(...options: readonly string[]): string {
    const argv = machine.wrapCommand([process.execPath, main, 'cleanup', ...options]);
    const [program = '', ...rest] = argv;
    const { status, stdout, stderr } = spawnSync(program, rest, { encoding: 'utf8' });
    assert.equal(status, 0, stdout + stderr);
    return stdout;
  }
});

interface StartedRun {
  readonly group: TestCgroup;
  readonly directory: string;
  readonly child: ChildProcess;
  readonly pids: Pids;
  readonly output: () => string;
}

function killVictims(pids: Pids, victims: 'runner' | 'engine' | 'both' | 'all', swap: boolean): void {
  const both = swap ? [pids.engine, pids.runner] : [pids.runner, pids.engine];
  const pidsByVictim = {
    runner: [pids.runner],
    engine: [pids.engine],
    both,
    all: [pids.watchdog, ...both],
  };
  for (const pid of pidsByVictim[victims]) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // It has already exited together with another victim.
    }
  }
}

/** Counts the steps that a process other than the engine has undone. */
function countExternalUndos(directory: string): number {
  const path = join(directory, 'host.ndjson');
  if (!existsSync(path)) return 0;
  const lines = readFileSync(path, 'utf8').trimEnd().split('\n');
  const events = lines.map((line) => JSON.parse(line) as { what: string[]; failures: string[] });
  assert.deepEqual(
    events.flatMap(({ failures }) => failures),
    [],
  );
  return events.reduce((sum, { what }) => sum + what.length, 0);
}

/** Returns the PID of r1's init process, in the lab that `chaos lab up` holds. */
function findRouterPid(labPid: number): number {
  const found = descendants(labPid, listProcesses()).find(({ pid, command }) => {
    if (command !== 'init') return false;
    const argv = ['--target', String(pid), '--uts', 'hostname'];
    return spawnSync('nsenter', argv, { encoding: 'utf8' }).stdout.trim() === 'r1';
  });
  assert(found !== undefined, 'no router r1');
  return found.pid;
}

async function withNode<T>(
  pid: number,
  body: (node: {
    readonly initPid: number;
    readonly netnsFd: number;
    exec(argv: readonly string[]): Promise<{ readonly stdout: string }>;
  }) => Promise<T>,
): Promise<T> {
  const nodes = new ExternalUndoContext();
  const netnsFd = openSync(`/proc/${pid}/ns/net`, 'r');
  try {
    const node = await nodes.node({ name: 'r1', init: readProcess(pid) ?? null });
    assert(node.absent !== true, 'the router is gone');
    const exec = (argv: readonly string[]): ReturnType<typeof node.exec> => node.exec(argv, { timeoutMs: 30_000 });
    return await body({ initPid: pid, netnsFd, exec });
  } finally {
    closeSync(netnsFd);
    nodes.close();
  }
}

async function waitForOutput(stream: NodeJS.ReadableStream | null, pattern: RegExp): Promise<void> {
  let text = '';
  for await (const chunk of stream ?? []) {
    text += chunk.toString();
    if (pattern.test(text)) return;
  }
  assert.fail(`the stream ended: ${text}`);
}
