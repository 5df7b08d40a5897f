import type { SignalHistories } from '../../check/signal-history.ts';
import type { Span } from '../../check/truth.ts';
import type { Plan } from '../../plan/plan.ts';
import { probeKind } from '../../probe/registry.ts';
import type { SignalValue } from '../../scenario/expression/ast.ts';
import { fewSteps, laneSteps } from './lanes.ts';
import type { PageMatrix } from './page-data.ts';

/** of all pairs of a matrix together */
const MOST_STEPS = 200_000;

/** One for each probe that says who reaches whom. */
export function matricesOf(plan: Plan, histories: SignalHistories, span: Span): PageMatrix[] {
  return plan.probes.flatMap(({ id, kind, params }) => {
    const signals = probeKind(kind)?.reaches?.(id, params);
    if (signals === undefined) return [];
    const pairs = signals.map(({ from, to, signal }) => {
      const history = histories.get(signal);
      const steps = history === undefined ? [] : laneSteps(history, span);
      return {
        from,
        to,
        steps: fewSteps(steps, span, MOST_STEPS / signals.length),
        cutMs: falseForMs(steps, span),
      };
    });
    return [{ probe: id, pairs }];
  });
}

function falseForMs(steps: readonly SignalValue[], span: Span): number {
  let sumMs = 0;
  for (let i = 0; i < steps.length; i += 2) {
    if (steps[i + 1] === false) sumMs += Number(steps[i + 2] ?? span.toNs / 1e6) - Number(steps[i]);
  }
  return Math.round(sumMs);
}
