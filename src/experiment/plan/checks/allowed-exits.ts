import type { PlanContext } from '../plan-context.ts';
import type { AllowedExit } from '../plan.ts';
import type { WindowResolver } from '../time/window-resolver.ts';

/**
 * Plans the scenario's `may-exit` section, which lists the program exits that do not fail the run. Resolves their nodes
 * and time windows.
 */
export function planAllowedExits(
  { scenario, groups, problems }: PlanContext,
  windows: WindowResolver,
): readonly AllowedExit[] {
  return (scenario.data['may-exit'] ?? []).flatMap((entry, index) => {
    const path = ['may-exit', index];
    const { program, code, signal, during } = entry;
    const exit = {
      nodes: [...(groups.findAll(entry.node, problems, [...path, 'node']) ?? [])],
      program,
      ...(code !== undefined && { code }),
      ...(signal !== undefined && { signal: `SIG${signal}` }),
    };
    if (during === undefined) return [exit];
    return windows.parseContinuous([...path, 'during'], during).map(({ window }) => ({ ...exit, during: window }));
  });
}
