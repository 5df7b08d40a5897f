import type { StepEdge } from '../record/step-events.ts';

const EDGE_TEXTS: Readonly<Record<StepEdge['edge'], string>> = {
  start: 'starts',
  on: 'is active',
  off: 'is cleared',
  end: 'ends',
  row: 'row',
};

/** 'is active', 'row 3' */
export function stepEdgeText({ edge, row }: StepEdge): string {
  return row === undefined ? EDGE_TEXTS[edge] : `${EDGE_TEXTS[edge]} ${String(row)}`;
}
