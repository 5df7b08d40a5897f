import { joinFirst, compareText, unique } from '../../../base/collections/lists.ts';
import type { AssertionEvent, AssertionKind, AssertionOutputEvent } from '../../../model/events/assertion-events.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import { listAssertionObservers, type AssertionObserver } from '../../../experiment/plan/assertion-observers.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import { formatCount, formatNs } from '../../../base/text/format.ts';
import type { CheckResult } from '../result.ts';
import type { RunTimes } from '../log/run-times.ts';

const MAX_LISTED_ITEMS = 5;

const EXPECTATIONS: Readonly<Record<AssertionKind, string>> = {
  always: 'the assertion is reached, and is true every time',
  'always-or-unreachable': 'the assertion is true every time that it is reached',
  sometimes: 'the assertion is true at least once',
  reachable: 'the assertion is reached at least once',
  unreachable: 'the assertion is never reached',
};

/** The fields that are the same in all checks of this file. They read no signals and have no limits. */
const BASE_RESULT = {
  form: 'settled',
  margin: null,
  notes: [],
  known: null,
  window: null,
  violations: [],
  unknownNs: 0,
  budget: [],
  signals: [],
} as const;

type Timed<Event> = Event & { readonly t: number };

/**
 * Evaluates the assertions that programs in the nodes reported. Each `assertions` observer has one check that its
 * output is complete, and one check for each assertion.
 */
export function evaluateAssertions(
  plan: Pick<Plan, 'observers'>,
  events: readonly RunEvent[],
  times: Pick<RunTimes, 'reason'>,
): readonly CheckResult[] {
  return listAssertionObservers(plan).flatMap((observer) => {
    const nodes = new Set(observer.nodes);
    const assertions = selectEvents(events, 'assertion').filter(({ node }) => nodes.has(node));
    const outputs = selectEvents(events, 'assertion-output').filter(({ node }) => nodes.has(node));
    const problems = findOutputProblems(observer, outputs, assertions.length > 0);
    const doubt = problems[0] ?? (times.reason === 'completed' ? undefined : 'the run ended early');
    const messages = new Set(assertions.map(({ message }) => message));
    const unusedOptional =
      observer.optional === true ? [] : (observer.optional ?? []).filter((entry) => !messages.has(entry));
    const checks = [...Map.groupBy(assertions, ({ kind, message }) => `${observer.id} ${kind}: ${message}`)]
      .map(([name, group]) => evaluateAssertion(name, group, observer, doubt, unusedOptional))
      // The earliest violation becomes the headline of the run, because it may have caused the others.
      .sort((a, b) => getViolationNs(a) - getViolationNs(b) || compareText(a.name, b.name));
    return [toOutputCheck(observer, outputs, problems, checks.length), ...checks];
  });
}

function getOutputCheckName(observer: string): string {
  return `${observer} output is complete`;
}

/**
 * An SDK without a catalog reports an assertion only when it is reached. If the assertion need not be reached, complete
 * output shows that it passed. Returns the name of the check that decides about an absent check.
 */
export function findStandInCheck(name: string): string {
  const [observer = '', kind] = name.split(/:? /u, 2);
  return kind === 'unreachable' || kind === 'always-or-unreachable' ? getOutputCheckName(observer) : name;
}

function getViolationNs({ violations }: CheckResult): number {
  return violations[0]?.fromNs ?? Number.MAX_SAFE_INTEGER;
}

/** Returns the reasons why a violation could have gone unnoticed. */
function findOutputProblems(
  { nodes }: AssertionObserver,
  outputs: readonly AssertionOutputEvent[],
  hasAssertions: boolean,
): readonly string[] {
  const listNodesWithout = (wanted: AssertionOutputEvent['status']): readonly string[] => {
    const found = new Set(outputs.filter(({ status }) => status === wanted).map(({ node }) => node));
    return nodes.filter((node) => !found.has(node));
  };
  const incomplete = outputs.filter(({ status }) => status === 'incomplete');
  const silent = listNodesWithout('started').filter((name) => !incomplete.some(({ node }) => node === name));
  const unread = listNodesWithout('closed');
  const problems = [
    ...incomplete.map(({ node, problem }) => `${node}: ${problem ?? 'the output is incomplete'}`),
    ...(unread.length > 0 ? [`the output of ${joinFirst(unread, MAX_LISTED_ITEMS)} was not read to its end`] : []),
    ...(silent.length > 0
      ? [
          `no program in ${joinFirst(silent, MAX_LISTED_ITEMS)} wrote a line. Check that the SDK is enabled and that an assertion runs`,
        ]
      : []),
  ];
  return problems.length > 0 || hasAssertions ? problems : ['the programs declared and reached no assertion'];
}

function toOutputCheck(
  { id, nodes }: AssertionObserver,
  outputs: readonly AssertionOutputEvent[],
  problems: readonly string[],
  assertionCount: number,
): CheckResult {
  const invalidLines = outputs.flatMap(({ node, line }) =>
    line === undefined ? [] : `invalid line on ${node}: ${line}`,
  );
  return {
    ...BASE_RESULT,
    name: getOutputCheckName(id),
    ...(problems.length === 0 ? { outcome: 'pass' } : { outcome: 'inconclusive', cause: 'invalid-output' }),
    expected: 'every node writes valid assertion lines, and none is lost',
    observed: problems[0] ?? `${formatCount(assertionCount, 'assertion')} from ${formatCount(nodes.length, 'node')}`,
    notes: problems.slice(0, MAX_LISTED_ITEMS),
    quotes: invalidLines.slice(0, MAX_LISTED_ITEMS),
  };
}

/**
 * @param doubt The reason why a violation could have gone unnoticed, if there is one.
 * @param unusedOptional The entries of `optional` that match no assertion.
 */
function evaluateAssertion(
  name: string,
  events: readonly Timed<AssertionEvent>[],
  { optional = [] }: AssertionObserver,
  doubt: string | undefined,
  unusedOptional: readonly string[],
): CheckResult {
  const { kind, message, location } = events[0]!;
  const base = { ...BASE_RESULT, name, expected: EXPECTATIONS[kind] };
  const violations = events.filter(({ state }) => state === 'violated');
  if (violations.length > 0) {
    const spans = violations.map(({ t }) => ({ fromNs: t, toNs: t }));
    return { ...base, ...describeHits(violations), outcome: 'fail', window: spans[0] ?? null, violations: spans };
  }
  const satisfied = events.filter(({ state }) => state === 'satisfied');
  const miss = events.some(({ state }) => state === 'unsatisfied') ? 'never true' : 'never reached';
  const description = satisfied.length > 0 ? describeHits(satisfied) : { observed: miss + formatLocation(location) };
  const canBeViolated = kind !== 'sometimes' && kind !== 'reachable';
  if (doubt !== undefined && (canBeViolated || satisfied.length === 0)) {
    return { ...base, ...description, outcome: 'inconclusive', notes: [doubt] };
  }
  const mustBeSatisfied = kind !== 'always-or-unreachable' && kind !== 'unreachable';
  if (satisfied.length > 0 || !mustBeSatisfied) return { ...base, ...description, outcome: 'pass' };
  if (optional === true || optional.includes(message)) {
    return { ...base, observed: `${description.observed}, which 'optional' allows`, outcome: 'pass' };
  }
  const misspelled = suggestName(message, unusedOptional);
  const hint =
    misspelled === undefined
      ? "If a run may miss it, add its message to the observer's 'optional' list"
      : `'${misspelled}' in 'optional' matches no assertion; did you mean '${message}'?`;
  const note = `it was ${description.observed}. ${hint}`;
  return { ...base, ...description, outcome: 'inconclusive', notes: [note] };
}

/** Describes the first of several events with the same state, and names the other nodes. */
function describeHits(events: readonly Timed<AssertionEvent>[]): Pick<CheckResult, 'observed' | 'quotes'> {
  const { t, node, kind, state, location } = events[0]!;
  const result = kind === 'reachable' || kind === 'unreachable' ? 'reached' : String(state === 'satisfied');
  const time = t >= 0 ? `at ${formatNs(t)}` : 'before the lab was ready';
  const others = unique(events.map((event) => event.node)).slice(1);
  const rest = others.length === 0 ? '' : `, and later on ${joinFirst(others, MAX_LISTED_ITEMS)}`;
  return {
    observed: `${state === 'violated' ? 'the assertion was ' : ''}${result} on ${node} ${time}${formatLocation(location)}${rest}`,
    quotes: events
      .slice(0, state === 'violated' ? MAX_LISTED_ITEMS : 1)
      .flatMap((event) => (event.details === undefined ? [] : `details on ${event.node}: ${event.details}`)),
  };
}

function formatLocation(location: string): string {
  return location === '' ? '' : ` (${location})`;
}
