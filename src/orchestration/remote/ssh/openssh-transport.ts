import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { dieWithParent } from '../../../base/linux/process/die-with-parent.ts';
import { connectTimeoutSeconds, type SshHop } from './hops.ts';
import type { SshCommand } from './ssh-command.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';
import { succeeds } from '../../../base/errors/catch-error.ts';

/** These override the user's configuration, which is written for interactive logins. */
const FORCED_OPTIONS = [
  'StrictHostKeyChecking=yes',
  'NoHostAuthenticationForLocalhost=no',
  'LogLevel=INFO',
  'RemoteCommand=none',
  'ClearAllForwardings=yes',
  'ForwardAgent=no',
  'ForwardX11=no',
  // A new control master would move to the background. The remaining `ssh` process would be its client, which Ctrl-C
  // terminates.
  'ControlMaster=no',
];

/**
 * A command prefix that makes `ssh` ignore terminal signals such as Ctrl-C. `ssh` must stay on this terminal to prompt
 * for passwords, so it receives these signals. It keeps ignoring a signal that was ignored when it started.
 */
const IGNORE_TERMINAL_SIGNALS = ['sh', '-c', 'trap "" INT QUIT TSTP; exec "$@"', 'sh'];

/** Starts a command with the system's `ssh`. If the connection fails, the command simply ends. */
export function startWithOpenSsh(hops: readonly SshHop[], command: string): SshCommand {
  // On SIGTERM, ssh restores the terminal if it is showing a prompt.
  const [program, ...argv] = dieWithParent(
    [...IGNORE_TERMINAL_SIGNALS, ...buildSshCommand(hops, ['-T']), command],
    'TERM',
  );
  // With an existing control master, `ssh` exits on Ctrl-C even if the signal is ignored. It needs no password then, so
  // detach it from the terminal.
  const detached = hasControlMaster(hops);
  const child = spawn(program, argv, { detached });
  const ended = once(child, 'close');
  return {
    input: child.stdout,
    output: child.stdin,
    stderr: child.stderr,
    ended,
    mayPrompt: !detached && canPromptUser(),
  };
}

/**
 * Returns the `ssh` command line. Jump hosts use ProxyCommand, because ProxyJump would not pass these options to them.
 */
function buildSshCommand(hops: readonly SshHop[], flags: readonly string[]): readonly string[] {
  const hop = hops.at(-1)!;
  // Set a connect timeout only for a direct connection. Otherwise, it could expire while the user types the password of
  // a jump host.
  const isDirect = hops.length === 1 && hop.getConfigValues('proxycommand').length === 0;
  const options = [...FORCED_OPTIONS, ...(isDirect ? [`ConnectTimeout=${connectTimeoutSeconds(hop)}`] : [])];
  if (hops.length > 1) {
    const jump = buildSshCommand(hops.slice(0, -1), ['-W', `[${hop.host}]:${hop.port}`]);
    options.push(`ProxyCommand=${formatShellCommand(jump).replaceAll('%', '%%')}`);
  }
  return ['ssh', ...flags, ...options.flatMap((option) => ['-o', option]), ...hop.argv];
}

function hasControlMaster(hops: readonly SshHop[]): boolean {
  const [, ...argv] = buildSshCommand(hops, ['-O', 'check']);
  return spawnSync('ssh', argv).status === 0;
}

function canPromptUser(): boolean {
  return succeeds(Error, () => closeSync(openSync('/dev/tty', 'r'))) || process.env['SSH_ASKPASS'] !== undefined;
}
