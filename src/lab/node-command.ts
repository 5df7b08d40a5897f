import { lstatSync } from 'node:fs';
import type { WarningPatterns } from '../service/log-warnings.ts';
import { missingCommandNotice } from '../service/replacement.ts';
import type { ImageStartPlan } from '../service/service.ts';
import type { TopologyNode } from './topology.ts';
import type { LabContext, StartedNode } from './lab.ts';

/** The service that a node's `cmd` is. */
export const COMMAND_SERVICE = 'cmd';

/** Where programs are looked for (commands.ts). */
const PATH = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];
/** Of a shell whose script goes on without a program: what the rest of it does is not what it was written for. */
const shellWarnings: WarningPatterns = {
  stamp: /^(?=\S+: (?:line )?\d+: )/,
  messages: [
    [/: (?:not found|command not found|No such file or directory|Permission denied)$/, 'other-lab'],
  ],
};
const SHELLS = new Set(['sh', 'bash', 'ash', 'zsh']);

/**
 * A node whose lab file says `cmd` or `entrypoint` runs that, and not what the image starts. A program of the image that
 * ours stands in for may not be here: then it is what starts the daemons there, and ours are started as ever.
 */
export function applyNodeCommand(
  node: Pick<StartedNode, 'name' | 'topology' | 'initPid'>,
  start: ImageStartPlan,
  context: Pick<LabContext, 'onEvent'>,
): ImageStartPlan {
  const { command, user } = node.topology.settings ?? {};
  const [program] = command ?? [];
  if (command === undefined || program === undefined) return start;
  const withoutServices = { ...start, services: [], configure: [] };
  if (isInteractiveShell(command)) return withoutServices;
  if (!hasProgram(node.initPid, program)) {
    context.onEvent({ type: 'notice', node: node.name, ...missingCommandNotice(node.topology) });
    return start;
  }
  const service = {
    name: COMMAND_SERVICE,
    argv: command,
    readyPath: null,
    complaints: shellWarnings,
  };
  return { ...withoutServices, services: [{ ...service, ...(user !== undefined && { user }) }] };
}

/** A shell waits for somebody who types, which keeps a container alive and does nothing else. */
function isInteractiveShell([program = '', ...rest]: readonly string[]): boolean {
  return rest.length === 0 && SHELLS.has(program.replace(/^.*\//, ''));
}

/** Has a node a service that is its `cmd`, or the program that its image of other people starts? */
export function runsCommand({ settings, foreign }: TopologyNode): boolean {
  const { command = [] } = settings ?? {};
  return foreign !== undefined || (command.length > 0 && !isInteractiveShell(command));
}

/** Is a program in the root directory of a node? */
export function hasProgram(initPid: number | null, program: string): boolean {
  const paths = program.includes('/')
    ? [program]
    : PATH.map((directory) => `${directory}/${program}`);
  // not followed: what a link leads to is to be looked for in the node
  return paths.some((path) => {
    const hostPath = `/proc/${String(initPid)}/root${path}`;
    return lstatSync(hostPath, { throwIfNoEntry: false }) !== undefined;
  });
}
