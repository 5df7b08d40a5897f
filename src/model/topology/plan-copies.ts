import { basename, dirname, relative } from 'node:path';
import { listNodesWithSetup, type Topology, type TopologyNode } from './topology.ts';

export interface PlannedCopies {
  /** The same lab, with bind sources relative to the run directory. */
  readonly topology: Topology;
  /** One entry per source file or directory. `from` is absolute, and `to` is relative to the run directory. */
  readonly copies: readonly { readonly from: string; readonly to: string }[];
}

/**
 * Plans how to copy the sources of a lab's bind mounts into the run directory (`lab/<n>/<basename>`), so that a run
 * contains all its inputs. The caller does the copying.
 */
export function planCopies(topology: Topology): PlannedCopies {
  const destinations = new Map<string, string>();
  for (const { source } of listNodesWithSetup(topology).flatMap((node) => node.binds)) {
    if (!destinations.has(source)) destinations.set(source, `lab/${destinations.size}/${basename(source)}`);
  }
  return {
    topology: mapBindSources(topology, (source) => destinations.get(source) ?? source),
    copies: [...destinations].map(([from, to]) => ({ from, to })),
  };
}

export function mapBindSources(topology: Topology, mapSource: (source: string) => string): Topology {
  const mapNode = (node: TopologyNode): TopologyNode => ({
    ...node,
    binds: node.binds.map((bind) => ({ ...bind, source: mapSource(bind.source) })),
  });
  const { nodes, setup } = topology;
  return { ...topology, nodes: nodes.map(mapNode), ...(setup && { setup: { ...setup, node: mapNode(setup.node) } }) };
}

/** Maps each copy to the path of its source from the lab file, if the source is in that directory. */
export function listBoundPaths({ topology, copies }: PlannedCopies): Readonly<Record<string, string>> {
  const paths = copies.map(({ from, to }) => [to, relative(dirname(topology.file), from)] as const);
  return Object.fromEntries(paths.filter(([, path]) => !path.startsWith('..')));
}
