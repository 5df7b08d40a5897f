import {
  getSignalOwner,
  type SignalHistories,
  type SignalHistory,
} from '../../check/signal-history.ts';
import type { Span } from '../../check/value-intervals.ts';
import type { Plan } from '../../plan/plan.ts';
import { getSignalPaths } from '../../scenario/expression/evaluate.ts';
import type { SignalValue } from '../../scenario/expression/ast.ts';
import type { Report } from '../report.ts';
import { findBadValues } from './bad-values.ts';
import { MIXED_VALUE, type PageLane } from './page-data.ts';

/**
 * A lane with more changes is reduced to buckets. The limit is well above the width of a screen, to allow zooming in.
 */
const MAX_STEPS = 20_000;
/** The limit for all lanes together, and the minimum that each lane gets when there are very many. */
const MAX_TOTAL_STEPS = 800_000;
const MIN_STEPS_PER_LANE = 3000;
/** A signal that the scenario does not reference gets no lane if it changes more often than this. */
const MAX_UNREFERENCED_CHANGES = 400;

interface LaneSource {
  readonly histories: SignalHistories;
  readonly plan: Plan;
  readonly report: Report;
  readonly span: Span;
}

/** Builds a lane for each state, count and boolean signal that changed or that a check or measure reads. */
export function buildLanes({ histories, plan, report, span }: LaneSource): PageLane[] {
  const referenced = referencedSignals(plan);
  const probes = new Set(plan.probes.map(({ id }) => id));
  const lanes: PageLane[] = [];
  for (const history of histories.values()) {
    const type = history.declared?.valueType;
    if (type !== 'boolean' && type !== 'count' && type !== 'state') continue;
    const steps = laneSteps(history, span);
    const isReferenced = referenced.has(history.name);
    const changes = steps.length / 2 - 1;
    // A probe's loss and delay are shown as plots. Its per-packet signals get a lane only if the scenario references
    // them.
    if (!isReferenced && type !== 'state' && probes.has(getSignalOwner(history.name))) continue;
    if (!isReferenced && (changes < 1 || changes > MAX_UNREFERENCED_CHANGES)) continue;
    const described = report.signals.find((signal) => signal.name === history.name);
    lanes.push({
      name: history.name,
      owner: getSignalOwner(history.name),
      about: described?.about ?? '',
      type,
      unit: described?.unit ?? '',
      summary: described?.summary.text ?? '',
      isReferenced,
      badValues: findBadValues({ name: history.name, type, steps }, plan),
      steps,
    });
  }
  const maxSteps = Math.max(
    MIN_STEPS_PER_LANE,
    Math.min(MAX_STEPS, Math.floor(MAX_TOTAL_STEPS / lanes.length)),
  );
  return lanes.map((lane) => ({ ...lane, steps: limitSteps([...lane.steps], span, maxSteps) }));
}

/** Returns the signals that checks, measures, `ready` and `settled` read. */
export function referencedSignals(plan: Plan): ReadonlySet<string> {
  const read = [...plan.ready.that, ...plan.settled, ...plan.measures, ...plan.checks];
  return new Set(read.flatMap(({ expression }) => getSignalPaths(expression)));
}

/** Returns the part of a history that lies in the span. The first step is moved to the start of the span. */
export function laneSteps({ fromNs, values }: SignalHistory, span: Span): SignalValue[] {
  const startMs = span.fromNs / 1e6;
  const steps: SignalValue[] = [];
  fromNs.forEach((at, i) => {
    const toNs = fromNs[i + 1] ?? Infinity;
    if (toNs <= span.fromNs || at > span.toNs) return;
    if (steps.length === 0 && at > span.fromNs) steps.push(startMs, null);
    steps.push(Math.max(startMs, Math.round(at / 1e3) / 1e3), values[i] ?? null);
  });
  return steps.length === 0 ? [startMs, null] : steps;
}

/** Returns the steps unchanged, or reduced to buckets if there are too many. */
export function limitSteps(
  steps: SignalValue[],
  span: Span,
  maxSteps: number = MAX_STEPS,
): SignalValue[] {
  return steps.length / 2 - 1 > maxSteps ? bucketSteps(steps, span, maxSteps / 2) : steps;
}

/** Reduces each bucket to one value: the value that lasted for the whole bucket, or `MIXED_VALUE`. */
function bucketSteps(steps: readonly SignalValue[], span: Span, buckets: number): SignalValue[] {
  const widthMs = (span.toNs - span.fromNs) / 1e6 / buckets;
  const out: SignalValue[] = [];
  let next = 0;
  let current: SignalValue = null;
  for (let bucket = 0; bucket < buckets; bucket += 1) {
    const fromMs = span.fromNs / 1e6 + bucket * widthMs;
    let shown: SignalValue | undefined = next > 0 ? current : undefined;
    for (; next < steps.length && Number(steps[next]) < fromMs + widthMs; next += 2) {
      current = steps[next + 1] ?? null;
      const startsHere = shown === undefined || Number(steps[next]) === fromMs;
      shown = startsHere || shown === current ? current : MIXED_VALUE;
    }
    if (out.length === 0 || out.at(-1) !== shown) out.push(fromMs, shown ?? null);
  }
  return out;
}
