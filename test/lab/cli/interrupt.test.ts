import assert from 'node:assert/strict';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import { faultKinds } from '../../../src/plugins/fault/registry.ts';
import { ensureBuiltInImages } from '../../../src/lab/image/ensure-images.ts';
import { detectHostFeatures } from '../../../src/experiment/kernel/host/host-features.ts';
import { findMissingHostFeatures } from '../../../src/experiment/kernel/choose-kernel.ts';
import { findKernel } from '../../../src/experiment/kernel/find-kernel.ts';
import type { LedgerRequestEvent } from '../../../src/plugins/ledger/ledger-log.ts';
import { uniformFloat64 } from '../run/uniform.ts';
import { cgroupRoot, TestCgroup } from './cgroup.ts';
import { createAllFaultsScenario, allFaultNames } from './all-faults-scenario.ts';
import { IsolatedMachine } from './isolated-machine.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const main = join(root, 'dist/cli/main.js');
const busyDatabases = join(root, 'test/lab/cli/busy-databases.yml');

/** The number of kills on the host kernel. The embedded kernel gets a third of it for each clock. */
const KILL_COUNT = Number(process.env['CHAOS_TEST_INSTANTS'] ?? 3);
const SEED = Number(process.env['CHAOS_TEST_SEED'] ?? 1);

interface StartedRun {
  readonly child: ChildProcess;
  readonly group: TestCgroup;
  /** The run directory. */
  readonly out: string;
  stderr(): string;
}

/**
 * `kills` is the number of kills in a run with all fault kinds, and `writeKills` the number of kills during database writes. The
 * latter are omitted for the embedded kernel in real time, where the databases need a minute to start. `wholeRunMs` is
 * the approximate duration of a whole run on an idle machine.
 */
const kernels = [
  {
    kernel: 'host',
    clock: 'real',
    kills: KILL_COUNT,
    writeKills: Math.ceil(KILL_COUNT / 6),
    wholeRunMs: 13_500,
    isSupported: () => findMissingHostFeatures({ netem: false }, detectHostFeatures()).length === 0,
  },
  {
    kernel: 'embedded',
    clock: 'real',
    kills: Math.ceil(KILL_COUNT / 3),
    writeKills: 0,
    wholeRunMs: 19_000,
    isSupported: async () => (await findKernel())?.warp === true,
  },
  {
    kernel: 'embedded',
    clock: 'warp',
    kills: Math.ceil(KILL_COUNT / 3),
    writeKills: Math.floor(KILL_COUNT / 18),
    wholeRunMs: 12_500,
    isSupported: async () => (await findKernel())?.warp === true,
  },
] as const;

it('the interrupt scenario includes every fault kind', () => {
  assert.deepEqual([...allFaultNames].sort(), Object.keys(faultKinds).sort());
});

for (const { kernel, clock, kills, writeKills, wholeRunMs, isSupported } of kernels) {
  // The embedded kernel is stopped in the same way with both clocks.
  const tag = kernel === 'embedded' && clock === 'real' ? ' @soak' : '';
  describe(`an interrupted run on the ${kernel} kernel, ${clock} clock${tag}`, function () {
    this.timeout(600_000);
    let machine: IsolatedMachine;
    let initialState: ReturnType<IsolatedMachine['fingerprint']>;
    let started: StartedRun | undefined;

    before(async function () {
      if (cgroupRoot !== undefined && process.getuid?.() === 0 && (await isSupported())) {
        machine = await IsolatedMachine.start();
        // The starter scenario only has a black hole, which works on a host kernel without netem.
        machine.run([process.execPath, main, 'init', machine.innerPath('files')]);
        const scenario = JSON.stringify(createAllFaultsScenario(kernel === 'embedded'));
        writeFileSync(join(machine.directory, 'files/all-faults.yml'), scenario);
        initialState = machine.fingerprint();
        return;
      }
      assert(process.env['CHAOS_TESTS_SKIP_NOTHING'] === undefined, 'this machine cannot run this test');
      this.skip();
    });

    afterEach(async () => {
      await cleanUpRun();
    });

    after(async () => {
      await (machine as IsolatedMachine | undefined)?.remove();
    });

    function start(file = 'two-nodes.yml'): StartedRun {
      const group = new TestCgroup();
      const scenario = resolve(machine.innerPath('files'), file);
      const argv = [main, 'run', scenario, '--verbose', '--kernel', kernel, '--clock', clock];
      const run = [process.execPath, ...argv, '--out', machine.innerPath('run')];
      const [program = '', ...rest] = group.wrapCommand(machine.wrapCommand(run));
      const child = spawn(program, rest, { stdio: ['ignore', 'ignore', 'pipe'] });
      let stderr = '';
      child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
      started = { child, group, out: join(machine.directory, 'run'), stderr: () => stderr };
      return started;
    }

    async function cleanUpRun(): Promise<void> {
      if (started === undefined) return;
      started.group.kill();
      await started.group.remove();
      rmSync(started.out, { recursive: true, force: true });
      started = undefined;
    }

    async function waitForOutput(run: StartedRun, pattern: RegExp): Promise<void> {
      while (!pattern.test(run.stderr())) {
        assert.equal(run.child.exitCode, null, `the run ended before ${String(pattern)}: ${run.stderr()}`);
        await sleep(5);
      }
    }

    async function assertNoLeftovers(run: StartedRun, context: string): Promise<void> {
      assert.deepEqual(await run.group.waitUntilEmpty(), [], context);
      assert.deepEqual(machine.fingerprint(), initialState, context);
      const chaosCgroups = readdirSync(cgroupRoot ?? '').filter((name) => /^chaos-(?!cli-)/.test(name));
      assert.deepEqual(chaosCgroups, [], `leftover cgroups: ${context}`);
    }

    for (const [signal, code] of [
      ['SIGINT', 130],
      ['SIGTERM', 143],
    ] as const) {
      it(`stops the lab, writes its reports and exits with ${code} on ${signal}`, async () => {
        const run = start();
        await waitForOutput(run, /waiting until the lab is ready/);
        run.child.kill(signal);
        assert.equal(await exitCode(run), code, run.stderr());
        await assertNoLeftovers(run, signal);
        const report = JSON.parse(readFileSync(join(run.out, 'report.json'), 'utf8')) as {
          verdict: { outcome: string };
          clean: { outcome: string };
        };
        assert.equal(report.verdict.outcome, 'inconclusive');
        assert.equal(report.clean.outcome, 'clean');
      });
    }

    it('is killed immediately by a second SIGINT, and leaves nothing behind', async () => {
      const run = start();
      await waitForOutput(run, /starting 2 nodes/);
      run.child.kill('SIGINT');
      await waitForOutput(run, /interrupted: clearing faults/);
      run.child.kill('SIGINT');
      assert.equal(await exitCode(run), 130, run.stderr());
      await assertNoLeftovers(run, 'a second SIGINT');
    });

    it(`leaves only its directory when ended during a run with all fault kinds (kills: ${kills})`, async function () {
      this.timeout(kills * 60_000);
      const generator = xoroshiro128plus(SEED);
      const random = (): number => uniformFloat64(generator);
      for (let n = 0; n < kills; n++) {
        // The first kill comes while the faults are active. Each other kill has a random time in its section of the run.
        const delayMs = n === 0 ? 0 : Math.round(((n - 1 + random()) / (kills - 1)) * wholeRunMs);
        const run = start('all-faults.yml');
        if (n === 0) await waitForOutput(run, /\bloop on\b/);
        await sleep(delayMs);
        // Start with SIGKILL, because the tests above already cover Ctrl-C.
        const action = await interruptOrKill(run, n + 1, random);
        await assertNoLeftovers(run, `${action} after ${delayMs} ms: ${run.stderr()}`);
        if (existsSync(join(run.out, 'host.ndjson'))) {
          const [code, text] = await check(run.out);
          assert([0, 1, 2].includes(code ?? -1), text);
        }
        await cleanUpRun();
      }
    });

    if (writeKills > 0)
      it(`leaves only its directory when killed at ${writeKills} random times during database writes @soak`, async function () {
        this.timeout(600_000 + writeKills * 60_000);
        await ensureBuiltInImages(['linux', 'postgres', 'redis', 'etcd'], {
          environment: process.env,
          progress: (line) => console.error(line),
        });
        const generator = xoroshiro128plus(SEED);
        const random = (): number => uniformFloat64(generator);
        for (let n = 0; n < writeKills; n++) {
          const run = start(busyDatabases);
          await waitForSlowWrites(run);
          const delayMs = Math.round(random() * 500);
          await sleep(delayMs);
          // Alternate between killing the command and one of its descendants.
          const action = await interruptOrKill(run, 1 + (n % 2), random);
          await assertNoLeftovers(run, `${action}, ${delayMs} ms after the first slow writes: ${run.stderr()}`);
          const [code, text] = await check(run.out);
          assert.equal(code, 2, text);
          await cleanUpRun();
        }
      });

    it('does not start its sandbox if it is killed during the sandbox startup', async () => {
      machine.delayProgramStart('/usr/bin/setpriv');
      try {
        const run = start();
        const starting = /setpriv --pdeathsig/;
        while (!run.group.listPids().some((pid) => starting.test(run.group.describeProcess(pid)))) {
          assert.equal(run.child.exitCode, null, run.stderr());
          await sleep(5);
        }
        run.child.kill('SIGKILL');
        for (;;) {
          const remaining = run.group.listPids().map((pid) => run.group.describeProcess(pid));
          assert.deepEqual(
            remaining.filter((command) => /^\d+ (unshare|\S*\/linux) /.test(command)),
            [],
          );
          if (remaining.length === 0) break;
          await sleep(1);
        }
      } finally {
        machine.removeStartDelay('/usr/bin/setpriv');
      }
    });
  });
}

/** Waits until each database has acknowledged a record that was delayed by its disk. */
async function waitForSlowWrites(run: StartedRun): Promise<void> {
  const log = join(run.out, 'events.ndjson');
  const slowLedgers = new Set<string>();
  while (slowLedgers.size < 3) {
    assert.equal(run.child.exitCode, null, run.stderr());
    await sleep(20);
    const text = existsSync(log) ? readFileSync(log, 'utf8') : '';
    for (const line of text.slice(0, text.lastIndexOf('\n') + 1).split('\n')) {
      if (!line.includes('"told":"acked"')) continue;
      const { t, since, ledger } = JSON.parse(line) as LedgerRequestEvent;
      if (t - since >= 200e6) slowLedgers.add(ledger);
    }
  }
}

/** Rotates between Ctrl-C, SIGKILL for the command, and SIGKILL for a random descendant. Returns a description. */
async function interruptOrKill(run: StartedRun, n: number, random: () => number): Promise<string> {
  if (n % 3 === 0) {
    run.child.kill('SIGINT');
    await exitCode(run);
    return 'SIGINT';
  }
  const victim = n % 3 === 1 ? run.child.pid : pickRandom(run.group.listPids(), random());
  if (victim === undefined) return 'nothing';
  const action = `SIGKILL of ${run.group.describeProcess(victim)}`;
  killNow(victim);
  // The run may survive the loss of a daemon, so kill the command too after a random delay.
  await sleep(random() * 200);
  run.child.kill('SIGKILL');
  return action;
}

function pickRandom<T>(items: readonly T[], fraction: number): T | undefined {
  return items[Math.floor(fraction * items.length)];
}

function killNow(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // The process has already exited.
  }
}

async function exitCode({ child }: StartedRun): Promise<number | null> {
  if (child.exitCode === null && child.signalCode === null) await once(child, 'exit');
  return child.exitCode;
}

/** Runs `chaos check`, and returns its exit code and output. */
async function check(directory: string): Promise<[number | null, string]> {
  const child = spawn(process.execPath, [main, 'check', directory], { stdio: 'pipe' });
  let text = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
  }
  const [code] = (await once(child, 'close')) as [number | null];
  return [code, text];
}
