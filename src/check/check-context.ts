import type { PlannedCheck } from '../plan/plan.ts';
import { getSignalPaths } from '../scenario/expression/evaluate.ts';
import type { RoutingLog } from './convergence/routing-log.ts';
import type { ProbeLog } from './probe-log.ts';
import { wasEverKnown, formatUnknownSignals, type SignalHistories } from './signal-history.ts';
import type { CheckResult } from './result.ts';
import type { RunTimes } from './run-times.ts';
import { formatNs } from './format.ts';
import { getResolutionNs, type Span } from './value-intervals.ts';

/** What every check and measure is evaluated from. */
export interface CheckContext {
  readonly histories: SignalHistories;
  readonly times: RunTimes;
  readonly probes: ProbeLog;
  /** signals that tell of a while before a moment, and how long that is, ns */
  readonly lags: ReadonlyMap<string, number>;
  /** made when it is first asked for: most runs have no use for it */
  readonly routing: () => RoutingLog;
}

/** A check's findings before `known:` is applied. */
export type CheckFinding = Pick<
  CheckResult,
  'outcome' | 'observed' | 'margin' | 'notes' | 'window' | 'violations' | 'unknownNs' | 'budget'
>;

/** It cannot be said. `why` is what a person needs to know. */
export function inconclusiveFinding(reason: string, window: Span | null = null): CheckFinding {
  return {
    outcome: 'inconclusive',
    observed: 'not known',
    margin: null,
    notes: [reason],
    window,
    violations: [],
    unknownNs: 0,
    budget: [],
  };
}

/** For so long after an edge an expression may still say how it was before: a look, or the window of a probe's ok. */
export function getStalenessNs(
  expression: PlannedCheck['expression'],
  { histories, lags }: CheckContext,
): number {
  const lagging = getSignalPaths(expression).map((path) => lags.get(path) ?? 0);
  return Math.max(getResolutionNs(expression, histories), ...lagging);
}

/** Why an expression cannot be judged at all in a window; undefined if every signal in it was known some time. */
export function explainMissingData(
  expression: PlannedCheck['expression'],
  context: CheckContext,
  span: Span,
): string | undefined {
  const missingSignals = getSignalPaths(expression).filter(
    (path) => !wasEverKnown(context.histories.get(path), span.fromNs, span.toNs),
  );
  if (missingSignals.length === 0) return undefined;
  const names = formatUnknownSignals(missingSignals, context.histories, span.toNs);
  return `${names} had no value in this window`;
}

const END_REASON_LABELS: Readonly<Record<RunTimes['reason'], string>> = {
  completed: 'the run ended',
  interrupted: 'the run was interrupted',
  'lab-failed': 'the lab failed',
  'never-ready': 'the run ended',
  stalled: 'lab time stalled',
  bug: 'an internal error ended the run',
  truncated: 'the run ended early',
};

/** How a run ended, as the start of a sentence that continues with "before ...". */
export function describeRunEnd({ reason, hasEnd }: RunTimes): string {
  return hasEnd || reason === 'completed' ? END_REASON_LABELS[reason] : 'the log ends';
}

/** Says what part of a window was not watched. */
export function describeUnobservedTime(span: Span, context: CheckContext): string {
  const { endNs } = context.times;
  if (span.toNs <= endNs) return '';
  const reason = describeRunEnd(context.times);
  if (span.toNs === Infinity) return `${reason} before the end of the window`;
  return `${reason} ${formatNs(span.toNs - endNs)} before the end of the window`;
}
