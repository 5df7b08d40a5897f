import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { userStorePath } from '../../../src/lab/image/store/store.ts';
import type { Sandbox } from '../../../src/experiment/kernel/sandbox.ts';
import { startSandbox } from '../../../src/experiment/kernel/start-sandbox.ts';
import { findTestGuestDocker } from '../containerlab/find-guest-docker.ts';

const checkout = fileURLToPath(new URL('../../../', import.meta.url));
const program = fileURLToPath(new URL('programs/machine.mjs', import.meta.url));

/** The paths of the checkout and its build cache on the machine. */
const CHECKOUT_PATH = '/opt/chaos';
const CACHE_PATH = '/opt/cache';

export interface DockerMachineOptions {
  /** The state of the daemon at /run/docker.sock. With 'none', dockerd is installed but not running. */
  readonly docker: 'with built-in images' | 'empty' | 'none';
  /** Selects a separately built set of images, as in `chaos lab images build etcd linux`. */
  readonly images?: readonly string[];
  /** More host directories to mount. Their base names must differ. */
  readonly mounts?: readonly { readonly from: string; readonly to: string }[];
}

/** A snapshot of everything that a run could leave behind on a machine. */
export type MachineState = Readonly<Record<string, string | readonly string[]>>;

export interface MachineCommandResult {
  readonly code: number | null;
  readonly signal: string | null;
  readonly stdout: string;
  readonly stderr: string;
  /** Both streams, in the order of arrival. */
  readonly output: string;
}

interface MachineMessage {
  readonly id: number;
  readonly stdout?: string;
  readonly stderr?: string;
  readonly pid?: number;
  readonly code?: number | null;
  readonly signal?: string | null;
  readonly state?: MachineState;
  readonly failed?: string;
}

/**
 * Uses the embedded (User-Mode Linux) kernel as a virtual machine with Docker. Tests run as root in it, call the built
 * chaos like a user, and can inspect the leftovers of a run. The machine has features that this host may lack:
 * /proc/modules, privileged containers and netem. It dies with this process.
 */
export class MachineWithDocker {
  readonly #directory: string;
  readonly #sandbox: Sandbox;
  readonly #listeners = new Map<number, (message: MachineMessage) => void>();
  #lastId = 0;

  /** @throws if the embedded kernel, containerlab or the image disk is missing; check `findTestGuestDocker` first */
  static async start({ docker, images, mounts: extraMounts = [] }: DockerMachineOptions): Promise<MachineWithDocker> {
    const guest = findTestGuestDocker(images);
    assert.ok(guest !== undefined, 'a machine with Docker cannot be started here');
    const directory = mkdtempSync(join(tmpdir(), 'machine-'));
    const mounts = [
      { from: checkout, to: CHECKOUT_PATH },
      // The layout is ${cache}/chaos/containerlab/<digest>/containerlab and ${cache}/chaos/images/<digest>/images.ext4.
      { from: dirname(guest.programsDirectory), to: `${CACHE_PATH}/chaos/containerlab` },
      { from: dirname(dirname(guest.diskImage)), to: `${CACHE_PATH}/chaos/images` },
      { from: userStorePath(process.env), to: `${CACHE_PATH}/chaos/trees` },
      ...extraMounts,
    ];
    writeFileSync(join(directory, 'machine.json'), JSON.stringify({ mounts, docker }));
    copyFileSync(program, join(directory, 'machine.mjs'));
    const sandbox = await startSandbox({
      kernel: 'embedded',
      clock: 'real',
      seed: 1,
      memoryMb: 3072,
      stallAfterMs: 60_000,
      runDirectory: directory,
      module: '/run-dir/machine.mjs',
      args: [],
      docker: guest,
      // The guest mounts these at /layers, before it disables further host mounts.
      layers: mounts.map(({ from }) => from),
    });
    const machine = new MachineWithDocker(directory, sandbox);
    await machine.#waitForMessage(0, (message) => (message.pid === undefined ? message : undefined));
    return machine;
  }

  private constructor(directory: string, sandbox: Sandbox) {
    this.#directory = directory;
    this.#sandbox = sandbox;
    sandbox.onLine((line) => {
      const message = JSON.parse(line) as MachineMessage;
      this.#listeners.get(message.id)?.(message);
    });
  }

  /** Runs `chaos <args>` in the checkout, and waits for it to exit. */
  chaos(...args: readonly string[]): Promise<MachineCommandResult> {
    return this.startProcess('/node/node', `${CHECKOUT_PATH}/dist/cli/main.js`, ...args).ended;
  }

  /**
   * Starts `chaos run --verbose <args>`, which prints the start and end of each fault, so that tests can wait for them.
   */
  startRun(...args: readonly string[]): MachineProcess {
    return this.startProcess('/node/node', `${CHECKOUT_PATH}/dist/cli/main.js`, 'run', '--verbose', ...args);
  }

  run(...argv: readonly string[]): Promise<MachineCommandResult> {
    return this.startProcess(...argv).ended;
  }

  startProcess(...argv: readonly string[]): MachineProcess {
    const env = { XDG_CACHE_HOME: CACHE_PATH };
    const id = this.#send({ type: 'start', argv, env, cwd: CHECKOUT_PATH });
    return new MachineProcess(this, id, (listener) => this.#listeners.set(id, listener));
  }

  /** Returns the current state of the machine. */
  async readState(): Promise<MachineState> {
    const { state } = await this.#request({ type: 'state' });
    assert.ok(state !== undefined);
    return state;
  }

  async signal(target: { readonly child: number } | { readonly pid: number }, signal: string): Promise<void> {
    await this.#request({ type: 'signal', ...target, signal });
  }

  async write(path: string, text: string): Promise<void> {
    await this.#request({ type: 'write', path, text });
  }

  /** Reads a file on the machine. */
  async read(path: string): Promise<string> {
    const { code, stdout, stderr } = await this.run('cat', path);
    assert.equal(code, 0, stderr);
    return stdout;
  }

  async stop(): Promise<void> {
    this.#send({ type: 'end' });
    await this.#sandbox.exited;
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #request(request: object): Promise<MachineMessage> {
    return this.#waitForMessage(this.#send(request), (message) => message);
  }

  #send(request: object): number {
    const id = ++this.#lastId;
    // Write atomically, because the guest polls for the file.
    const path = join(this.#directory, `request-${String(id)}`);
    writeFileSync(path, JSON.stringify({ id, ...request }));
    renameSync(path, `${path}.json`);
    return id;
  }

  #waitForMessage(
    id: number,
    filter: (message: MachineMessage) => MachineMessage | undefined,
  ): Promise<MachineMessage> {
    return new Promise((resolve, reject) => {
      void this.#sandbox.exited.then(() => {
        reject(new Error(`the machine has stopped: ${this.#sandbox.getRecentOutput()}`));
      });
      this.#listeners.set(id, (message) => {
        if (message.failed !== undefined) reject(new Error(message.failed));
        else if (filter(message) !== undefined) resolve(message);
      });
    });
  }
}

/**
 * Sets up one machine with the built-in images for a suite, and skips the suite if that is not possible. Returns a
 * getter for use in later hooks and tests.
 */
export function useDockerMachine(images?: readonly string[]): () => MachineWithDocker {
  let machine: MachineWithDocker | undefined;
  before(async function () {
    if (findTestGuestDocker(images) === undefined) this.skip();
    machine = await MachineWithDocker.start({
      docker: 'with built-in images',
      ...(images !== undefined && { images }),
    });
  });
  after(() => machine?.stop());
  return () => {
    assert.ok(machine !== undefined);
    return machine;
  };
}

/** A program that is running on the machine. */
export class MachineProcess {
  readonly ended: Promise<MachineCommandResult>;
  readonly #machine: MachineWithDocker;
  readonly #id: number;
  readonly #outputWaiters = new Set<() => void>();
  #output = '';
  #hasExited = false;

  constructor(machine: MachineWithDocker, id: number, listen: (listener: (message: MachineMessage) => void) => void) {
    this.#machine = machine;
    this.#id = id;
    const streams = { stdout: '', stderr: '' };
    this.ended = new Promise((resolve, reject) => {
      listen((message) => {
        if (message.failed !== undefined) reject(new Error(message.failed));
        streams.stdout += message.stdout ?? '';
        streams.stderr += message.stderr ?? '';
        this.#output += (message.stdout ?? '') + (message.stderr ?? '');
        if (message.code !== undefined) {
          this.#hasExited = true;
          const { code, signal = null } = message;
          resolve({ code, signal, ...streams, output: this.#output });
        }
        for (const check of this.#outputWaiters) check();
      });
    });
  }

  /** Waits until the output matches. Rejects if the program exits first. */
  waitForOutput(pattern: RegExp): Promise<void> {
    return new Promise((resolve, reject) => {
      const check = (): void => {
        if (pattern.test(this.#output)) resolve();
        else if (this.#hasExited)
          reject(new Error(`the program exited without printing ${String(pattern)}: ${this.#output}`));
        else return;
        this.#outputWaiters.delete(check);
      };
      this.#outputWaiters.add(check);
      check();
    });
  }

  signal(name: 'SIGINT' | 'SIGTERM' | 'SIGKILL'): Promise<void> {
    return this.#machine.signal({ child: this.#id }, name);
  }
}
