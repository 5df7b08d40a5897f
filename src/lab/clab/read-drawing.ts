import { isMap } from '../../scenario/is-map.ts';
import type { LabDrawing } from '../topology.ts';

/** Further away is no place in a picture. */
const MAX_COORDINATE = 1e7;

/** The file beside a lab file in which containerlab's editors (VS Code, web, desktop) keep where its nodes stand. */
export function annotationsPath(labFile: string): string {
  return `${labFile}.annotations.json`;
}

/**
 * Where an editor has put the nodes of a lab. Nodes that the lab does not have any more are passed over, as is everything that
 * is no place. A file that cannot be read says why: a lab needs no picture to work.
 */
export function readDrawing(text: string, file: string, nodes: readonly string[]): LabDrawing {
  const names = new Set(nodes);
  let annotations: unknown;
  try {
    annotations = JSON.parse(text);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return unusableDrawing(file, 'it is not valid JSON');
  }
  if (!isMap(annotations)) return unusableDrawing(file, 'it is not a JSON object');
  // a bridge of the machine is a network there, and a node in the lab file
  const lists = [annotations['networkNodeAnnotations'], annotations['nodeAnnotations']];
  const entries = lists.flatMap((list): readonly unknown[] => (Array.isArray(list) ? list : []));
  const positions = entries.flatMap((entry) => {
    if (!isMap(entry) || !isMap(entry['position'])) return [];
    const { id, position } = entry;
    const [x, y] = [position['x'], position['y']];
    const isValid = typeof id === 'string' && names.has(id) && isCoordinate(x) && isCoordinate(y);
    return isValid ? [[id, { x, y }] as const] : [];
  });
  return { places: Object.fromEntries(positions) };
}

export function unusableDrawing(file: string, reason: string): LabDrawing {
  return { places: {}, problem: `cannot use the node positions in ${file}: ${reason}` };
}

function isCoordinate(value: unknown): value is number {
  return typeof value === 'number' && Math.abs(value) < MAX_COORDINATE;
}
