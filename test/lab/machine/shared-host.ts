import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const checkout = fileURLToPath(new URL('../../../', import.meta.url));

export interface HostUser {
  readonly name: string;
  readonly id: number;
  /** Whether XDG_RUNTIME_DIR is set. A login session has it. Cron, containers and `su -` do not. */
  readonly hasRuntimeDirectory: boolean;
}

export interface HostCommandResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export interface HostProcess {
  readonly child: ChildProcess;
  readonly ended: Promise<HostCommandResult>;
  /** Waits until the output matches. Rejects if the program exits first. */
  waitForOutput(pattern: RegExp): Promise<void>;
}

/** Paths inside the simulated host. */
const CHECKOUT_PATH = '/mnt';
export const SHARED_DIRECTORY = '/srv/shared';

/**
 * Simulates a multi-user host in a mount namespace, which hides it from other users of this machine. It has a private
 * /tmp, and test users with subordinate UIDs as useradd(8) assigns them.
 */
export class SharedHost {
  readonly #directory: string;
  readonly #namespaceProcess: ChildProcess;

  /** @param hasOwnNetwork creates a network namespace that has only a loopback interface, which is down */
  static async start(users: readonly HostUser[], { hasOwnNetwork = false } = {}): Promise<SharedHost> {
    const directory = mkdtempSync(join(tmpdir(), 'shared-host-'));
    mkdirSync(join(directory, 'shared'));
    for (const { name, id } of users) {
      for (const path of [name, `${name}/run`]) {
        mkdirSync(join(directory, path), { mode: 0o700 });
        chownSync(join(directory, path), id, id);
      }
    }
    const nonRootUsers = users.filter(({ id }) => id !== 0);
    const lines = {
      passwd: nonRootUsers.map(({ name, id }) => `${name}:x:${id}:${id}::/srv/${name}:/bin/sh`),
      group: nonRootUsers.map(({ name, id }) => `${name}:x:${id}:`),
      subuid: nonRootUsers.map(({ name }, k) => `${name}:${300_000 + k * 65_536}:65536`),
      subgid: nonRootUsers.map(({ name }, k) => `${name}:${300_000 + k * 65_536}:65536`),
    };
    for (const [name, added] of Object.entries(lines)) {
      const existing = readFileSync(`/etc/${name}`, 'utf8');
      writeFileSync(join(directory, name), `${existing}${added.join('\n')}\n`);
    }
    const script = [
      `mount --bind "$1" ${CHECKOUT_PATH}`,
      'mount --bind "$2" /srv',
      'chmod 755 /srv',
      `chmod 1777 ${SHARED_DIRECTORY}`,
      'mount -t tmpfs -o mode=1777 none /tmp',
      ...Object.keys(lines).map((name) => `mount --bind /srv/${name} /etc/${name}`),
      'echo up',
      'exec sleep infinity',
    ].join(' && ');
    const argv = [
      ...(hasOwnNetwork ? ['--net'] : []),
      '--mount',
      '--propagation',
      'private',
      '--',
      'sh',
      '-c',
      script,
      'sh',
    ];
    const namespaceProcess = spawn('unshare', [...argv, checkout, directory], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    await Promise.race([once(namespaceProcess.stdout, 'data'), once(namespaceProcess, 'exit')]);
    if (namespaceProcess.exitCode !== null) throw new Error('cannot create the multi-user host');
    return new SharedHost(directory, namespaceProcess);
  }

  private constructor(directory: string, namespaceProcess: ChildProcess) {
    this.#directory = directory;
    this.#namespaceProcess = namespaceProcess;
  }

  /** Runs `chaos <args>` as a user, in the shared directory. */
  chaos(user: HostUser, ...args: readonly string[]): Promise<HostCommandResult> {
    return this.run(user, [process.execPath, `${CHECKOUT_PATH}/dist/cli/main.js`, ...args]);
  }

  run(
    user: HostUser,
    argv: readonly string[],
    environment: Readonly<Record<string, string>> = {},
  ): Promise<HostCommandResult> {
    return this.startProcess(user, argv, environment).ended;
  }

  /** Translates a path inside the host to a path that this process can use. */
  path(inside: string): string {
    return `/proc/${String(this.#namespaceProcess.pid)}/root${inside}`;
  }

  /** Starts a command in a new process group, as a shell would. */
  startProcess(
    user: HostUser,
    argv: readonly string[],
    environment: Readonly<Record<string, string>> = {},
  ): HostProcess {
    const { name, id } = user;
    const home = `/srv/${name}`;
    const env = {
      HOME: home,
      PATH: process.env['PATH'] ?? '',
      LANG: 'C.UTF-8',
      ...(user.hasRuntimeDirectory && { XDG_RUNTIME_DIR: `${home}/run` }),
      ...environment,
    };
    const nsenterArguments = [
      '--mount',
      '--net',
      `--target=${String(this.#namespaceProcess.pid)}`,
      `--wdns=${SHARED_DIRECTORY}`,
      '--',
    ];
    const dropPrivileges = ['setpriv', `--reuid=${String(id)}`, `--regid=${String(id)}`, '--clear-groups'];
    const child = spawn('nsenter', [...nsenterArguments, ...dropPrivileges, '--', ...argv], {
      env,
      detached: true,
    });
    const output = { out: '', err: '' };
    child.stdout.setEncoding('utf8').on('data', (text) => (output.out += text));
    child.stderr.setEncoding('utf8').on('data', (text) => (output.err += text));
    const ended = once(child, 'close').then(([code]) => ({ code: code ?? -1, ...output }));
    const waitForOutput = (pattern: RegExp) =>
      new Promise<void>((resolve, reject) => {
        const check = () => pattern.test(output.out + output.err) && resolve();
        for (const stream of [child.stdout, child.stderr]) stream.on('data', check);
        check();
        void ended.then(() =>
          reject(new Error(`the program exited without printing ${pattern}: ${output.out}${output.err}`)),
        );
      });
    return { child, ended, waitForOutput };
  }

  async remove(): Promise<void> {
    this.#namespaceProcess.kill('SIGKILL');
    if (this.#namespaceProcess.exitCode === null && this.#namespaceProcess.signalCode === null) {
      await once(this.#namespaceProcess, 'exit');
    }
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
