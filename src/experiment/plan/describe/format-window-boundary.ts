import { LAST_FAULT, LAST_FAULT_NAME } from '../time/last-fault.ts';
import type { WindowBoundary } from '../plan.ts';

/** Formats the start or end of a time window, for example 'cut.end + 3 s'. */
export function formatWindowBoundary(
  { of, edge, offsetNs }: WindowBoundary,
  formatOffset: (ns: number) => string,
): string {
  const base = of === 'ready' ? 'ready' : `${of === LAST_FAULT ? LAST_FAULT_NAME : of}.${edge}`;
  if (offsetNs === 0) return base;
  return `${base} ${offsetNs < 0 ? '-' : '+'} ${formatOffset(Math.abs(offsetNs))}`;
}
