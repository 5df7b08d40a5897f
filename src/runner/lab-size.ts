import { DEFAULT_LAB_SIZE, type LabSize } from '../kernel/limits.ts';
import type { TopologyNode } from '../lab/topology.ts';
import type { Plan } from '../plan/plan.ts';
import { getNodeImageDefinition } from '../service/added-daemons.ts';
import type { NodeFootprint } from '../service/service.ts';

const MEGABYTE = 2 ** 20;

/**
 * Guests have memory in steps of this: its size is on the kernel's command line, which is mixed into the guest's random
 * numbers, so that labs of every usual size are to have the same.
 */
const GUEST_STEP_MB = 2048;

/** Of the engine, its threads, the kernel that it runs on, and the programs that look at the machine. */
const ENGINE_USAGE: NodeFootprint = { memoryMb: 200, processes: 24 };
const ENGINE_FILES = 64;

/** A network namespace alone. */
const BARE_NODE: NodeFootprint = { memoryMb: 0.5, processes: 0 };
const BARE_FILES = 1;
/** Its namespaces and its root directory. */
const NODE_FILES = 6;
const SMALL_DAEMON: NodeFootprint = { memoryMb: 8, processes: 3 };

/** What a run takes of whatever machine it is on: a function of its plan alone, so that the guest is the same everywhere. */
export function estimateLabSize({ topology, needs }: Pick<Plan, 'topology' | 'needs'>): LabSize {
  const nodes = topology.nodes.map(estimateNodeUsage);
  const sum = (select: (node: NodeFootprint) => number): number =>
    nodes.reduce((total, node) => total + select(node), 0);
  const requestedMb = Math.ceil((needs.memoryBytes ?? 0) / MEGABYTE);
  const memoryMb =
    ENGINE_USAGE.memoryMb + Math.max(requestedMb, Math.ceil(sum((node) => node.memoryMb)));
  return {
    memoryMb,
    guestMemoryMb: GUEST_STEP_MB * Math.ceil(memoryMb / GUEST_STEP_MB),
    processes: ENGINE_USAGE.processes + sum((node) => node.processes),
    openFiles: ENGINE_FILES + sum((node) => (node === BARE_NODE ? BARE_FILES : NODE_FILES)),
  };
}

/** What is enough for each of them; without any, for a usual one. */
export function maxLabSize(sizes: readonly LabSize[]): LabSize {
  const [first = DEFAULT_LAB_SIZE, ...others] = sizes;
  return others.reduce(
    (a, b) => ({
      memoryMb: Math.max(a.memoryMb, b.memoryMb),
      guestMemoryMb: Math.max(a.guestMemoryMb, b.guestMemoryMb),
      processes: Math.max(a.processes, b.processes),
      openFiles: Math.max(a.openFiles, b.openFiles),
    }),
    first,
  );
}

function estimateNodeUsage(node: TopologyNode): NodeFootprint {
  const image = getNodeImageDefinition(node);
  if (image?.level === 'net' && node.settings?.command === undefined) return BARE_NODE;
  return image?.takes ?? SMALL_DAEMON;
}
