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
import type { PageLane } from './page-data.ts';

/** More changes than this become buckets. A page draws as many as its screen has columns: the rest is there for who zooms in. */
const MAX_STEPS = 20_000;
/** the same for all lanes together, and what each of very many has all the same */
const MAX_TOTAL_STEPS = 800_000;
const MIN_STEPS_PER_LANE = 3000;
/** a signal that nobody asked about and that changes more often says nothing as a lane */
const MAX_UNREFERENCED_CHANGES = 400;
/** the value of a bucket in which more than one value was held */
export const MIXED_BUCKET = '~';

interface LaneSource {
  readonly histories: SignalHistories;
  readonly plan: Plan;
  readonly report: Report;
  readonly span: Span;
}

/**
 * The signals that are drawn as lanes: states, counts and conditions that a check or a measure reads, or that changed.
 */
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
    // loss and delay of a probe are plots; one value a packet is no lane unless a check asks for it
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
      asked: isReferenced,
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

/** What checks, measures, ready and settled read. */
export function referencedSignals(plan: Plan): ReadonlySet<string> {
  const read = [...plan.ready.that, ...plan.settled, ...plan.measures, ...plan.checks];
  return new Set(read.flatMap(({ expression }) => getSignalPaths(expression)));
}

/** What of it lies in the span; the first step is moved to its start. */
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

/** As they are, or bucketed where there are more than can be seen. */
export function limitSteps(
  steps: SignalValue[],
  span: Span,
  maxSteps: number = MAX_STEPS,
): SignalValue[] {
  return steps.length / 2 - 1 > maxSteps ? bucketSteps(steps, span, maxSteps / 2) : steps;
}

/** One value a bucket: the one that was held all through it, or MANY. */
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
      shown = startsHere || shown === current ? current : MIXED_BUCKET;
    }
    if (out.length === 0 || out.at(-1) !== shown) out.push(fromMs, shown ?? null);
  }
  return out;
}
