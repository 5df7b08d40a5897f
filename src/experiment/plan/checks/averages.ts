import { isAverageKind } from '../../../model/signal/signal-timing.ts';
import type { SignalPlanContext } from '../plan-context.ts';

export function isAverage(path: string, { signals }: SignalPlanContext): boolean {
  const answered = signals.get(`${path.slice(0, path.lastIndexOf('.'))}.answered`);
  return isAverageKind(signals.get(path)?.timing, answered?.resolutionNs ?? 0);
}
