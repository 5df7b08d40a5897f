import type { RunEvent } from '../record/events.ts';
import type { RunFile } from '../record/run-file.ts';
import { signalsOf } from '../scenario/expression/evaluate.ts';
import { leftoverNsOf, runEndText, type CheckContext } from './check-context.ts';
import type { RunTimes } from './run-times.ts';
import type { CheckResult } from './result.ts';
import { notReadyText } from './windows.ts';
import { textOfNs, listText } from './words.ts';
import { conditionText } from './conditions-text.ts';

/** What must hold at the end, as a check named `settled`. Unmet is a fail; a run that did not get there says nothing. */
export function judgeSettled(
  run: RunFile,
  events: readonly RunEvent[],
  context: CheckContext,
): CheckResult | null {
  const { times } = context;
  const { settled, recovery } = run.plan;
  if (settled.length === 0) return null;
  const base = {
    name: 'settled',
    form: 'settled',
    expected: `at the end: ${listText(settled.map((condition) => condition.text))}`,
    margin: null,
    known: null,
    unknownNs: 0,
    budget: [],
    signals: [...new Set(settled.flatMap((condition) => signalsOf(condition.expression)))],
  } as const;
  const judged = events.findLast((event) => event.type === 'settled');
  if (judged?.type !== 'settled') {
    return {
      ...base,
      outcome: 'inconclusive',
      observed: 'not known',
      notes: [
        times.ready ? `${runEndText(times)} before this check was evaluated` : notReadyText(times),
      ],
      window: null,
      violations: [],
    };
  }
  const window = { fromNs: judged.t, toNs: judged.t };
  if (judged.holds) {
    const afterNs = judged.t - lastFaultEndNs(times);
    const neededNs = Math.max(...settled.map((one) => leftoverNsOf(one.expression, context)));
    const isLeftover = afterNs < neededNs;
    const note = `evaluated only ${textOfNs(afterNs)} after the last fault, but its signals lag by up to ${textOfNs(neededNs)}: make 'recovery' longer`;
    return {
      ...base,
      outcome: isLeftover ? 'inconclusive' : 'pass',
      observed: heldText(times),
      notes: isLeftover ? [note] : [],
      window,
      violations: [],
    };
  }
  const unmet = judged.conditions.filter((condition) => condition.value !== true);
  const unknown = unmet.every((condition) => condition.value === null);
  const fromNs = times.recoveryFromNs ?? judged.t;
  const limit =
    recovery.type === 'until' && times.recoveredSinceNs === null
      ? [`the lab did not recover within ${textOfNs(recovery.atMostNs)}`]
      : [];
  return {
    ...base,
    outcome: unknown ? 'inconclusive' : 'fail',
    observed: unmet.map(conditionText).join('; '),
    notes: limit,
    window,
    violations: unknown ? [] : [{ fromNs, toNs: judged.t }],
  };
}

function lastFaultEndNs({ steps }: RunTimes): number {
  const ends = [...steps.values()].flatMap(({ active }) => active.map(({ toNs }) => toNs));
  return Math.max(-Infinity, ...ends);
}

function heldText({ recoveredSinceNs, recoveryFromNs }: RunTimes): string {
  if (recoveredSinceNs === null || recoveryFromNs === null) return 'all conditions are true';
  const afterNs = Math.max(0, recoveredSinceNs - recoveryFromNs);
  return `steady state restored ${textOfNs(afterNs)} after the last step`;
}
