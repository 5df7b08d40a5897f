import { appendTo } from '../../../base/collections/maps.ts';
import type { AttachedLab, Topology } from '../../../model/topology/topology.ts';

/** The limitations that apply to every existing lab. */
const GENERAL_LIMITATIONS: readonly string[] = [
  "link faults are applied where packets leave a node, so tools in the node see the nftables table 'chaos' and, while a fault needs it, an extra qdisc on the interface",
  'packets that wait in this qdisc slow down their sender; with TCP offload enabled, up to 64 kB sent at once count as one packet',
  'nodes are changed one by one, so a fault on several links is not atomic; delay, jitter and rate are read back from the qdisc, not measured from packets',
];

const UNSUPPORTED_FAULTS = {
  all: 'faults',
  queue: 'delay, jitter and rate',
  carrier: 'carrier-loss and a node-stop of the peer',
} as const;

/** Returns the notices to show before faults are injected into an existing lab. A lab that chaos starts has none. */
export function describeAttachedLab({ attached }: Pick<Topology, 'attached'>): readonly string[] {
  if (attached === undefined) return [];
  return [
    attached.deploy === undefined
      ? `lab ${attached.lab} is already running: chaos does not deploy or destroy it, and removes all faults afterwards`
      : describeDeployment(attached),
    ...GENERAL_LIMITATIONS,
    ...describeLabLimitations(attached),
  ];
}

export function describeDeployment({ lab }: AttachedLab): string {
  return `lab ${lab} has vendor nodes: a run deploys the unchanged file with containerlab and destroys it afterwards, which needs root, Docker and the real images`;
}

/** Describes the limitations of this lab. Endpoints with the same reason share a line. */
function describeLabLimitations({ limits }: AttachedLab): readonly string[] {
  const endpointsByMessage = new Map<string, string[]>();
  for (const { end, bars, why: reason } of limits) {
    appendTo(endpointsByMessage, `${UNSUPPORTED_FAULTS[bars]} are not supported: ${reason}`, end);
  }
  return [...endpointsByMessage].map(([message, names]) => `${names.join(', ')}: ${message}`);
}
