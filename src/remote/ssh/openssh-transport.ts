import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { dieWithParent } from '../../linux/process/die-with-parent.ts';
import { formatShellCommand } from '../../report/format-values.ts';
import { connectTimeoutSeconds, type SshHop } from './hops.ts';
import type { SshCommand } from './ssh-command.ts';

/** Whatever the configuration says, which is made for logins. */
const FORCED_OPTIONS = [
  'StrictHostKeyChecking=yes',
  'NoHostAuthenticationForLocalhost=no',
  'LogLevel=INFO',
  'RemoteCommand=none',
  'ClearAllForwardings=yes',
  'ForwardAgent=no',
  'ForwardX11=no',
  // it would go to the background, and leave a client that Ctrl-C ends
  'ControlMaster=no',
];

/** It asks for passwords at our terminal, and so gets its keys; ssh leaves alone the signals that it finds ignored. */
const IGNORE_TERMINAL_SIGNALS = ['sh', '-c', 'trap "" INT QUIT TSTP; exec "$@"', 'sh'];

/** Start a command by the system's `ssh`. That it got no connection shows by its end. */
export function startWithOpenSsh(hops: readonly SshHop[], command: string): SshCommand {
  // by SIGTERM it sets the terminal back, should it be asking
  const [program, ...argv] = dieWithParent(
    [...IGNORE_TERMINAL_SIGNALS, ...buildSshCommand(hops, ['-T']), command],
    'TERM',
  );
  // a client of a master listens to Ctrl-C in any case, and needs no terminal
  const detached = hasControlMaster(hops);
  const child = spawn(program, argv, { detached });
  const ended = once(child, 'close');
  return {
    input: child.stdout,
    output: child.stdin,
    errors: child.stderr,
    ended,
    mayPrompt: !detached && canPromptUser(),
  };
}

/** Not ProxyJump, which would not give our options to jump hosts. */
function buildSshCommand(hops: readonly SshHop[], flags: readonly string[]): readonly string[] {
  const hop = hops.at(-1)!;
  // behind another host the time would run while its password is typed
  const isDirect = hops.length === 1 && hop.values('proxycommand').length === 0;
  const options = [
    ...FORCED_OPTIONS,
    ...(isDirect ? [`ConnectTimeout=${connectTimeoutSeconds(hop)}`] : []),
  ];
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
  try {
    closeSync(openSync('/dev/tty', 'r'));
    return true;
  } catch {
    return process.env['SSH_ASKPASS'] !== undefined;
  }
}
