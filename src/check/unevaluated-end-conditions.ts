import type { PlannedCondition, PlannedStep } from '../plan/plan.ts';
import type { RunFile } from '../events/run-file.ts';
import { explainMissingData, type CheckContext } from './check-context.ts';
import { getExpressionIntervals } from './value-intervals.ts';

/** Reports the guards and end conditions whose value was unknown for the whole duration of their step. */
export function findUnevaluatedEndConditions(
  run: RunFile,
  context: CheckContext,
): readonly string[] {
  const { histories, times } = context;
  return run.plan.steps.flatMap((step) => {
    const stepTimes = run.noFaults ? undefined : times.steps.get(step.id);
    if (stepTimes === undefined) return [];
    const span = { fromNs: stepTimes.startNs, toNs: stepTimes.endNs ?? times.endNs };
    const range = { ...span, endNs: times.endNs };
    return getEndConditions(step).flatMap(({ label, conditions }) => {
      const unevaluated = conditions.find(({ expression }) =>
        getExpressionIntervals(expression, histories, range).every(({ value }) => value === null),
      );
      if (unevaluated === undefined) return [];
      const reason =
        explainMissingData(unevaluated.expression, context, span) ??
        `${unevaluated.text} was unknown`;
      return [`${label} could not be evaluated: ${reason}`];
    });
  });
}

interface StepEndCondition {
  readonly label: string;
  readonly conditions: readonly PlannedCondition[];
}

function getEndConditions({ id, guard, ends }: PlannedStep): readonly StepEndCondition[] {
  return [
    ...(guard === undefined
      ? []
      : [{ label: `guard '${guard.name}' of step '${id}'`, conditions: guard.conditions }]),
    ...(ends?.type === 'condition'
      ? [{ label: `the end condition of step '${id}'`, conditions: ends.conditions }]
      : []),
  ];
}
