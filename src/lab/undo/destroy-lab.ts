import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type Dockerode from 'dockerode';
import { inNetnsOf } from './network.ts';
import { withSystemPath } from '../../base/linux/paths/system-path.ts';
import { createDockerClient, nullIfGone, removeLabeledContainers } from './docker.ts';
import type { UndoActionOf } from './undo-action.ts';
import type { UndoContext } from './undo-context.ts';

/** The label that holds a node's directory, which is inside the lab directory. */
export const NODE_DIRECTORY_LABEL = 'clab-node-lab-dir';

/** The file in the lab directory which shows that containerlab exited by itself. */
export const DEPLOY_ENDED_FILE = 'deploy-ended';
/** If containerlab was killed, Docker may still create the network or the containers that it had requested. */
const PENDING_REQUEST_MS = 3000;

interface HostInterface {
  readonly ifname: string;
  readonly address?: string;
  readonly altnames?: readonly string[];
  /** Set if the peer of a veth is in another network namespace. */
  readonly link_netnsid?: number;
}

/** Runs `body` synchronously in the host's network namespace. The engine has its own, but its parent does not. */
export function inParentNetns<T>(body: () => T): T {
  return inNetnsOf(process.ppid, body);
}

export function runIp(...args: readonly string[]): string {
  return execFileSync('ip', args, { encoding: 'utf8', env: withSystemPath(), stdio: 'pipe' });
}

export function listInterfaces(): readonly HostInterface[] {
  return JSON.parse(runIp('-json', 'link', 'show')) as readonly HostInterface[];
}

/**
 * `containerlab destroy` is not used, because it needs the unchanged lab file and does nothing without a container. It
 * would also remove another lab with the same name, and `--cleanup` can remove the directory of a different lab.
 */
export async function destroyLab(action: UndoActionOf<'destroy-lab'>, { engine }: UndoContext): Promise<string> {
  const onHost = (body: () => void): void => (engine === null ? body() : inParentNetns(body));
  const docker = await createDockerClient(action.docker);
  await removeLabeledContainers(
    docker,
    NODE_DIRECTORY_LABEL,
    ({ Labels }) => Labels[NODE_DIRECTORY_LABEL]?.startsWith(`${action.directory}/`) === true,
    existsSync(join(action.directory, DEPLOY_ENDED_FILE)) ? 0 : PENDING_REQUEST_MS,
  );
  for (const name of [action.network ?? [], action.otherNetworks ?? []].flat()) {
    const network = await findUnusedNetwork(docker, name);
    if (network === undefined) continue;
    // The rules go first, because the name of the bridge is unknown once the network is gone.
    onHost(() =>
      removeForwardingRules(network.Options?.['com.docker.network.bridge.name'] ?? `br-${network.Id.slice(0, 12)}`),
    );
    await nullIfGone(docker.getNetwork(network.Id).remove());
  }
  // Before a late cleanup, the user may have deployed the same lab, which uses the same interface names.
  const successors = await docker.listContainers({ all: true, filters: { label: [`containerlab=${action.lab}`] } });
  onHost(() => {
    if (successors.length === 0) removeInterfaces(action);
    for (const [path, value] of Object.entries(action.sysctls)) writeFileSync(path, value);
  });
  return `lab ${action.lab} destroyed`;
}

/** A network stays if another lab has joined it in the meantime. */
async function findUnusedNetwork(docker: Dockerode, name: string): Promise<Dockerode.NetworkInspectInfo | undefined> {
  const network = await nullIfGone(docker.getNetwork(name).inspect());
  if (network?.Labels?.['containerlab'] === undefined) return undefined;
  const users = await docker.listContainers({ all: true, filters: { network: [name] } });
  return users.length === 0 ? network : undefined;
}

/**
 * A veth that reaches a container disappears with it. The others are the run's bridges, the tunnels of `vxlan-stitch`
 * links, and interfaces that containerlab had not yet moved into a node (links/link.go).
 */
function removeInterfaces({ bridges, interfaces, nodes }: UndoActionOf<'destroy-lab'>): void {
  const isLeftover = ({ ifname, address, altnames = [], link_netnsid: peer }: HostInterface): boolean =>
    bridges.some(({ name, mac }) => name === ifname && mac === address) ||
    (/^clab-[\da-f]{8}$/u.test(ifname) && peer === undefined) ||
    [ifname, ...altnames].some((name) => nodes.some((node) => name.startsWith(`vx-${node}_`)));
  const listLeftovers = (): readonly HostInterface[] =>
    listInterfaces().filter((each) => !interfaces.includes(each.ifname) && isLeftover(each));
  // Deleting one end of a veth pair also deletes the other, so the list is read again each time.
  for (let [next] = listLeftovers(); next !== undefined; [next] = listLeftovers()) {
    removeForwardingRules(next.ifname);
    runIp('link', 'delete', 'dev', next.ifname);
  }
}

/** Removes the rules with which containerlab lets a bridge forward (runtime/docker/firewall). */
function removeForwardingRules(bridge: string): void {
  const options = { encoding: 'utf8', env: withSystemPath(), stdio: 'pipe' } as const;
  for (const program of ['iptables', 'ip6tables']) {
    // Without the program, Docker has not created the chains either.
    const { status, stdout } = spawnSync(program, ['--wait', '--list-rules'], options);
    for (const rule of status === 0 ? stdout.split('\n') : []) {
      const words = (rule.match(/"[^"]*"|\S+/gu) ?? []).map((word) => word.replaceAll('"', ''));
      if (!words.includes('set by containerlab') || !words.includes(bridge)) continue;
      execFileSync(program, ['--wait', '--delete', ...words.slice(1)], options);
    }
  }
}
