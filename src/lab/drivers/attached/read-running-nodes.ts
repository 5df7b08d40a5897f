import type Docker from 'dockerode';
import { unique } from '../../../base/collections/lists.ts';
import { omitUndefined } from '../../../base/collections/omit-undefined.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { processesSharingNetns } from '../../../base/linux/process/processes.ts';
import { KINDS_WITHOUT_CONTAINER } from '../../../input/clab/nodes/node-kinds.ts';
import {
  endpointName,
  getDeviceName,
  listEndpoints,
  type AttachedLab,
  type EndpointFaultRestriction,
  type Topology,
  type TopologyNode,
} from '../../../model/topology/topology.ts';
import { findVmPort } from '../../undo/qemu-monitor.ts';
import { RECONFIGURE_WARNING, type LabContainer } from './find-lab-containers.ts';
import { findStopProblem } from './find-stop-problem.ts';
import { inspectLinks, type NodePids } from './inspect-links.ts';

/** A lab that containerlab has deployed, with the Docker connection to reach it. */
export interface RunningLab {
  /** The lab's name in containerlab. */
  readonly lab: string;
  readonly containers: readonly LabContainer[];
  readonly docker: Docker;
  readonly socket: string;
}

/**
 * Adds the state of the running lab to a topology: its containers, their programs and its links. It changes nothing in
 * the lab.
 * @throws ChaosError 'cannot-run-here' if the running lab does not match the file
 */
export async function readRunningNodes(topology: Topology, running: RunningLab): Promise<Topology> {
  const { lab, containers, docker, socket } = running;
  const byNode = new Map(containers.map((container) => [container.node, container]));
  const missing = topology.nodes.filter(
    ({ name, kind }) => !byNode.has(name) && !KINDS_WITHOUT_CONTAINER.includes(kind),
  );
  if (missing.length > 0) {
    const names = missing.map(({ name }) => name).join(', ');
    throw new ChaosError(
      'cannot-run-here',
      `${topology.file} has nodes that are not running in lab '${lab}': ${names}`,
      {
        hint: `if the file changed after the lab was deployed, run: containerlab deploy --reconfigure -t ${topology.file} ${RECONFIGURE_WARNING}`,
      },
    );
  }
  const pids = new Map<string, number>();
  const settings = new Map<string, Docker.HostConfig>();
  for (const { id, node } of containers) {
    if (!topology.nodes.some(({ name }) => name === node)) continue;
    const { State, HostConfig } = await docker.getContainer(id).inspect();
    pids.set(node, State.Pid);
    settings.set(node, HostConfig);
  }
  const { limits, datapaths } = inspectLinks(topology, pids);
  const nodes = [...pids].map(([name, pid]) => ({
    ...omitUndefined({
      devices: datapaths.get(name)?.devices,
      taps: datapaths.get(name)?.taps,
      macs: datapaths.get(name)?.macs,
      stopProblem: findStopProblem(name, pid, settings, containers),
    }),
    name,
    container: byNode.get(name)?.id ?? '',
    programs: unique(processesSharingNetns(pid).map(({ command }) => command)).sort(),
    ...(settings.get(name)?.NetworkMode === 'host' && { hasHostNetwork: true as const }),
  }));
  const attached: AttachedLab = { ...topology.attached, lab, socket, nodes, limits };
  const inspected: Topology = {
    ...topology,
    // Nothing needs to be mounted, because the containers already have their bind mounts.
    nodes: topology.nodes.map((node) => {
      const programs = nodes.find(({ name }) => name === node.name)?.programs ?? [];
      const runsQemu = node.vendor !== undefined && programs.some((name) => name.startsWith('qemu-'));
      const isVm = runsQemu || datapaths.get(node.name)?.hasVm === true;
      // The plan of a deployed lab has already declared its signals for the image that the file shows.
      const mappedImage = attached.deploy === undefined ? detectImage(node, programs) : node.mappedImage;
      return { ...node, binds: [], mappedImage, ...(isVm && { vendor: 'vm' as const }) };
    }),
    attached,
  };
  return { ...inspected, attached: { ...attached, limits: [...limits, ...findVmRestrictions(inspected, pids)] } };
}

/** Only QEMU's monitor can remove the carrier of a guest. */
function findVmRestrictions(topology: Topology, pids: NodePids): readonly EndpointFaultRestriction[] {
  return listEndpoints(topology).flatMap((end): readonly EndpointFaultRestriction[] => {
    const pid = pids.get(end.node);
    if (pid === undefined || topology.nodes.find(({ name }) => name === end.node)?.vendor !== 'vm') return [];
    const tap = topology.attached?.nodes.find(({ name }) => name === end.node)?.taps?.[getDeviceName(topology, end)];
    if (tap !== undefined && findVmPort(pid, tap) !== undefined) return [];
    const why = `the VM in ${end.node} would keep its carrier, because chaos found no QEMU monitor on a TCP port for it`;
    return [{ end: endpointName(end), bars: 'carrier', why }];
  });
}

/**
 * Returns the name of the built-in image that matches a node. The running programs are a more reliable indicator than
 * the Docker image name.
 */
function detectImage(node: TopologyNode, programs: readonly string[]): string {
  if (programs.includes('zebra')) return 'frr';
  return programs.includes('keepalived') ? 'keepalived' : node.mappedImage;
}
