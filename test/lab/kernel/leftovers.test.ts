import { strict as assert } from 'node:assert';
import { once } from 'node:events';
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { chmodSync, chownSync, copyFileSync, cpSync, mkdirSync } from 'node:fs';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { findKernel } from '../../../src/experiment/kernel/find-kernel.ts';
import type { KernelName } from '../../../src/experiment/run-file/run-file.ts';
import { cgroupRoot, TestCgroup } from '../cli/cgroup.ts';
import { IsolatedMachine } from '../cli/isolated-machine.ts';

/**
 * Killing any chaos process at any time must leave nothing behind. A cgroup tracks the processes, because descendants
 * cannot leave it. Mounts, interfaces and files are checked on an isolated machine, so other work does not interfere.
 */

const PROGRAMS = join(fileURLToPath(new URL('.', import.meta.url)), 'programs');
const KILL_COUNT = Number(process.env['CHAOS_TEST_INSTANTS'] ?? 9);
/** The longest delay from sandbox start to kill. On an idle machine, the boot and the program take less. */
const MAX_KILL_DELAY_MS = 1200;

/** The process to kill: the one that starts the sandbox, the sandbox itself, or any descendant of the starter. */
type Victim = 'starter' | 'sandbox' | 'any';

interface StartedSandbox {
  readonly group: TestCgroup;
  readonly runDirectory: string;
  readonly starter: ChildProcess;
}

/** An unprivileged user, who can only create user namespaces. */
const NOBODY = 65534;

function start(machine: IsolatedMachine, kernel: KernelName, user: number, cache: string): StartedSandbox {
  const group = new TestCgroup();
  const runDirectory = join(machine.directory, 'run');
  mkdirSync(runDirectory);
  copyFileSync(join(PROGRAMS, 'stubborn.mjs'), join(runDirectory, 'stubborn.mjs'));
  for (const name of ['home', 'tmp', 'run']) chownSync(join(machine.directory, name), user, user);
  const [program = '', ...argv] = group.wrapCommand(
    machine.wrapCommand([
      ...['env', `XDG_CACHE_HOME=${cache}`],
      ...['setpriv', '--reuid', `${user}`, '--regid', `${user}`, '--clear-groups'],
      ...[process.execPath, join(PROGRAMS, 'outer.mjs')],
      ...[kernel, 'real', machine.innerPath('run'), 'stubborn.mjs'],
    ]),
  );
  const starter = spawn(program, argv, { stdio: ['ignore', 'pipe', 'inherit'] });
  return { group, runDirectory, starter };
}

/** Returns a PID of the given kind, or undefined if there is none yet. */
function pickVictim(started: StartedSandbox, kind: Victim, random: number): number | undefined {
  const starter = started.starter.pid;
  const descendants = started.group.listPids().filter((pid) => pid !== starter);
  if (kind === 'starter') return starter;
  if (kind === 'any') return descendants[Math.floor(random * descendants.length)];
  return descendants.find((pid) => /^(\S*\/linux|unshare|setpriv)$/.test(readProgramName(pid)));
}

function readProgramName(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0')[0] ?? '';
  } catch {
    return '';
  }
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // The process has already exited.
  }
}

async function killAndVerify(
  machine: IsolatedMachine,
  kernel: KernelName,
  user: number,
  cache: string,
  kind: Victim,
  afterMs: number,
): Promise<void> {
  const listCache = (): string[] => readdirSync(cache, { recursive: true, encoding: 'utf8' });
  const before = [machine.fingerprint(), listCache()];
  const started = start(machine, kernel, user, cache);
  let output = '';
  const stdout = started.starter.stdout;
  stdout?.setEncoding('utf8').on('data', (text: string) => (output += text));
  // Wait until Node has loaded the starter.
  if (stdout !== null) await once(stdout, 'data');
  await sleep(afterMs);
  const victim = pickVictim(started, kind, Math.random());
  const context = `${kernel}, ${kind} ${victim ?? 'none'} killed after ${Math.round(afterMs)} ms\n${output}`;
  try {
    if (victim !== undefined) kill(victim);
    // The sandbox may survive the loss of one guest process or daemon, so kill the starter too.
    await sleep(100);
    if (kind !== 'starter') started.starter.kill('SIGKILL');
    assert.deepEqual(await started.group.waitUntilEmpty(), [], `processes left: ${context}`);
    const after = [machine.fingerprint(), listCache()];
    assert.deepEqual(after, before, `the machine state has changed: ${context}`);
    assert.deepEqual(readdirSync(started.runDirectory), ['stubborn.mjs'], `run directory: ${context}`);
  } finally {
    started.group.kill();
    await started.group.remove();
    rmSync(started.runDirectory, { recursive: true, force: true });
  }
}

describe('a killed sandbox', function () {
  this.timeout(KILL_COUNT * 30_000);

  let cache = '';
  let machine: IsolatedMachine | undefined;

  before(async function () {
    const kernel = await findKernel();
    if (process.getuid?.() !== 0 || cgroupRoot === undefined || kernel === undefined) this.skip();
    machine = await IsolatedMachine.start();
    chmodSync(machine.directory, 0o755);
    cache = mkdtempSync(join(tmpdir(), 'leftovers-cache-'));
    chmodSync(cache, 0o755);
    const directory = dirname(kernel.path);
    cpSync(directory, join(cache, 'chaos', 'kernel', basename(directory)), { recursive: true });
  });

  after(async () => {
    await machine?.remove();
    if (cache !== '') rmSync(cache, { recursive: true, force: true });
  });

  const kinds: readonly Victim[] = ['starter', 'sandbox', 'any'];
  for (const [userLabel, user, kills] of [
    ['root', 0, KILL_COUNT],
    ['an ordinary user', NOBODY, Math.ceil(KILL_COUNT / 3)],
  ] as const)
    for (const kernel of ['host', 'embedded'] as const)
      it(`leaves nothing behind at ${kills} kill times: ${kernel}, as ${userLabel}`, async function () {
        if (user === NOBODY && kernel === 'host' && !hasUserNamespaces()) this.skip();
        assert(machine !== undefined);
        for (let n = 0; n < kills; n++) {
          const afterMs = ((n + Math.random()) / kills) * MAX_KILL_DELAY_MS;
          await killAndVerify(machine, kernel, user, cache, kinds[n % 3] ?? 'any', afterMs);
        }
      });
});

function hasUserNamespaces(): boolean {
  const asNobody = ['--reuid', `${NOBODY}`, '--regid', `${NOBODY}`, '--clear-groups'];
  const argv = [...asNobody, 'unshare', '--user', '--map-root-user', '--net', 'true'];
  return spawnSync('setpriv', argv).status === 0;
}
