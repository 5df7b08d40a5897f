import type { RunEvent } from '../../../model/events/events.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import { getCheckedSignals } from '../../../experiment/plan/checks/measure-checks.ts';
import { withoutRepeatedProgram } from '../explain/format-fault-failure.ts';
import { formatNs } from '../../../base/text/format.ts';
import type { StepProblem } from '../result.ts';

/**
 * Reports events that disturbed the planned timeline: an action that failed, or a guard (a condition that aborts a
 * step) that triggered. A guard is ignored if a check reads its signal, because the scenario then expects it.
 */
export function findInterferences(run: RunFile, events: readonly RunEvent[]): readonly StepProblem[] {
  const checkedSignals = new Set(run.plan.checks.flatMap(getCheckedSignals));
  return selectEvents(events, 'guard', 'act').flatMap((event): StepProblem | [] => {
    if (event.type === 'guard' && !checkedSignals.has(`guard.${event.guard}`)) {
      const effect = event.then === 'stop' ? 'stopped the timeline' : `ended step '${event.step}'`;
      const text = `guard '${event.guard}' ${effect} at ${formatNs(event.t)}, because its condition was met: ${event.text}`;
      const advice = `If that is expected, use guard.${event.guard} in a check`;
      return { type: 'interference', step: event.step, text, advice };
    }
    if (event.type !== 'act' || event.rc === event.expected) return [];
    const lastLine = event.output.trim().split('\n').at(-1) ?? '';
    const problem = event.problem ?? `exit code ${String(event.rc)} (expected ${event.expected})`;
    // Without an exit code, the last line is probably not an error message.
    const output = event.rc === null ? ` (last output: ${lastLine})` : `: ${lastLine}`;
    const text = `action '${event.step}' on ${event.node}: ${withoutRepeatedProgram(problem)}${lastLine === '' ? '' : output}`;
    const advice = event.rc === null ? undefined : `Fix the command, or set 'rc: ${event.rc}'`;
    return { type: 'interference', step: event.step, text, advice };
  });
}
