import type { RunEvent } from '../events/events.ts';
import type { RunFile } from '../events/run-file.ts';
import { getSignalPaths } from '../scenario/expression/evaluate.ts';
import { formatNs } from './format.ts';

/**
 * Reports events that disturbed the planned timeline: an action that failed, or a guard (a condition that aborts a
 * step) that triggered. A guard is ignored if a check reads its signal, because the scenario then expects it.
 */
export function findInterferences(run: RunFile, events: readonly RunEvent[]): readonly string[] {
  const checkedSignals = new Set(run.plan.checks.flatMap(({ expression }) => getSignalPaths(expression)));
  return events.flatMap((event) => {
    if (event.type === 'guard' && !checkedSignals.has(`guard.${event.guard}`)) {
      const effect = event.then === 'stop' ? 'stopped the timeline' : `ended step '${event.step}'`;
      return [`guard '${event.guard}' ${effect} at ${formatNs(event.t)}, because its condition was met: ${event.text}`];
    }
    if (event.type === 'act' && event.rc !== event.expected) {
      const exitCodeMismatch = `exit code ${String(event.rc)} (expected ${event.expected})`;
      const lastLine = event.output.trim().split('\n').at(-1) ?? '';
      if (event.problem?.startsWith('did not finish') === true) {
        const output = lastLine === '' ? '' : ` (last output: ${lastLine})`;
        return [`action '${event.step}' on ${event.node} ${event.problem}${output}`];
      }
      const suffix = lastLine === '' ? '' : `: ${lastLine}`;
      return [`action '${event.step}' on ${event.node}: ${event.problem ?? exitCodeMismatch}${suffix}`];
    }
    return [];
  });
}
