import { ChaosError } from '../../errors/chaos-error.ts';
import { readTextFileIfExists } from '../../linux/fs/text-file.ts';
import { annotationsPath, unusableDrawing, readDrawing } from '../../lab/clab/read-drawing.ts';
import type { LabDrawing, Topology } from '../../lab/topology.ts';

/** The lab with the places of its nodes, where an editor has written them beside its file. */
export function withDrawing(topology: Topology, labFile: string): Topology {
  const drawing = tryReadDrawing(labFile, topology);
  return drawing === undefined ? topology : { ...topology, drawing };
}

function tryReadDrawing(labFile: string, { nodes }: Topology): LabDrawing | undefined {
  const file = annotationsPath(labFile);
  try {
    const text = readTextFileIfExists(file);
    const names = nodes.map(({ name }) => name);
    return text === undefined ? undefined : readDrawing(text, file, names);
  } catch (error) {
    // too large, no text, or not ours to read: the lab works without it
    if (error instanceof ChaosError) return unusableDrawing(file, error.message);
    throw error;
  }
}
