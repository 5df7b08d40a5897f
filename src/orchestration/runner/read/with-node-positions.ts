import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { readTextFileIfExists } from '../../../base/linux/fs/text-file.ts';
import {
  annotationsPath,
  createUnusableLayout,
  readNodePositions,
} from '../../../input/clab/nodes/read-node-positions.ts';
import type { EditorLayout, Topology } from '../../../model/topology/topology.ts';

/** Adds the node positions that a topology editor saved next to the lab file, if there are any. */
export function withNodePositions(topology: Topology, labFile: string): Topology {
  const layout = tryReadLayout(labFile, topology);
  return layout === undefined ? topology : { ...topology, drawing: layout };
}

function tryReadLayout(labFile: string, { nodes }: Topology): EditorLayout | undefined {
  const file = annotationsPath(labFile);
  try {
    const text = readTextFileIfExists(file);
    const names = nodes.map(({ name }) => name);
    return text === undefined ? undefined : readNodePositions(text, file, names);
  } catch (error) {
    // The file is too large, binary or unreadable. The lab works without it.
    if (error instanceof ChaosError) return createUnusableLayout(file, error.message);
    throw error;
  }
}
