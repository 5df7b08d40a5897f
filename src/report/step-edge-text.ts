import type { StepBoundaryEvent } from '../events/step-events.ts';

const BOUNDARY_LABELS: Readonly<Record<StepBoundaryEvent['edge'], string>> = {
  start: 'starts',
  on: 'is active',
  off: 'is cleared',
  end: 'ends',
  row: 'row',
};

/** Returns, for example, 'is active' or 'row 3'. */
export function formatBoundaryLabel({ edge, row }: StepBoundaryEvent): string {
  return row === undefined ? BOUNDARY_LABELS[edge] : `${BOUNDARY_LABELS[edge]} ${String(row)}`;
}
