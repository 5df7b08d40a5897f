import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { dieWithUs } from '../../host/die-with-us.ts';
import { commandText } from '../../report/figures.ts';
import { connectTimeoutSeconds, type Hop } from './hops.ts';
import type { RemoteCommand } from './remote-command.ts';

/** Whatever the configuration says, which is made for logins. */
const OPTIONS = [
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
const DEAF_TO_KEYS = ['sh', '-c', 'trap "" INT QUIT TSTP; exec "$@"', 'sh'];

/** Start a command by the system's `ssh`. That it got no connection shows by its end. */
export function startByOpenSsh(hops: readonly Hop[], command: string): RemoteCommand {
  // by SIGTERM it sets the terminal back, should it be asking
  const [program, ...argv] = dieWithUs([...DEAF_TO_KEYS, ...sshTo(hops, ['-T']), command], 'TERM');
  // a client of a master listens to Ctrl-C in any case, and needs no terminal
  const detached = hasMaster(hops);
  const child = spawn(program, argv, { detached });
  const ended = once(child, 'close');
  return {
    input: child.stdout,
    output: child.stdin,
    errors: child.stderr,
    ended,
    mayAsk: !detached && hasSomebodyToAsk(),
  };
}

/** Not ProxyJump, which would not give our options to jump hosts. */
function sshTo(hops: readonly Hop[], flags: readonly string[]): readonly string[] {
  const hop = hops.at(-1)!;
  // behind another host the time would run while its password is typed
  const isDirect = hops.length === 1 && hop.values('proxycommand').length === 0;
  const options = [
    ...OPTIONS,
    ...(isDirect ? [`ConnectTimeout=${connectTimeoutSeconds(hop)}`] : []),
  ];
  if (hops.length > 1) {
    const jump = sshTo(hops.slice(0, -1), ['-W', `[${hop.host}]:${hop.port}`]);
    options.push(`ProxyCommand=${commandText(jump).replaceAll('%', '%%')}`);
  }
  return ['ssh', ...flags, ...options.flatMap((option) => ['-o', option]), ...hop.argv];
}

function hasMaster(hops: readonly Hop[]): boolean {
  const [, ...argv] = sshTo(hops, ['-O', 'check']);
  return spawnSync('ssh', argv).status === 0;
}

function hasSomebodyToAsk(): boolean {
  try {
    closeSync(openSync('/dev/tty', 'r'));
    return true;
  } catch {
    return process.env['SSH_ASKPASS'] !== undefined;
  }
}
