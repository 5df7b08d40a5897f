import { join } from 'node:path';
import { parseImageRelease } from '../../../model/service/image-reference.ts';
import { images } from '../../../model/service/registry.ts';
import { DEFAULT_RELEASE, type DebianRelease } from '../../../model/service/release.ts';
import type { DocumentValue, LabDocument } from '../../../input/clab/document.ts';
import { mergeSysctls } from '../network/set-sysctl.ts';
import type { Topology, TopologyEndpoint, TopologyLink, TopologyNode } from '../../../model/topology/topology.ts';
import { IDLE_COMMAND } from './containers/container-images.ts';
import { RUN_LABEL } from './docker/docker-location.ts';
import type { GuardedEntrypoint } from './guarded-command.ts';

/** With every driver, these directories are separate in-memory file systems that are empty at boot. */
const DEFAULT_TMPFS = { '/run': 'exec,mode=755', '/tmp': 'exec,mode=1777' };

export interface DeployOptions {
  /** The lab's name in containerlab, unique in this Docker daemon. */
  readonly name: string;
  /** The run's ID for container labels. Null if the run has a private Docker daemon. */
  readonly runId: string | null;
  /** Returns the host path to mount for the node's bind at `index`. It is a copy that belongs to this run. */
  getBindSource(node: string, index: number): string;
  /** The settings that replace the entrypoints of nodes, by node name. */
  readonly entrypoints?: ReadonlyMap<string, GuardedEntrypoint>;
}

/**
 * Returns the Docker image name for a node: its third-party image, or the tag of its built-in image (from
 * `chaos lab images build`).
 */
export function dockerImageName(node: TopologyNode): string {
  if (node.foreign !== undefined) return node.image;
  return builtInDockerTag(node.mappedImage, node.release ?? parseImageRelease(node.image));
}

/** Returns 'chaos/frr:latest' for the default release, and a tag such as 'chaos/frr:trixie' for others. */
export function builtInDockerTag(name: string, release: DebianRelease = DEFAULT_RELEASE): string {
  return `chaos/${name}:${release === DEFAULT_RELEASE ? 'latest' : release}`;
}

/** Returns the interface name for the host side of a veth pair. It has at most 15 characters (IFNAMSIZ). */
export function hostDeviceName(link: number, side: 'a' | 'b'): string {
  return `chaos${link}${side}`;
}

/**
 * Returns the topology for containerlab to deploy. Each link becomes two `host` links, and chaos later moves their host
 * sides to the link namespace, where it injects faults. Three features are left out:
 * - The management network, because it would bypass every fault.
 * - Automatic restarts, because a node would come back without its links.
 * - `exec` lines, because they must wait for the daemons, which chaos starts.
 */
export function createDeployDocument(topology: Topology, options: DeployOptions): LabDocument {
  const nodes = topology.nodes.map((node) => [node.name, createNodeDocument(node, options)] as const);
  return {
    name: options.name,
    // Otherwise containerlab would still create its management network and bridge.
    mgmt: { 'skip-when-unused': true },
    topology: {
      nodes: Object.fromEntries(nodes),
      links: topology.links.flatMap((link, index) => [
        createHostLink(link, link.a, hostDeviceName(index, 'a')),
        createHostLink(link, link.b, hostDeviceName(index, 'b')),
      ]),
    },
  };
}

function createNodeDocument(node: TopologyNode, options: DeployOptions): DocumentValue {
  const binds = node.binds.map(({ target, readOnly }, index) => {
    return `${options.getBindSource(node.name, index)}:${target}${readOnly ? ':ro' : ''}`;
  });
  const { binds: launcherBinds = [], ...entrypoint } = options.entrypoints?.get(node.name) ?? {};
  binds.push(...launcherBinds);
  const labels = { ...node.labels, ...(options.runId !== null && { [RUN_LABEL]: options.runId }) };
  const { hostname, tmpfs, shmBytes, container } = node.settings ?? {};
  return {
    kind: 'linux',
    image: dockerImageName(node),
    // Pull only if the lab file asks for it.
    'image-pull-policy': 'Never',
    'network-mode': 'none',
    'restart-policy': 'no',
    ...(node.foreign ?? { cmd: IDLE_COMMAND.join(' ') }),
    ...entrypoint,
    sysctls: getCreationSysctls(node),
    // A third-party image keeps its own /run and /tmp.
    tmpfs: { ...(node.foreign === undefined && DEFAULT_TMPFS), ...tmpfs },
    ...container,
    ...(hostname !== undefined && { hostname }),
    ...(shmBytes !== undefined && { 'shm-size': String(shmBytes) }),
    ...(binds.length > 0 && { binds }),
    ...(Object.keys(node.env).length > 0 && { env: node.env }),
    ...(Object.keys(labels).length > 0 && { labels }),
  };
}

/**
 * Returns the sysctls for Docker to set before interfaces exist, because interfaces inherit some of them. Docker
 * accepts only dotted names.
 */
function getCreationSysctls(node: TopologyNode): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(mergeSysctls(node, images[node.mappedImage])).filter(([key]) => !key.includes('/')),
  );
}

function createHostLink(link: TopologyLink, end: TopologyEndpoint, device: string): DocumentValue {
  return {
    type: 'host',
    endpoint: { node: end.node, interface: end.interface, mac: end.mac },
    'host-interface': device,
    mtu: link.mtu,
  };
}

/** Returns the path of the run's copy of a bound file. */
export function bindCopyPath(directory: string, node: string, index: number): string {
  return join(directory, 'binds', node, String(index));
}
