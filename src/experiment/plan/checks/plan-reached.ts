import { planInWindows } from '../time/earlier-moments.ts';
import type { PlannedReached } from '../plan.ts';
import { isIncluded, type SignalPlanContext } from '../plan-context.ts';
import type { WindowResolver } from '../time/window-resolver.ts';

/** Plans the `reached` entries of the `expect:` section. */
export function planReached(context: SignalPlanContext, windows: WindowResolver): readonly PlannedReached[] {
  const { scenario, problems } = context;
  const entries = scenario.data.expect ?? [];
  // Runs are matched by name, so a name must not depend on which entries `only` includes.
  const names = new Set(entries.flatMap(({ name }) => name ?? []));
  const takeDefaultName = (base: string): string => {
    let name = base;
    for (let n = 2; names.has(name); n++) name = `${base} (${n})`;
    names.add(name);
    return name;
  };
  return entries.flatMap(({ reached, during = 'run', only, ...entry }, index) => {
    if (reached === undefined) return [];
    const path = ['expect', index];
    const name = entry.name ?? takeDefaultName(`reached ${reached.trim()}`);
    if (!isIncluded(context, [...path, 'only'], only)) return [];
    const source = { path: [...path, 'reached'], text: reached, wanted: true, keepsSeries: true };
    const [found] = planInWindows(context, windows, source, windows.parseDuring([...path, 'during'], during));
    if (found !== undefined && found.step !== null) {
      problems.add([...path, 'during'], "'reached' cannot be used with 'each step'", {
        hint: 'write one entry for each step that must reach the state',
      });
      return [];
    }
    return found === undefined ? [] : [{ name, text: reached, expression: found.expression, during: found.window }];
  });
}
