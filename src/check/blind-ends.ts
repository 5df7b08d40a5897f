import type { PlannedCondition, PlannedStep } from '../plan/plan.ts';
import type { RunFile } from '../record/run-file.ts';
import { whyNeverKnown, type CheckContext } from './check-context.ts';
import { stretchesOf } from './truth.ts';

/**
 * Guards, and conditions that were to end a step, which could not see: all the time that it lasted it was not known whether
 * they held.
 */
export function blindEnds(run: RunFile, context: CheckContext): readonly string[] {
  const { histories, times } = context;
  return run.plan.steps.flatMap((step) => {
    const played = run.noFaults ? undefined : times.steps.get(step.id);
    if (played === undefined) return [];
    const span = { fromNs: played.startNs, toNs: played.endNs ?? times.endNs };
    const at = { ...span, endNs: times.endNs };
    return endsOf(step).flatMap(({ what, conditions }) => {
      const blind = conditions.find(({ expression }) =>
        stretchesOf(expression, histories, at).every(({ value }) => value === null),
      );
      if (blind === undefined) return [];
      const why = whyNeverKnown(blind.expression, context, span) ?? `${blind.text} was unknown`;
      return [`${what} could not be evaluated: ${why}`];
    });
  });
}

interface End {
  readonly what: string;
  readonly conditions: readonly PlannedCondition[];
}

function endsOf({ id, guard, ends }: PlannedStep): readonly End[] {
  return [
    ...(guard === undefined
      ? []
      : [{ what: `guard '${guard.name}' of step '${id}'`, conditions: guard.conditions }]),
    ...(ends?.type === 'condition'
      ? [{ what: `the end condition of step '${id}'`, conditions: ends.conditions }]
      : []),
  ];
}
