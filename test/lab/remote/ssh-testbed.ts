import assert from 'node:assert/strict';
import { chownSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { readArgv, listProcesses } from '../../../src/base/linux/process/processes.ts';
import { listBuiltKernels } from '../../../src/experiment/kernel/find-kernel.ts';
import { SharedHost, type HostProcess, type HostCommandResult, type HostUser } from '../machine/shared-host.ts';

const ROOT: HostUser = { name: 'root', id: 0, hasRuntimeDirectory: false };
const MAIN = '/mnt/dist/cli/main.js';
export const PASSWORD = 'correct horse';

/**
 * The port of each SSH server. `labhost` has chaos, kernels and images. `jump` is the jump host. `bare` has no chaos,
 * kernels, images or Node. `old` has an old release of chaos that does not support --on.
 */
export const SSH_SERVER_PORTS = { labhost: 22, jump: 2201, bare: 2202, old: 2203 };

/** The client's SSH configuration. `behind` is the lab host, reached through the jump host. */
const CONFIG = `
Host behind
  HostName 127.0.0.1
  ProxyJump jump
${Object.entries(SSH_SERVER_PORTS)
  .map(([name, port]) => `Host ${name}\n  HostName 127.0.0.1\n  Port ${port}`)
  .join('\n')}
Host bare
  User new
Host *
  User lab
`;

/**
 * A client user, `laptop`, and real SSH servers on the loopback interface of an isolated network. The server users
 * `lab` and `new` cannot read the client's files.
 */
export class SshTestbed {
  readonly #host: SharedHost;
  readonly #users: Record<string, HostUser>;
  readonly #daemons: Record<string, HostProcess> = {};
  /** The working directory of the client's commands. */
  directory = '/srv/laptop';

  static async start(): Promise<SshTestbed> {
    // These IDs are far above real users and their subordinate UIDs, and unique to this testbed.
    const firstId = 2_100_000_000 + 3 * process.pid;
    const users = ['laptop', 'lab', 'new'].map((name, index) => ({
      name,
      id: firstId + index,
      hasRuntimeDirectory: false,
    }));
    const testbed = new SshTestbed(await SharedHost.start(users, { hasOwnNetwork: true }), users);
    await testbed.#setUp();
    return testbed;
  }

  private constructor(host: SharedHost, users: readonly HostUser[]) {
    this.#host = host;
    this.#users = Object.fromEntries([ROOT, ...users].map((user) => [user.name, user]));
  }

  async #setUp() {
    await this.sh('laptop', `mkdir .ssh && ssh-keygen -q -N '' -t ed25519 -f .ssh/id_ed25519`);
    this.write('/srv/laptop/.ssh/config', CONFIG);
    await this.sh(
      'root',
      `cd /srv && ip link set lo up && mkdir bin && ln -s ${MAIN} bin/chaoslab
      mkdir -p old/dist/cli old/bin && ln -s /srv/old/dist/cli/main.js old/bin/chaoslab
      echo '{ "version": "0.0.9" }' >old/package.json && install /dev/null old/dist/cli/main.js
      install -m 644 laptop/.ssh/id_ed25519.pub authorized_keys
      for user in lab new; do echo "$user:$(perl -e 'print crypt("${PASSWORD}", q($6$salt$))'):20000::::::"; done >shadow
      mount --bind shadow /etc/shadow`,
    );
    let knownHosts = '';
    for (const [name, port] of Object.entries(SSH_SERVER_PORTS)) {
      await this.#startDaemon(name, port);
      // Record a key type that clients do not prefer.
      knownHosts += `${port === 22 ? '127.0.0.1' : `[127.0.0.1]:${port}`} ${this.read(`/srv/${name}-ecdsa.pub`)}`;
    }
    this.write('/srv/laptop/.ssh/known_hosts', knownHosts);
    await this.sh('laptop', 'ssh-keygen -H');
  }

  async #startDaemon(name: string, port: number) {
    const programs = { old: '/srv/old/bin', bare: '/nowhere' }[name] ?? '/srv/bin';
    const config = [
      `ListenAddress 127.0.0.1:${port}`,
      ...['ed25519', 'ecdsa'].map((type) => `HostKey /srv/${name}-${type}`),
      ...['AuthorizedKeysFile /srv/authorized_keys', 'PidFile none', 'UsePAM no', 'KbdInteractiveAuthentication no'],
      `SetEnv PATH=${programs}:${dirname(process.execPath)}:/usr/bin:/bin`,
    ];
    this.write(`/srv/${name}.conf`, `${config.join('\n')}\n`);
    const hideInstallationScript = `for dir in /var/cache/chaos /mnt; do mount -t tmpfs none $dir; done
      for node in ${process.execPath} $(which -a node); do mount --bind /dev/null $node; done`;
    const script = `set -e
      for type in ed25519 ecdsa; do ssh-keygen -q -N '' -t $type -f /srv/${name}-$type; done
      mount -t tmpfs -o mode=755 none /run && mkdir -m 755 /run/sshd
      ${name === 'bare' ? hideInstallationScript : ''}
      # Since version 9.8, sshd blocks an address after repeated failures.
      /usr/sbin/sshd -t -f /srv/${name}.conf -o PerSourcePenalties=no 2>/dev/null && echo PerSourcePenalties no >>/srv/${name}.conf
      exec setpriv --pdeathsig KILL /usr/sbin/sshd -D -e -f /srv/${name}.conf`;
    this.#daemons[name] = this.#host.startProcess(ROOT, ['unshare', '--mount', 'sh', '-c', script]);
    await this.#daemons[name].waitForOutput(/listening/);
  }

  /**
   * Runs a script as a user, asserts that it succeeds, and returns its output. Scripts of `laptop` run in `directory`.
   */
  async sh(user: string, script: string): Promise<string> {
    const cwd = user === 'laptop' ? this.directory : '/';
    return assertPassed(await this.#host.run(this.#users[user], ['sh', '-ec', `cd ${cwd}\n${script}`])).out;
  }

  /** Runs a script as root in the mount namespace of one SSH server. */
  runOnServer(name: keyof typeof SSH_SERVER_PORTS, script: string): Promise<string> {
    return this.sh('root', `nsenter --mount --target ${this.#daemons[name].child.pid} sh -ec '${script}'`);
  }

  /** Starts chaos as the client user. A shell parses the arguments. */
  startChaos(commandLine: string, environment = {}): HostProcess {
    return this.startProgram(`${process.execPath} ${MAIN} ${commandLine}`, environment);
  }

  /** Starts chaos as the client user in a pseudo-terminal. Write keystrokes to its standard input. */
  startChaosInTerminal(commandLine: string): HostProcess {
    return this.startProgram(`script -qec 'exec ${process.execPath} ${MAIN} ${commandLine}' /dev/null`);
  }

  startProgram(commandLine: string, environment = {}): HostProcess {
    return this.#host.startProcess(
      this.#users.laptop,
      ['sh', '-c', `cd ${this.directory} && exec ${commandLine}`],
      environment,
    );
  }

  chaos(commandLine: string, environment = {}): Promise<HostCommandResult> {
    return this.startChaos(commandLine, environment).ended;
  }

  path(path: string): string {
    return this.#host.path(path.startsWith('/') ? path : `${this.directory}/${path}`);
  }

  read(path: string): string {
    return readFileSync(this.path(path), 'utf8');
  }

  readJson(path: string) {
    return JSON.parse(this.read(path));
  }

  list(path: string): string[] {
    return existsSync(this.path(path)) ? readdirSync(this.path(path)).sort() : [];
  }

  /** Writes a file that belongs to the client user. */
  write(path: string, text: string, mode = 0o644) {
    writeFileSync(this.path(path), text, { mode });
    chownSync(this.path(path), this.#users.laptop.id, this.#users.laptop.id);
  }

  listUserProcesses(user: string): { pid: number; line: string }[] {
    return listProcesses()
      .filter(({ pid }) => statSync(`/proc/${pid}`, { throwIfNoEntry: false })?.uid === this.#users[user].id)
      .map(({ pid }) => ({ pid, line: readArgv(pid).join(' ') }))
      .filter(({ line }) => line !== '');
  }

  /**
   * Lists leftover processes and files on both sides. It ignores sshd, which stays until TCP gives up the connection.
   */
  listLeftovers(user = 'lab'): string[] {
    return [
      ...[user, 'laptop']
        .flatMap((name) => this.listUserProcesses(name))
        .map(({ line }) => line)
        .filter((line) => !line.startsWith('sshd')),
      ...[user, 'laptop'].flatMap((name) => this.list(`/srv/${name}/.local/state/chaos/remote`)),
      ...this.list(`/tmp/chaos-labs-${this.#users[user].id}`),
    ];
  }

  async waitUntilClean(user = 'lab') {
    await retryUntilPassing(() => assert.deepEqual(this.listLeftovers(user), []));
  }

  /** Silently drops every packet. */
  dropAllPackets() {
    return this.sh('root', `nft 'table inet cut { chain in { type filter hook input priority 0; policy drop; }; }'`);
  }

  /** Restores the initial state, with a new working directory that has the files of `chaos init`. */
  async reset() {
    this.#endProcesses();
    this.directory = '/srv/laptop';
    await this.sh(
      'root',
      'nft flush ruleset; rm -rf /srv/laptop/work /srv/lab/reports /srv/*/.local /srv/new/.cache /tmp/chaos-*',
    );
    await this.sh(
      'laptop',
      `mkdir work; cp /mnt/labs/two-nodes/two-nodes.clab.yml work; sed 's,../labs/two-nodes/,,' /mnt/scenarios/two-nodes.yml >work/two-nodes.yml`,
    );
    this.directory = '/srv/laptop/work';
  }

  #endProcesses() {
    for (const { pid } of ['laptop', 'lab', 'new'].flatMap((user) => this.listUserProcesses(user))) {
      try {
        process.kill(pid, 'SIGKILL');
      } catch {
        // The process has already exited.
      }
    }
  }

  async remove() {
    this.#endProcesses();
    for (const { child } of Object.values(this.#daemons)) child.kill('SIGKILL');
    await this.#host.remove();
  }
}

export function findTestbedProblem(): string | undefined {
  const isAvailable = process.getuid?.() === 0 && existsSync('/usr/sbin/sshd') && listBuiltKernels().length > 0;
  return isAvailable ? undefined : 'a lab host needs root, sshd and the embedded kernel: ./setup --tests';
}

/** Sets up one testbed for a suite, and resets it before each test. Skips the suite if no testbed is available. */
export function withSshTestbed(onReady: (testbed: SshTestbed) => void) {
  let testbed: SshTestbed;
  before(async function () {
    if (findTestbedProblem() !== undefined) {
      console.log(findTestbedProblem());
      this.skip();
    }
    onReady((testbed = await SshTestbed.start()));
  });
  beforeEach(() => testbed.reset());
  after(() => testbed?.remove());
}

export function assertPassed(result: HostCommandResult): HostCommandResult {
  assert.equal(result.code, 0, result.out + result.err);
  return result;
}

export function assertFailed({ code, out, err }: HostCommandResult, expected: number, ...patterns: RegExp[]) {
  assert.equal(code, expected, out + err);
  for (const pattern of patterns) assert.match(err, pattern);
}

/** Retries an assertion until it passes. The limit only catches hangs. */
export async function retryUntilPassing(assertion: () => unknown) {
  for (let remaining = 1200; ; remaining--) {
    try {
      return await assertion();
    } catch (error) {
      if (remaining === 0) throw error;
      await sleep(50);
    }
  }
}
