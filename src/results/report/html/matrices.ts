import type { SignalHistories } from '../../check/log/signal-history.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { getSignalIntervals } from '../../check/log/signal-history.ts';
import { spansWhere, totalNs } from '../../check/time-spans.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { findProbeKind } from '../../../plugins/probe/registry.ts';
import { limitSteps, getLaneSteps } from './lanes.ts';
import type { PageMatrix } from './page-data.ts';

/** The maximum number of value changes that one matrix stores, for all its node pairs together. */
const MAX_STEPS = 200_000;

/** Builds a reachability matrix for each probe that tests pairs of nodes. */
export function buildMatrices(plan: Plan, histories: SignalHistories, span: TimeSpan): PageMatrix[] {
  return plan.probes.flatMap(({ id, kind, params }) => {
    const signals = findProbeKind(kind)?.getReachSignals?.(id, params);
    if (signals === undefined) return [];
    const pairs = signals.map(({ from, to, signal }) => {
      const history = histories.get(signal);
      const steps = history === undefined ? [] : getLaneSteps(history, span);
      const outages = spansWhere(getSignalIntervals(signal, histories, span), (value) => value === false);
      return {
        from,
        to,
        steps: limitSteps(steps, span, MAX_STEPS / signals.length),
        outageMs: Math.round(totalNs(outages) / 1e6),
      };
    });
    return [{ probe: id, pairs }];
  });
}
