import { getOwn } from '../../../base/collections/maps.ts';
import { findAggregates } from '../../../input/scenario/expression/describe-aggregates.ts';
import { markAnonymousMatches } from '../../../input/scenario/expression/anonymous.ts';
import type { Expression, Moment } from '../../../model/signal/expression.ts';
import { getSignalPaths } from '../../../input/scenario/expression/evaluate.ts';
import { ExpressionError } from '../../../input/scenario/expression/expression-error.ts';
import { findEarlierValues } from '../../../input/scenario/expression/operands.ts';
import { parseExpression } from '../../../input/scenario/expression/parse.ts';
import { printExpression } from '../../../input/scenario/expression/print.ts';
import type { ExpressionScope } from '../../../input/scenario/expression/scope.ts';
import { checkExpressionAs } from '../../../input/scenario/expression/type-check.ts';
import { formatDuration } from '../../../input/scenario/quantity-format.ts';
import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import { isAverage } from '../checks/averages.ts';
import { formatWindowBoundary } from '../describe/format-window-boundary.ts';
import type { SignalPlanContext } from '../plan-context.ts';
import type { PlannedWindow, WindowBoundary } from '../plan.ts';
import type { ExpandedWindow, WindowResolver } from './window-resolver.ts';

/** The expression of a check or measure. */
interface ExpressionSource {
  readonly path: YamlPath;
  readonly text: string;
  /** The result with which the condition passes. A measure has none. */
  readonly wanted: boolean | null;
  /** The key that would count or time the periods of the expression. It rules out `previous`. */
  readonly periodKey?: string | undefined;
  /** The type check. By default, the expression must be a condition. */
  readonly check?: (parsed: Expression, scope: ExpressionScope) => Expression;
  /** How far the check looks beyond the end of its window. */
  readonly reachNs?: number;
  /** Set if the entry must not become one entry for each repetition of a step. */
  readonly keepsSeries?: boolean;
}

/**
 * Type-checks an expression for each of its windows, and resolves the moments of its earlier values. In a window of one
 * repetition, a moment of that step belongs to the same repetition. Returns an empty list after reporting a problem.
 */
export function planInWindows(
  context: SignalPlanContext,
  windows: WindowResolver,
  source: ExpressionSource,
  found: readonly ExpandedWindow[],
): readonly (ExpandedWindow & { readonly expression: Expression })[] {
  const { problems, signals, params, scenario } = context;
  const { path, text, wanted, reachNs = 0, check = checkCondition } = source;
  const planned = problems.attempt(path, () => {
    const parsed = parseExpression(text);
    const measures = scenario.data.measure ?? {};
    const repeated: string[][] = [];
    const checkIn = (repetition: string | undefined): Expression => {
      const resolveMoment = (moment: Expression): Moment => {
        const { at, repetitions } = resolveAtOffset(windows, moment);
        if (repetition === undefined && repetitions.length > 1) repeated.push(repetitions);
        const own = repetition !== undefined && repetitions.includes(repetition) ? { ...at, of: repetition } : at;
        return { ...own, text: formatWindowBoundary(own, formatDuration) };
      };
      const checked = check(parsed, { signals, params, resolveMoment, measures });
      return markAnonymousMatches(checked, wanted, (comparison) => findEarlierValues(comparison).length > 0);
    };
    const forSeries = checkIn(undefined);
    rejectMisusedPrevious(forSeries, source.periodKey, context);
    const all = source.keepsSeries === true ? found : repeated.reduce(splitSeries, found);
    return all.map(({ window, step }) => {
      const isOneRepetition = repeated.length > 0 && (all.length > 1 || window.text.includes('['));
      const expression = isOneRepetition ? checkIn(window.from.of) : forSeries;
      rejectLaterValues(expression, window, reachNs, windows);
      return { window, step, expression };
    });
  });
  return planned ?? [];
}

/** Returns whether a boundary counts from the end of the run. It may have an offset. */
export function isRunEnd({ of, edge }: WindowBoundary): boolean {
  return edge === 'end' && (of === 'run' || of === 'recovery');
}

function checkCondition(parsed: Expression, scope: ExpressionScope): Expression {
  return checkExpressionAs(parsed, scope, 'boolean');
}

function rejectMisusedPrevious(
  expression: Expression,
  periodKey: string | undefined,
  context: SignalPlanContext,
): void {
  const previous = findEarlierValues(expression).filter(({ moment }) => moment === undefined);
  if (previous[0] !== undefined && periodKey !== undefined) {
    const reason =
      'the expression keeps its result until the next change, so several changes look like one long period';
    throw new ExpressionError(previous[0].offset, `'previous' cannot be used with '${periodKey}': ${reason}`, {
      hint: "use 'always', 'never', 'eventually', 'min' or 'max'. To count all changes of a signal, write count: SIGNAL",
    });
  }
  const members = findAggregates(expression).flatMap((call) => call.members);
  for (const { of, offset } of previous) {
    const paths = getSignalPaths(of).flatMap((path) => [
      path,
      ...members.flatMap(({ paths }) => getOwn(paths, path) ?? []),
    ]);
    const average = paths.find((path) => isAverage(path, context));
    if (average === undefined) continue;
    throw new ExpressionError(offset, `${average} has no previous value, because it is an average over a period`, {
      hint: `compare it with ${average} at MOMENT`,
    });
  }
}

/** The resolver reports some errors at the start of a text, which here is the start of the moment. */
function resolveAtOffset(windows: WindowResolver, moment: Expression): ReturnType<WindowResolver['resolveMoment']> {
  try {
    return windows.resolveMoment(moment, printExpression(moment));
  } catch (error) {
    if (!(error instanceof ExpressionError) || error.offset > 0) throw error;
    throw new ExpressionError(moment.offset, error.message, error);
  }
}

/** Replaces a window over all repetitions of a step, such as `cut + 5s`, with one window for each. */
function splitSeries(found: readonly ExpandedWindow[], repetitions: readonly string[]): readonly ExpandedWindow[] {
  const window = found.length === 1 ? found[0]?.window : undefined;
  if (window === undefined || window.text.includes('[')) return found;
  if (window.from.of !== repetitions[0] || window.to.of !== repetitions.at(-1)) return found;
  const name = window.from.of.slice(0, window.from.of.lastIndexOf('['));
  return repetitions.map((id, i) => ({
    step: i === 0 ? null : id,
    window: {
      text: window.text.replaceAll(/[\w$-]+/gu, (word) => (word === name ? id : word)),
      from: { ...window.from, of: id },
      to: { ...window.to, of: id },
    },
  }));
}

function rejectLaterValues(
  expression: Expression,
  window: PlannedWindow,
  reachNs: number,
  windows: WindowResolver,
): void {
  const values = findEarlierValues(expression);
  if (values.length === 0) return;
  const to = { ...window.to, offsetNs: window.to.offsetNs + reachNs };
  const isMoment = windows.getLengthNs({ from: window.from, to }) === 0;
  for (const { at, moment, offset } of values) {
    if (at === undefined) {
      if (!isMoment) continue;
      throw new ExpressionError(offset, "'previous' needs a window, but this entry reads a single moment", {
        hint: "use 'always' or 'eventually', or compare with SIGNAL at MOMENT",
      });
    }
    if (at.offsetNs < 0 && (windows.getKnownTimeNs(at) ?? 0) < 0) {
      throw new ExpressionError(moment?.offset ?? offset, `${at.text} is before the run starts`, {
        expected: 'run.start or a later moment',
      });
    }
    const leadNs = isRunEnd(at) && at.offsetNs >= 0 && !isRunEnd(to) ? -1 : windows.getLengthNs({ from: at, to });
    if (leadNs > 0 || (leadNs === 0 && !isMoment)) continue;
    const end = formatWindowBoundary(to, formatDuration);
    const message = isMoment ? `is not earlier than ${end}` : `is after the window, which ends at ${end}`;
    throw new ExpressionError(moment?.offset ?? offset, `${at.text} ${message}`, { expected: 'an earlier moment' });
  }
}
