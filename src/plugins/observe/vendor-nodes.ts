import {
  endpointName,
  type Topology,
  type TopologyEndpoint,
  type TopologyNode,
} from '../../model/topology/topology.ts';
import type { ParamRejection } from '../../input/scenario/rejection.ts';
import type { SignalSpec, WatchKind } from './observer.ts';
import { getNodeEndpoints, listNodeNames } from './topology-queries.ts';

/** Rules for observers and probes in labs with vendor nodes. chaos sees the frames of such a node, but not its state. */

export function isVendor({ vendor }: TopologyNode): boolean {
  return vendor !== undefined;
}

/** Returns the vendor nodes among these names. */
function selectVendors(names: readonly string[], topology: Topology): readonly string[] {
  if (topology.attached === undefined) return [];
  const vendors = new Set(listNodeNames(topology, isVendor));
  return names.filter((name) => vendors.has(name));
}

/** Returns the rejection of an observer or probe that would use the kernel of a vendor node. */
export function validateKernelNodes(
  kind: WatchKind<unknown>,
  params: unknown,
  topology: Topology,
  role: 'observer' | 'probe',
): ParamRejection | undefined {
  if (!topology.nodes.some(isVendor)) return undefined;
  const kernelNodes = kind.getKernelNodes?.(params, topology) ?? { '': listNodeNames(topology) };
  for (const [key, names] of Object.entries(kernelNodes)) {
    const [node] = selectVendors(names, topology);
    if (node === undefined) continue;
    const isWritten = (params as Record<string, unknown>)[key] !== undefined;
    const path = isWritten ? [key] : [];
    if (role === 'probe') {
      const message = `the ${kind.name} probe would use the kernel of the container '${node}', not the vendor's system in it`;
      return { message, hint: PROBE_HINTS[key] ?? `name a Linux node in '${key || 'from'}'`, path };
    }
    const message = `the ${kind.name} observer would read the kernel of the container '${node}', not the state of the vendor's system in it`;
    const choice = key === '' ? '' : `leave out vendor nodes with '${key}', or `;
    const example = `values: { nodes: ${node}, run: [CLI, show ...], signals: { up: { matches: PATTERN } } }`;
    return { message, hint: `${choice}poll the vendor's CLI instead: ${example}`, path };
  }
  return undefined;
}

const PROBE_HINTS: Readonly<Record<string, string>> = {
  from: "send from a Linux node, or poll the vendor's CLI with a values observer",
  to: "send to a Linux node, or give an IP address of the vendor node to an icmp, http or dns probe, or to a tcp probe with 'port'",
  size: "chaos cannot tell whether a vendor node received fragments; name a Linux node in 'to', or set 'fragment: anywhere'",
};

/** Marks signals as unobservable if there is a reason. */
export function markUnobservable(reason: string | undefined, specs: readonly SignalSpec[]): readonly SignalSpec[] {
  return reason === undefined ? specs : specs.map((spec) => ({ ...spec, unobservable: reason }));
}

/** Returns the reason why a signal that needs the state of these nodes is unobservable, if one is a vendor node. */
export function explainHiddenState(names: readonly string[], topology: Topology, advice: string): string | undefined {
  const [node] = selectVendors(names, topology);
  return (
    node && `chaos sees only the frames of the vendor node '${node}'; ${advice}, or poll its CLI with a values observer`
  );
}

/** Returns the reason why chaos misses frames of a vendor node among these, if it has a link on which chaos cannot capture. */
export function explainHiddenFrames(names: readonly string[], topology: Topology): string | undefined {
  return explainUncapturedEnds(
    selectVendors(names, topology).flatMap((name) => getNodeEndpoints(topology, name)),
    topology,
  );
}

export function explainUncapturedEnds(ends: readonly TopologyEndpoint[], { attached }: Topology): string | undefined {
  const limit = attached?.limits.find(
    ({ end, bars }) => bars === 'all' && ends.some((each) => endpointName(each) === end),
  );
  return limit && `chaos cannot capture the frames of ${limit.end}, because ${limit.why}`;
}
