import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';

/** The path at which the machine's directory is mounted inside it. */
const MOUNT_POINT = '/mnt';
const EMPTY_DIRECTORIES = ['/dev/shm', '/run', '/var/tmp'];

/**
 * Simulates a machine that no other program uses, with private mount, network and IPC namespaces. Anything new after a
 * run is a leftover of chaos. Its mounts are shared, as under systemd, so a mount that a sandbox fails to keep private
 * appears here.
 */
export class IsolatedMachine {
  /** The host directory that is mounted at `/mnt`. */
  readonly directory: string;
  readonly #namespaceProcess: ChildProcess;
  /** The copies of the host's mounts. Linux removes a copy when a program on the host deletes its mount point. */
  readonly #inheritedMounts: readonly string[];

  static async start(): Promise<IsolatedMachine> {
    const directory = mkdtempSync(join(tmpdir(), 'machine-'));
    for (const name of ['home', 'tmp']) mkdirSync(join(directory, name));
    const script = [
      'mount --bind "$1" /mnt',
      ...EMPTY_DIRECTORIES.map((path) => `mount -t tmpfs -o mode=1777 none ${path}`),
      'mount --make-rshared /',
      'ip link set dev lo up',
      'echo up',
      'exec sleep infinity',
    ].join(' && ');
    const namespaces = ['--mount', '--net', '--ipc', '--propagation', 'private'];
    const argv = [...namespaces, '--', 'sh', '-c', script, 'sh', directory];
    const namespaceProcess = spawn('unshare', argv, { stdio: ['ignore', 'pipe', 'inherit'] });
    await Promise.race([once(namespaceProcess.stdout, 'data'), once(namespaceProcess, 'exit')]);
    if (namespaceProcess.exitCode !== null) throw new Error('cannot create the isolated machine');
    return new IsolatedMachine(directory, namespaceProcess);
  }

  private constructor(directory: string, namespaceProcess: ChildProcess) {
    this.directory = directory;
    this.#namespaceProcess = namespaceProcess;
    const ownMountPoints = ['/', MOUNT_POINT, ...EMPTY_DIRECTORIES];
    this.#inheritedMounts = this.#readLines('mountinfo').filter((line) => !ownMountPoints.includes(line.split(' ')[4]));
  }

  get #pid(): string {
    return String(this.#namespaceProcess.pid);
  }

  #readLines(procFile: string): string[] {
    return readFileSync(`/proc/${this.#pid}/${procFile}`, 'utf8').split('\n');
  }

  /** Returns a command line that runs `argv` in the machine. The wrappers use exec, so the PID stays the same. */
  wrapCommand(argv: readonly string[]): readonly string[] {
    const environment = [`HOME=${MOUNT_POINT}/home`, `TMPDIR=${MOUNT_POINT}/tmp`];
    // Use the real cache, because building the kernel is not part of the test.
    const cache = process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache');
    return [
      ...['nsenter', '--target', this.#pid, '--mount', '--net', '--ipc', `--wd=${MOUNT_POINT}`, '--'],
      ...['env', '-u', 'XDG_RUNTIME_DIR', ...environment, `XDG_CACHE_HOME=${cache}`],
      ...argv,
    ];
  }

  run(argv: readonly string[]): string {
    const [program = '', ...rest] = this.wrapCommand(argv);
    const { status, stdout, stderr } = spawnSync(program, rest, { encoding: 'utf8' });
    if (status !== 0) throw new Error(`${argv.join(' ')}: ${stderr}`);
    return stdout;
  }

  /** Delays the start of a program by a second, to widen a race window. */
  delayProgramStart(program: string): void {
    const real = join(this.directory, 'real');
    const slow = join(this.directory, 'slow');
    copyFileSync(program, real);
    writeFileSync(slow, `#!/bin/sh\nsleep 1\nexec ${this.innerPath('real')} "$@"\n`, {
      mode: 0o755,
    });
    this.run(['mount', '--bind', this.innerPath('slow'), program]);
  }

  removeStartDelay(program: string): void {
    this.run(['umount', '--lazy', program]);
  }

  innerPath(...path: readonly string[]): string {
    return join(MOUNT_POINT, ...path);
  }

  /** Returns the machine's state, except for run directories. */
  fingerprint(): Readonly<Record<string, readonly string[]>> {
    const root = `/proc/${this.#pid}/root`;
    const listFiles = (path: string): string[] =>
      readdirSync(root + path, { recursive: true, encoding: 'utf8' }).sort();
    return {
      mounts: this.#readLines('mountinfo').filter((line) => !this.#inheritedMounts.includes(line)),
      rules: this.run(['nft', 'list', 'ruleset']).split('\n'),
      qdiscs: this.run(['tc', 'qdisc', 'show']).split('\n'),
      interfaces: this.#readLines('net/dev').map((line) => line.split(':')[0] ?? ''),
      sharedMemory: listFiles('/dev/shm'),
      systemV: this.run(['cat', ...['shm', 'sem', 'msg'].map((kind) => `/proc/sysvipc/${kind}`)]).split('\n'),
      run: listFiles('/run'),
      temporary: [...listFiles('/var/tmp'), ...listFiles(this.innerPath('tmp'))],
      home: listFiles(this.innerPath('home')),
    };
  }

  async remove(): Promise<void> {
    this.#namespaceProcess.kill('SIGKILL');
    if (this.#namespaceProcess.exitCode === null && this.#namespaceProcess.signalCode === null) {
      await once(this.#namespaceProcess, 'exit');
    }
    rmSync(this.directory, { recursive: true, force: true });
  }
}
