import { blamedSignals } from '../../check/blame.ts';
import type { CheckResult } from '../../check/result.ts';
import { lastStepAt, ownerOf, valueAt, type SignalHistory } from '../../check/signal-history.ts';
import { spansWhere, stretchesOf, type Span } from '../../check/truth.ts';
import { resolveEdge } from '../../check/windows.ts';
import { textOfNs } from '../../check/words.ts';
import type { ChainEvent, SignalOrigin } from '../../observe/chain.ts';
import type { WatchKind } from '../../observe/observer.ts';
import { observerKind } from '../../observe/registry.ts';
import { probeKind } from '../../probe/registry.ts';
import { ofAnyVersion } from '../html/network/of-any-version.ts';
import type { ReportChain, ReportChainEvent } from '../report.ts';
import { shownValue } from '../signal-summary.ts';
import { chainLog } from './chain-log.ts';
import type { ChainSource } from './chain-source.ts';
import { actingSpans, labEvents, stepEvents } from './run-events.ts';

/** What a person reads under a check; the page and events.ndjson have the rest. */
const MOST_STEP_EVENTS = 3;
const MOST_SEEN_EVENTS = 7;
const MOST_VALUES = 3;

type Told = ChainEvent & Pick<ReportChainEvent, 'type' | 'by'>;

/** What the log holds from the faults before a check's decisive violation to its end. undefined: the check did not fail. */
export function chainOf(check: CheckResult, source: ChainSource): ReportChain | undefined {
  if (check.outcome !== 'fail' && check.outcome !== 'known') return undefined;
  const violation = decisiveViolation(check);
  if (violation === undefined) return undefined;
  const blamed = blamedAt(violation, check, source);
  const origin = firstOrigin(blamed, source);
  const outage = origin ?? { fromNs: onsetNs(violation, blamed), toNs: violation.toNs };
  const tooShort = tooShortHold(violation, check, source);
  const span = {
    fromNs: leadInNs(outage.fromNs, source),
    toNs:
      origin === undefined
        ? Math.max(violation.toNs, tooShort?.toNs ?? 0)
        : Math.min(origin.causesUntilNs, source.context.times.endNs),
  };
  const steps = stepEvents(span, source).map((event): Told => ({ ...event, type: 'step' }));
  // what came before the previous violation ended is the story of that one
  const previous = check.violations.findLast(({ toNs }) => toNs < outage.fromNs);
  const since = { ...span, fromNs: Math.max(span.fromNs, (previous?.toNs ?? 0) + 1) };
  // An observer that polls reports a cause up to one interval late, which may be after its effect.
  const lateNs = (id: string): number =>
    origin === undefined || id === origin.by ? 0 : resolutionOf(id, source);
  const seen = seenEvents(
    since,
    lateNs,
    outage,
    new Set(blamed.map(({ name }) => ownerOf(name))),
    source,
  );
  const kept = [
    ...nearestFirst(steps, outage).slice(0, MOST_STEP_EVENTS),
    ...seen.slice(0, MOST_SEEN_EVENTS),
  ];
  const ofOrigin = origin?.events.map((event): Told => ({ ...event, type: 'seen', by: origin.by }));
  return {
    events: [...kept, ...(ofOrigin ?? []), ...checkEvents(check, violation, blamed, tooShort)]
      .sort((a, b) => a.atNs - b.atNs)
      .map(({ atNs, type, by, text }) => ({
        atMs: Math.round(atNs) / 1e6,
        type,
        ...(by !== undefined && { by }),
        text,
      })),
    omitted: steps.length + seen.length - kept.length,
  };
}

/** The first period in which the condition of an `eventually` check was met in time, but for less than its `hold`. */
function tooShortHold(
  { fromNs }: Span,
  { name }: CheckResult,
  { run, context: { histories, times } }: ChainSource,
): Span | undefined {
  const planned = run.plan.checks.find((check) => check.name === name);
  if (planned?.form !== 'eventually') return undefined;
  const { endNs } = times;
  const edge = resolveEdge(planned.of, times);
  if (!edge.found) return undefined;
  const stretches = stretchesOf(planned.expression, histories, { fromNs, toNs: endNs, endNs });
  return spansWhere(stretches, (value) => value === true).find(
    (span) =>
      span.fromNs <= edge.atNs + planned.withinNs &&
      span.toNs - span.fromNs < planned.holdNs &&
      span.toNs < endNs,
  );
}

/** The time to look at for a violation: the violation itself, or the origin of a signal that is only known at the end. */
export function spanOfInterest(violation: Span, check: CheckResult, source: ChainSource): Span {
  const { fromNs, toNs } = firstOrigin(blamedAt(violation, check, source), source) ?? violation;
  return { fromNs, toNs };
}

function blamedAt(
  violation: Span,
  check: CheckResult,
  { run, context: { histories } }: ChainSource,
): readonly SignalHistory[] {
  return blamedSignals({ ...check, violations: [violation] }, run.plan, histories).flatMap(
    (path) => histories.get(path) ?? [],
  );
}

function firstOrigin(
  blamed: readonly SignalHistory[],
  { run: { plan }, events }: ChainSource,
): (SignalOrigin & { readonly by: string }) | undefined {
  const kinds = new Map<string, WatchKind<unknown> | undefined>([
    ...plan.observers.map(({ id, kind }) => [id, observerKind(kind)] as const),
    ...plan.probes.map(({ id, kind }) => [id, probeKind(kind)] as const),
  ]);
  const origins = blamed.flatMap(({ name }) => {
    const by = ownerOf(name);
    const origin = ofAnyVersion(() =>
      kinds.get(by)?.origin?.(by, name.slice(by.length + 1), events),
    );
    return origin === undefined ? [] : [{ ...origin, by }];
  });
  return origins.sort((a, b) => a.fromNs - b.fromNs)[0];
}

/** The coarsest resolution among the signals of an observer or probe, in ns. */
function resolutionOf(id: string, { context: { histories } }: ChainSource): number {
  return [...histories.values()]
    .filter(({ name }) => ownerOf(name) === id)
    .reduce((most, { declared }) => Math.max(most, declared?.resolutionNs ?? 0), 0);
}

function decisiveViolation({ form, violations, budget, window }: CheckResult): Span | undefined {
  if (form === 'settled') return window ?? undefined;
  if (form === 'back') return violations.at(-1);
  if (budget.every(({ allowed }) => allowed === 0)) return violations[0];
  return violations.toSorted((a, b) => b.toNs - b.fromNs - (a.toNs - a.fromNs))[0];
}

/** A check's window cuts a violation short: its signals may have gone wrong long before. */
function onsetNs(violation: Span, blamed: readonly SignalHistory[]): number {
  const changedNs = Math.max(
    0,
    ...blamed.map(({ fromNs }) => fromNs[lastStepAt(fromNs, violation.fromNs)] ?? 0),
  );
  return changedNs > 0 ? changedNs : violation.fromNs;
}

/** Since when the steps have acted that do at a moment, or the last one before it. */
function leadInNs(atNs: number, source: ChainSource): number {
  const before = actingSpans(source)
    .filter(({ fromNs }) => fromNs <= atNs)
    .sort((a, b) => a.fromNs - b.fromNs);
  return (before.find(({ toNs }) => toNs > atNs) ?? before.at(-1))?.fromNs ?? 0;
}

/**
 * What the rules tell, the most telling first. They take turns, so that one busy protocol does not crowd out the others, and those
 * whose signals made the violation have two turns for one. Other probes only suffered too, and are not asked.
 */
function seenEvents(
  span: Span,
  lateNs: (id: string) => number,
  outage: Span,
  blamed: ReadonlySet<string>,
  source: ChainSource,
): readonly Told[] {
  const { observers, probes } = source.run.plan;
  const byRule = [
    ...observers.map((each) => ({ ...each, found: observerKind(each.kind) })),
    ...probes
      .filter(({ id }) => blamed.has(id))
      .map((each) => ({ ...each, found: probeKind(each.kind) })),
  ].map(({ id, params, found }) => {
    const own = { ...span, toNs: span.toNs + lateNs(id) };
    const events = ofAnyVersion(() => found?.chain?.(chainLog(id, own, source), params)) ?? [];
    return events.map((event): Told => ({ ...event, type: 'seen', by: id }));
  });
  const ofLab = labEvents(span, source).map((event): Told => ({ ...event, type: 'seen' }));
  const inTurns = [ofLab, ...byRule]
    .flatMap((events) =>
      nearestFirst(events, outage).map((event, i) => ({
        event,
        turn: (i + 1) * (blamed.has(event.by ?? '') ? 1 : 2),
      })),
    )
    .sort((a, b) => a.turn - b.turn);
  // two observers may have seen the same
  return [...new Map(inTurns.map(({ event }) => [`${event.atNs} ${event.text}`, event])).values()];
}

/** By the distance to the beginning or the end of an outage. */
function nearestFirst(events: readonly Told[], { fromNs, toNs }: Span): readonly Told[] {
  const distance = ({ atNs, untilNs = atNs }: Told): number =>
    Math.min(...[fromNs, toNs].map((ns) => Math.max(0, atNs - ns, ns - untilNs)));
  return events.toSorted((a, b) => distance(a) - distance(b));
}

function checkEvents(
  { form, budget, window, violations }: CheckResult,
  { fromNs, toNs }: Span,
  blamed: readonly SignalHistory[],
  tooShort: Span | undefined,
): readonly Told[] {
  const told = (atNs: number, what: string): Told => {
    const values = blamed
      .slice(0, MOST_VALUES)
      .map((history) => `${history.name} = ${shownValue(valueAt(history, atNs), history)}`);
    return {
      atNs,
      type: 'check',
      text: values.length === 0 ? what : `${what}: ${values.join(', ')}`,
    };
  };
  if (fromNs === toNs) return [told(fromNs, 'the check fails')];
  const isLastOfSeveral = form === 'back' && violations.length > 1;
  const which = isLastOfSeveral
    ? `the last of ${String(violations.length)} violations`
    : 'the violation';
  // Nothing has gone wrong yet when an `eventually` check starts.
  const [begins, ends] =
    form === 'eventually'
      ? ['the check starts waiting', 'the condition is met']
      : [`${which} begins`, 'the violation ends'];
  const events = [told(fromNs, begins)];
  if (tooShort !== undefined) {
    const lasted = textOfNs(tooShort.toNs - tooShort.fromNs);
    events.push(
      told(tooShort.fromNs, ends),
      told(tooShort.toNs, `the condition ends too early, after ${lasted}`),
    );
  }
  const allowedNs = budget.find(({ of }) => of === 'within')?.allowed ?? Infinity;
  const dueNs = (window?.fromNs ?? 0) + allowedNs;
  if (dueNs > fromNs && dueNs <= toNs) {
    events.push({
      atNs: dueNs,
      type: 'check',
      text: `the time limit (${textOfNs(allowedNs)}) expires`,
    });
  }
  // else it was only the window that ended, or what is known
  const hasEnded = blamed.some(
    (history) => history.fromNs.includes(toNs) && valueAt(history, toNs) !== null,
  );
  const isTold = tooShort !== undefined && tooShort.toNs >= toNs;
  return hasEnded && !isTold ? [...events, told(toNs, ends)] : events;
}
