import { formatFailureSentence } from '../check/failure-sentence.ts';
import { isUsable } from '../check/is-usable.ts';
import {
  buildSignalHistories,
  getSignalValueAt,
  type SignalHistories,
  type SignalHistory,
} from '../check/signal-history.ts';
import { groupBy } from '../collections/group-by.ts';
import { hashText } from '../collections/hash-text.ts';
import { unique } from '../collections/lists.ts';
import { getOrCreate } from '../collections/maps.ts';
import type { RunEvent } from '../events/events.ts';
import { listAssertionObservers } from '../plan/assertion-observers.ts';
import { BUILT_IN_CHECKS } from '../plan/built-in-checks.ts';
import { isRunEnd } from '../plan/earlier-moments.ts';
import type { Plan } from '../plan/plan.ts';
import { getClaims } from '../report/report-claims.ts';
import type { Report, ReportCheck, ReportSpan } from '../report/report.ts';
import type { SignalValue } from '../scenario/expression/ast.ts';
import { evaluate, getSignalPaths } from '../scenario/expression/evaluate.ts';
import { NS_PER_MS } from '../scenario/units.ts';
import type { RunSummary } from './run-summary.ts';
import { getStepId, withoutStepSuffix, type Schedule } from './schedule.ts';

export interface RunRecords {
  readonly report: Report;
  readonly events: readonly RunEvent[];
  /** The log files, such as `r1/zebra.log`, in the same order on every machine. */
  readonly logFiles: readonly string[];
  readonly readLog: (file: string) => string;
}

const MAX_VALUES_PER_SIGNAL = 32;
/** A changed signal is paired with this many other changed signals at most, so that large labs stay cheap. */
const MAX_PAIRED_SIGNALS = 16;
const MAX_FEATURES = 4000;
const MAX_CHANGES = 24;

/** @param plan the plan of the user's scenario */
export function summarizeRun(records: RunRecords, schedule: Schedule, plan: Plan): RunSummary {
  const { report, events, logFiles } = records;
  const { verdict, checks, run } = report;
  const failed = groupBy(
    checks.filter(({ outcome }) => outcome === 'fail'),
    ({ name }) => withoutStepSuffix(name),
  );
  const claims = getClaims(report);
  const decisive = claims.find(({ isDecisive }) => isDecisive === true);
  const passed = isUsable(claims, 'pass') ? checks.filter(({ outcome }) => outcome === 'pass') : [];
  const histories = buildSignalHistories(events, new Set(plan.observers.map(({ id }) => id)));
  const blamed = verdict.outcome === 'pass' ? [] : findBlamedSteps(report, histories);
  const unhealthyAtMs = findOutageMs(plan, histories);
  const discrete = [...histories.values()].filter(({ declared }) =>
    ['boolean', 'state', 'count'].includes(declared?.valueType ?? ''),
  );
  return {
    outcome: verdict.outcome === 'not-clean' ? 'inconclusive' : verdict.outcome,
    reason: verdict.judgement,
    ...(decisive !== undefined && {
      cause: `${decisive.cause} ${decisive.about === 'check' ? withoutStepSuffix(decisive.name ?? '') : decisive.about}`,
    }),
    isComplete: run.endReason === 'completed',
    labMs: run.durationMs,
    failures: [...failed].map(([check, [first]]) => ({
      check,
      // The description of a crash ends with the daemon's last output. The report of the run has it.
      sentence: formatFailureSentence({ ...first!, name: check }).replace(/\. Last output: .*$/su, ''),
      atMs: first!.violations[0]?.toMs ?? null,
      ...findDecision(first!, plan),
    })),
    passedChecks: unique(passed.map(({ name }) => withoutStepSuffix(name))),
    steps: schedule.steps.map((_, index) => findStepTimes(report, getStepId(index))),
    blamedSteps: [...schedule.steps.keys()].filter((index) => blamed.includes(getStepId(index))),
    ...(unhealthyAtMs !== undefined && { unhealthyAtMs }),
    goals: [
      ...(report.reached ?? []).map(({ name, outcome }) => ({
        name,
        type: 'reached' as const,
        isMet: outcome === 'reached',
      })),
      ...listAssertionGoals(events, plan),
    ],
    ...traceSignals(discrete),
    logMessages: hashLogMessages(records),
    logFiles: schedule.steps.length === 0 ? [...logFiles] : [],
  };
}

/** Returns the steps that did not work as planned, or that changed the lab before a reaction could be observed. */
function findBlamedSteps(report: Report, histories: SignalHistories): readonly string[] {
  const faulty = getClaims(report).filter(
    ({ about, outcome, cause }) =>
      (about === 'step' || about === 'fault') && outcome !== 'pass' && cause !== 'no-evidence',
  );
  // Missing data is never blamed on a step, because it can hide a failure.
  const cutShort = report.checks
    .filter(({ form, outcome }) => (form === 'back' || form === 'eventually') && outcome === 'inconclusive')
    .flatMap(({ signals, window }) =>
      window !== null && signals.every((name) => isKnown(histories.get(name), window)) ? window : [],
    );
  const interfering = report.faults.filter(({ startMs, endMs }) =>
    cutShort.some(({ fromMs, toMs }) =>
      [startMs, endMs].some((atMs) => atMs !== null && fromMs < atMs && atMs <= toMs),
    ),
  );
  return [...faulty.flatMap(({ name }) => name ?? []), ...interfering.map(({ step }) => step)];
}

/** The first violation decides an invariant without a budget. A crash or a violated assertion is final too. */
function findDecision({ name, form, violations: [first] }: ReportCheck, { checks }: Plan): { decidedAtMs?: number } {
  const planned = checks.find((check) => check.name === name);
  const isInvariant = planned !== undefined && 'during' in planned && !isRunEnd(planned.during.from);
  const hasBudget = planned?.form === 'always' && Object.keys(planned.budget).length > 0;
  const isFinal = isInvariant ? !hasBudget : form === 'settled' && name !== BUILT_IN_CHECKS.settled.name;
  return isFinal && first !== undefined ? { decidedAtMs: first.fromMs } : {};
}

function findOutageMs({ ready }: Plan, histories: SignalHistories): number | undefined {
  const timesNs = ready.that.flatMap(({ expression }) => {
    const changesNs = getSignalPaths(expression).flatMap((path) => histories.get(path)?.fromNs ?? []);
    const isFalseAt = (atNs: number): boolean =>
      atNs > 0 && evaluate(expression, (path) => getSignalValueAt(histories.get(path), atNs)) === false;
    return changesNs.sort((a, b) => a - b).find(isFalseAt) ?? [];
  });
  return timesNs.length === 0 ? undefined : Math.min(...timesNs) / NS_PER_MS;
}

function isKnown(history: SignalHistory | undefined, { fromMs, toMs }: ReportSpan): boolean {
  const changes = (history?.fromNs ?? []).filter((atNs) => atNs > fromMs * NS_PER_MS && atNs <= toMs * NS_PER_MS);
  return [fromMs * NS_PER_MS, ...changes].every((atNs) => getSignalValueAt(history, atNs) !== null);
}

function findStepTimes({ faults }: Report, id: string): RunSummary['steps'][number] {
  const { startMs = null, endMs = null } = faults.find(({ step }) => step === id) ?? {};
  if (startMs === null || endMs === null) return null;
  return { atMs: Math.round(startMs), forMs: Math.max(1, Math.round(endMs - startMs)) };
}

function listAssertionGoals(events: readonly RunEvent[], plan: Plan): RunSummary['goals'] {
  const assertions = events.filter((event) => event.type === 'assertion');
  return listAssertionObservers(plan).flatMap(({ id, nodes }) => {
    const required = assertions.filter(
      ({ node, kind }) => nodes.includes(node) && kind !== 'unreachable' && kind !== 'always-or-unreachable',
    );
    return [...groupBy(required, ({ kind, message }) => `${id} ${kind}: ${message}`)].map(([name, group]) => ({
      name,
      type: 'assertion' as const,
      isMet: group.some(({ state }) => state === 'satisfied' || state === 'violated'),
    }));
  });
}

/** Follows the signals from t = 0, and notes which values occur while which other signals differ from their start. */
function traceSignals(histories: readonly SignalHistory[]): Pick<RunSummary, 'values' | 'combinations' | 'changes'> {
  const initial = new Map(histories.map((history) => [history.name, getSignalValueAt(history, 0)]));
  const values = new Map([...initial].map(([name, value]) => [name, new Set(value === null ? [] : [String(value)])]));
  const timeline = histories
    .flatMap(({ name, fromNs, values }) => fromNs.map((atNs, i) => ({ name, atNs, value: values[i] ?? null })))
    .filter(({ atNs }) => atNs > 0)
    .sort((a, b) => a.atNs - b.atNs);
  const changed = new Map<string, number>();
  const combinations = new Set<number>();
  const changes = new Map<string, number>();
  for (const { name, atNs, value } of timeline) {
    const seen = getOrCreate(values, name, () => new Set());
    if (value !== null && seen.size < MAX_VALUES_PER_SIGNAL) seen.add(String(value));
    changed.delete(name);
    const feature = hashText(`${name}=${toBucket(value)}`);
    if (combinations.size < MAX_FEATURES) {
      combinations.add(feature);
      for (const other of changed.values()) combinations.add((feature + other) | 0);
    }
    if (value !== initial.get(name) && changed.size < MAX_PAIRED_SIGNALS) changed.set(name, feature);
    const condition = toCondition(name, value);
    if (condition !== undefined && !changes.has(condition)) changes.set(condition, atNs / NS_PER_MS);
  }
  const spacing = Math.ceil(changes.size / MAX_CHANGES);
  return {
    values: [...values].map(([name, seen]) => [name, [...seen]]),
    combinations: [...combinations],
    changes: [...changes].flatMap(([condition, atMs], i) => (i % spacing === 0 ? { condition, atMs } : [])),
  };
}

/** Counters grow without limit, so only their order of magnitude can be new. */
function toBucket(value: SignalValue): string {
  return typeof value === 'number' && value > 4 ? `2^${Math.ceil(Math.log2(value))}` : String(value);
}

function toCondition(name: string, value: SignalValue): string | undefined {
  if (typeof value === 'boolean') return value ? name : `not ${name}`;
  if (value === null || (typeof value === 'number' && value > 4)) return undefined;
  return `${name} == ${JSON.stringify(value)}`;
}

function hashLogMessages({ logFiles, readLog }: RunRecords): number[] {
  const hashes = new Set<number>();
  for (const file of logFiles) {
    const daemon = file.slice(file.indexOf('/'));
    for (const line of readLog(file).split('\n')) {
      // Words with a digit are times, addresses, counters and IDs.
      const words = line
        .slice(0, 300)
        .split(/[\s,=]+/u)
        .filter((word) => !/\d/u.test(word) && !/^(?:[A-Z][a-z]{2})?$/u.test(word));
      if (words.length > 0 && hashes.size < MAX_FEATURES) hashes.add(hashText(`${daemon} ${words.join(' ')}`));
    }
  }
  return [...hashes];
}
