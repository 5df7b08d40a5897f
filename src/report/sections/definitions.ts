import { formatNs } from '../../check/format.ts';
import { hashText } from '../../collections/hash-text.ts';
import { unique } from '../../collections/lists.ts';
import { BUILT_IN_CHECKS } from '../../plan/checks/built-in-checks.ts';
import { formatWindowBoundary } from '../../plan/describe/format-window-boundary.ts';
import type {
  MeasureCheck,
  Plan,
  PlannedCheck,
  PlannedObserver,
  PlannedWindow,
  WindowBoundary,
} from '../../plan/plan.ts';
import type { Expression } from '../../scenario/expression/ast.ts';
import { getSignalPaths } from '../../scenario/expression/evaluate.ts';
import { printExpression } from '../../scenario/expression/print.ts';
import type { ReportDefinition } from '../report.ts';

/** Lists the meaning of each check and measure, so that the gate can tell whether two results are comparable. */
export function listDefinitions(plan: Plan): ReportDefinition[] {
  const signals = describeDefinedSignals(plan);
  const where = (expression: Expression): string[] =>
    getSignalPaths(expression).flatMap((path) => signals.get(path) ?? []);
  const describe = (expression: Expression, time: string): string =>
    [`${printExpression(expression)} ${time}`, ...where(expression)].join('; ');
  const watches = [...plan.observers, ...plan.probes];
  const getSettings = (...expressions: Expression[]): Record<string, string> => {
    const owners = new Set(expressions.flatMap(getSignalPaths).map((path) => path.split('.')[0]));
    const guards = unique(plan.steps.flatMap(({ guard }) => (guard === undefined ? [] : toChecksum(guard))));
    return {
      ...Object.fromEntries(watches.filter(({ id }) => owners.has(id)).map(toSetting)),
      ...(owners.has('guard') && { 'a guard': toChecksum(guards.sort()) }),
      // It decides when the run ends, and with it every window that has no other end.
      ...(owners.size > 0 && { "'recovery'": toChecksum(plan.recovery) }),
    };
  };
  const toCheck = (name: string, text: string, settings: Record<string, string> = {}): ReportDefinition => ({
    of: 'check',
    name,
    text,
    settings,
  });
  const settled = plan.settled.map(({ expression }) => expression);
  const exits = (plan.allowedExits ?? []).map(({ nodes, program, code, signal, during }) =>
    [program, 'may exit on', ...nodes, code ?? [], signal ?? [], during === undefined ? [] : formatWindow(during)]
      .flat()
      .join(' '),
  );
  const join = (parts: string[]): string => parts.sort().join('; ');
  return [
    ...plan.checks.map((check) => {
      if ('measures' in check) {
        const measures = Object.entries(check.measures);
        const parts = measures.map(
          ([path, { form, expression, window }]) => `${path} = ${form} ${describe(expression, formatWindow(window))}`,
        );
        const text = [`that ${printExpression(check.expression)}`, ...parts].join('; ');
        return toCheck(check.name, text, getSettings(...measures.map(([, { expression }]) => expression)));
      }
      const text = `${check.form} ${describe(check.expression, formatCheckTime(check))}`;
      return { ...toCheck(check.name, text, getSettings(check.expression)), limits: getLimits(check) };
    }),
    ...(plan.reached ?? []).map(({ name, expression, during }) =>
      toCheck(name, `reached ${describe(expression, formatWindow(during))}`, getSettings(expression)),
    ),
    toCheck(
      BUILT_IN_CHECKS.settled.name,
      join(settled.map((expression) => describe(expression, 'at the end'))),
      getSettings(...settled),
    ),
    toCheck(BUILT_IN_CHECKS.crashes.name, join(exits)),
    // A step that is gone tests nothing, even if no check names it.
    toCheck(
      'the timeline',
      '',
      Object.fromEntries(
        plan.steps.map(({ id, faults }) => [`step '${id}'`, toChecksum(faults.map(({ kind }) => kind))]),
      ),
    ),
    // These checks have names that no plan knows.
    ...plan.observers
      .filter(({ kind }) => kind === 'assertions')
      .map((watch) => toCheck(`assertions of ${watch.id}`, '', Object.fromEntries([toSetting(watch)]))),
    ...(plan.compare === undefined ? [] : [toCheck('compare', `with the baseline ${plan.compare.baseline}`)]),
    // A report has the expression and the window of each measure already.
    ...plan.measures.map(({ name, expression }) => ({
      of: 'measure' as const,
      name,
      text: where(expression).join('; '),
      settings: getSettings(expression),
    })),
  ];
}

/** Covers every field of an observer or a probe, except for the derived signals, which count only if they are read. */
function toSetting({ derived: _, ...watch }: PlannedObserver): [string, string] {
  return [`the ${watch.kind} ${'ok' in watch ? 'probe' : 'observer'} '${watch.id}'`, toChecksum(watch)];
}

/** Settings may contain secrets, so reports have only their checksum. The order of keys does not matter. */
export function toChecksum(settings: unknown): string {
  const sortKeys = (_: string, value: unknown): unknown =>
    typeof value !== 'object' || value === null || Array.isArray(value)
      ? value
      : Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
  return (hashText(JSON.stringify(settings, sortKeys)) >>> 0).toString(16);
}

/** Describes the signals whose meaning the scenario sets: derived signals, and the `ok` signal of each probe. */
function describeDefinedSignals({ observers, probes }: Plan): ReadonlyMap<string, string> {
  const derived = [...observers, ...probes].flatMap((watch) => watch.derived ?? []);
  return new Map([
    ...derived.map(({ path, definition }) => [path, `${path} = ${printExpression(definition)}`] as const),
    ...probes.flatMap(({ id, ok, derived: [combined] = [] }) => {
      const loss = Number((ok.lossBelow * 100).toPrecision(6));
      const paths = combined === undefined ? [`${id}.ok`] : getSignalPaths(combined.definition);
      return paths.map((path) => [path, `${path} = loss below ${loss} % over ${formatNs(ok.windowNs)}`] as const);
    }),
  ]);
}

function formatCheckTime(check: Exclude<PlannedCheck, MeasureCheck>): string {
  if ('during' in check) return formatWindow(check.during);
  return 'at' in check ? `at ${formatBoundary(check.at)}` : `after ${formatBoundary(check.of)}`;
}

function formatWindow({ from, to, graceNs, endsAtNextFault }: PlannedWindow): string {
  if (endsAtNextFault === true) return `from ${formatBoundary(from)} to the next start or end of a fault`;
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
