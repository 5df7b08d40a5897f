import { basename } from 'node:path';
import type { Topology } from '../topology.ts';

export interface PlannedCopies {
  /** the same lab with bind sources relative to the run directory */
  readonly topology: Topology;
  /** `from`: absolute path of a file or directory; `to`: relative to the run directory. Each source once */
  readonly copies: readonly { readonly from: string; readonly to: string }[];
}

/**
 * Plan how the files that a lab binds come into a run directory (`lab/<n>/<basename>`), so that a run holds all that it
 * was made from. Pure: the caller copies.
 */
export function planCopies(topology: Topology): PlannedCopies {
  const destinations = new Map<string, string>();
  for (const { source } of topology.nodes.flatMap((node) => node.binds)) {
    if (!destinations.has(source))
      destinations.set(source, `lab/${String(destinations.size)}/${basename(source)}`);
  }
  return {
    topology: mapBindSources(topology, (source) => destinations.get(source) ?? source),
    copies: [...destinations].map(([from, to]) => ({ from, to })),
  };
}

/** The same lab with what it binds in other places. */
export function mapBindSources(
  topology: Topology,
  mapSource: (source: string) => string,
): Topology {
  const nodes = topology.nodes.map((node) => ({
    ...node,
    binds: node.binds.map((bind) => ({ ...bind, source: mapSource(bind.source) })),
  }));
  return { ...topology, nodes };
}
