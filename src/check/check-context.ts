import type { PlannedCheck } from '../plan/plan.ts';
import { signalsOf } from '../scenario/expression/evaluate.ts';
import type { RoutingLog } from './convergence/routing-log.ts';
import type { ProbeLog } from './probe-log.ts';
import { everKnown, unknownText, type SignalHistories } from './signal-history.ts';
import type { CheckResult } from './result.ts';
import type { RunTimes } from './run-times.ts';
import { textOfNs } from './words.ts';
import { resolutionOf, type Span } from './truth.ts';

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
export type Finding = Pick<
  CheckResult,
  'outcome' | 'observed' | 'margin' | 'notes' | 'window' | 'violations' | 'unknownNs' | 'budget'
>;

/** It cannot be said. `why` is what a person needs to know. */
export function cannotSay(why: string, window: Span | null = null): Finding {
  return {
    outcome: 'inconclusive',
    observed: 'not known',
    margin: null,
    notes: [why],
    window,
    violations: [],
    unknownNs: 0,
    budget: [],
  };
}

/** For so long after an edge an expression may still say how it was before: a look, or the window of a probe's ok. */
export function leftoverNsOf(
  expression: PlannedCheck['expression'],
  { histories, lags }: CheckContext,
): number {
  const lagging = signalsOf(expression).map((path) => lags.get(path) ?? 0);
  return Math.max(resolutionOf(expression, histories), ...lagging);
}

/** Why an expression cannot be judged at all in a window; undefined if every signal in it was known some time. */
export function whyNeverKnown(
  expression: PlannedCheck['expression'],
  context: CheckContext,
  span: Span,
): string | undefined {
  const never = signalsOf(expression).filter(
    (path) => !everKnown(context.histories.get(path), span.fromNs, span.toNs),
  );
  if (never.length === 0) return undefined;
  const which = unknownText(never, context.histories, span.toNs);
  return `${which} had no value in this window`;
}

const END_TEXTS: Readonly<Record<RunTimes['reason'], string>> = {
  completed: 'the run ended',
  interrupted: 'the run was interrupted',
  'lab-failed': 'the lab failed',
  'never-ready': 'the run ended',
  stalled: 'lab time stalled',
  bug: 'an internal error ended the run',
  truncated: 'the run ended early',
};

/** How a run ended, as the start of a sentence that continues with "before ...". */
export function runEndText({ reason, hasEnd }: RunTimes): string {
  return hasEnd || reason === 'completed' ? END_TEXTS[reason] : 'the log ends';
}

/** Says what part of a window was not watched. */
export function unwatchedNote(span: Span, context: CheckContext): string {
  const { endNs } = context.times;
  if (span.toNs <= endNs) return '';
  const why = runEndText(context.times);
  if (span.toNs === Infinity) return `${why} before the end of the window`;
  return `${why} ${textOfNs(span.toNs - endNs)} before the end of the window`;
}
