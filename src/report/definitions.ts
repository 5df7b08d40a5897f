import { formatNs } from '../check/format.ts';
import { BUILT_IN_CHECKS } from '../plan/built-in-checks.ts';
import { formatWindowBoundary } from '../plan/describe/format-window-boundary.ts';
import type { Plan, PlannedCheck, PlannedWindow, WindowBoundary } from '../plan/plan.ts';
import type { Expression } from '../scenario/expression/ast.ts';
import { getSignalPaths } from '../scenario/expression/evaluate.ts';
import { printExpression } from '../scenario/expression/print.ts';
import type { ReportDefinition } from './report.ts';

/** Lists the meaning of each check and measure, so that the gate can tell whether two results are comparable. */
export function listDefinitions(plan: Plan): ReportDefinition[] {
  const signals = describeDefinedSignals(plan);
  const where = (expression: Expression): string[] =>
    getSignalPaths(expression).flatMap((path) => signals.get(path) ?? []);
  const describe = (expression: Expression, time: string): string =>
    [`${printExpression(expression)} ${time}`, ...where(expression)].join('; ');
  const builtIn = [
    {
      name: BUILT_IN_CHECKS.settled.name,
      parts: plan.settled.map(({ expression }) => describe(expression, 'at the end')),
    },
    {
      name: BUILT_IN_CHECKS.crashes.name,
      parts: (plan.allowedExits ?? []).map(({ nodes, program, code, signal, during }) =>
        [program, 'may exit on', ...nodes, code ?? [], signal ?? [], during === undefined ? [] : formatWindow(during)]
          .flat()
          .join(' '),
      ),
    },
  ];
  return [
    ...plan.checks.map((check) => ({
      of: 'check' as const,
      name: check.name,
      text: `${check.form} ${describe(check.expression, formatCheckTime(check))}`,
      limits: getLimits(check),
    })),
    ...(plan.reached ?? []).map(({ name, expression, during }) => ({
      of: 'check' as const,
      name,
      text: `reached ${describe(expression, formatWindow(during))}`,
    })),
    ...builtIn.map(({ name, parts }) => ({ of: 'check' as const, name, text: parts.sort().join('; ') })),
    // A report has the expression and the window of each measure already.
    ...plan.measures.map(({ name, expression }) => ({
      of: 'measure' as const,
      name,
      text: where(expression).join('; '),
    })),
  ];
}

/** Describes the signals whose meaning the scenario sets: derived signals, and the `ok` signal of each probe. */
function describeDefinedSignals({ observers, probes }: Plan): ReadonlyMap<string, string> {
  const derived = [...observers, ...probes].flatMap((watch) => watch.derived ?? []);
  return new Map([
    ...derived.map(({ path, definition }) => [path, `${path} = ${printExpression(definition)}`] as const),
    ...probes.map(({ id, ok }) => {
      const loss = Number((ok.lossBelow * 100).toPrecision(6));
      return [`${id}.ok`, `${id}.ok = loss below ${loss} % over ${formatNs(ok.windowNs)}`] as const;
    }),
  ]);
}

function formatCheckTime(check: PlannedCheck): string {
  if ('during' in check) return formatWindow(check.during);
  return 'at' in check ? `at ${formatBoundary(check.at)}` : `after ${formatBoundary(check.of)}`;
}

function formatWindow({ from, to, graceNs }: PlannedWindow): string {
  const grace = graceNs === undefined ? '' : `, except during faults and for ${formatNs(graceNs)} after them`;
  return `from ${formatBoundary(from)} to ${formatBoundary(to)}${grace}`;
}

function formatBoundary(boundary: WindowBoundary): string {
  return formatWindowBoundary(boundary, (ns) => `${ns / 1e9} s`);
}

function getLimits(check: PlannedCheck): ReportDefinition['limits'] {
  if ('withinNs' in check) return { within: check.withinNs / 1e6, hold: check.holdNs / 1e6 };
  if (check.form !== 'always') return undefined;
  const { longestNs, totalNs, episodes } = check.budget;
  if ((longestNs ?? totalNs ?? episodes) === undefined) return { longest: 0, total: 0, episodes: 0 };
  return {
    ...(longestNs !== undefined && { longest: longestNs / 1e6 }),
    ...(totalNs !== undefined && { total: totalNs / 1e6 }),
    ...(episodes !== undefined && { episodes }),
  };
}
