import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execLogPath } from '../exec-lines.ts';
import type { LabContext, NodeExecOptions, StartedLab, StartedNode } from '../lab.ts';
import type { NetnsNode } from '../netns/netns-node.ts';
import { skipInstalledPackages } from '../package-installs.ts';
import { execTraced } from '../traced-shell.ts';
import { getContainerPrefix, type LabSetup, type TopologyNode } from '../topology.ts';
import type { NodeCommand, NodeCommands } from './node-commands.ts';
import { UnsupportedCallError } from './parse-options.ts';
import type { StandInCall, StandInReply } from './stand-in-server.ts';

/** The lab as the stand-ins see it. */
export interface ScriptedLab {
  readonly lab: StartedLab;
  readonly setup: LabSetup;
  /** The node in which the scripts run. */
  readonly scriptNode: NetnsNode;
  readonly commands: NodeCommands;
  readonly context: LabContext;
  /** Whether a script has called `containerlab deploy`. */
  isDeployed: boolean;
}

/** @throws UnsupportedCallError */
export type StandIn = (
  words: readonly string[],
  call: StandInCall,
  lab: ScriptedLab,
) => Promise<StandInReply> | StandInReply;

export const SUCCESS = { code: 0 } as const;

/** How long chaos waits for a command that a script has started in the background. Most of them end at once. */
export const BACKGROUND_WAIT_MS = 500;

/** `docker inspect` reports PIDs from here on, for `nsenter`. They are above Linux's highest PID. */
export const FIRST_CONTAINER_PID = 5_000_000;

const MANAGEMENT_ROUTE_REMOVAL = /^ip (?:-4 )?r\w* del\w* default (?:via 172\.20\.20\.1|(?:via \S+ )?dev eth0)(?: |$)/u;

/** The lab is always running, but a script that deploys it may skip its configuration if it finds the containers. */
export function seemsDeployed({ setup, isDeployed, commands }: ScriptedLab): boolean {
  return setup.deploys !== true || isDeployed || commands.hasConfigured;
}

/** Creates containerlab's directory for the lab, for which scripts test. It stays empty. */
export function createLabDirectory({ lab, setup, scriptNode }: ScriptedLab): void {
  const path = join(dirname(setup.labFile), `clab-${lab.topology.name}`);
  scriptNode.runInNamespaces(() => mkdirSync(path, { recursive: true }));
}

/** Lists the nodes that containerlab runs as containers. */
export function listContainers({ lab }: ScriptedLab): readonly TopologyNode[] {
  return lab.topology.nodes.filter((node) => !isHostBridge(node));
}

/** Checks whether containerlab expects the node to be a bridge of the machine. */
export function isHostBridge({ kind }: TopologyNode): boolean {
  return kind === 'bridge' || kind === 'ovs-bridge';
}

/**
 * Returns the node with a container name, or undefined if the scenario has left it out.
 * @throws UnsupportedCallError if the lab has no such container
 */
export function findContainer(container: string, scripted: ScriptedLab): StartedNode | undefined {
  const { lab } = scripted;
  const prefix = getContainerPrefix(lab.topology);
  const names = listContainers(scripted).map(({ name }) => name);
  const name = [...names, ...(lab.topology.leftOut ?? [])].find((each) => prefix + each === container);
  if (name !== undefined) return names.includes(name) ? lab.node(name) : undefined;
  const example = prefix + (names[0] ?? 'NODE');
  throw new UnsupportedCallError(
    `the lab has no container '${container}'; its containers have names such as ${example}`,
  );
}

/** Returns a command that runs as it does with `docker exec`. */
export function createExecCommand(
  node: StartedNode,
  words: readonly string[],
  { directory, ...options }: NodeExecOptions & { readonly directory?: string | undefined },
  { context }: ScriptedLab,
): NodeCommand {
  const argv = skipInstalledPackages(words, node);
  const user = node.topology.settings?.user ?? node.topology.foreign?.user;
  const prefix = directory === undefined ? [] : ['sh', '-c', 'cd "$0" && exec "$@"', directory];
  const getBackgroundLog = (): string => execLogPath(context.runDirectory, node.name);
  const run: NodeCommand['run'] = () =>
    execTraced(node, argv, { ...(user !== undefined && { user }), ...options, getBackgroundLog }, prefix);
  return { node, argv, run };
}

export async function runInNode(command: NodeCommand, { commands }: ScriptedLab): Promise<StandInReply> {
  const { code, stdout, stderr } = await commands.run(command);
  // chaos replaces the management network's default route with one that has no gateway and carries no traffic.
  if (stderr.includes('No such process') && MANAGEMENT_ROUTE_REMOVAL.test(command.argv.join(' '))) return SUCCESS;
  // Docker reports a killed command with the code of a shell.
  return { code: code ?? 137, stdout, stderr };
}
