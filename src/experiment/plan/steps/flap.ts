import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';
import type { FaultSpan } from '../../../plugins/fault/fault.ts';
import { createRandomStream } from '../../../plugins/fault/random.ts';
import type { StepData } from '../../../input/scenario/schema/schema-step.ts';
import { formatDuration } from '../../../input/scenario/units.ts';
import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import { parseDistributionAt, type DurationDistribution } from './distribution.ts';
import { parseDurationAt, type PlanContext } from '../plan-context.ts';
import { getSeedHint } from './step-hints.ts';
import type { StepWindow } from './timed-step.ts';

/** More changes than this in one window indicate a wrong unit. */
const MAX_TRANSITIONS = 100_000;
/** Random periods are raised to this minimum, because shorter ones are not worth two transitions. */
const MIN_PERIOD_NS = 1_000_000;

/**
 * Returns the periods in which a step's faults are active: the whole step, or the `on` periods if the step has `flap`.
 * The last period ends with the step at the latest.
 */
export function planActivePeriods(
  context: PlanContext,
  path: YamlPath,
  step: StepData,
  { id, startNs, endNs, randomKey }: StepWindow & { readonly randomKey: string },
): readonly FaultSpan[] | undefined {
  if (step.flap === undefined) return [{ fromNs: startNs, toNs: endNs }];
  const flapPath = [...path, 'flap'];
  const onDuration = parsePeriod(context, [...flapPath, 'on'], step.flap.on);
  const offDuration = parsePeriod(context, [...flapPath, 'off'], step.flap.off);
  if (onDuration === undefined || offDuration === undefined) return undefined;
  if (typeof onDuration === 'number' && onDuration >= endNs - startNs) {
    context.problems.add([...flapPath, 'on'], `the fault would not flap: the step ends before the first 'off' period`, {
      hint: getSeedHint(context, [id], `the step lasts ${formatDuration(endNs - startNs)}`),
    });
    return undefined;
  }
  const random = createRandomStream(context.seed, 'flap', randomKey);
  const spans: FaultSpan[] = [];
  for (let fromNs = startNs; fromNs < endNs;) {
    if (2 * spans.length > MAX_TRANSITIONS) {
      context.problems.add(
        flapPath,
        `the fault would flap too often: a step can have at most ${MAX_TRANSITIONS} changes`,
      );
      return undefined;
    }
    const toNs = fromNs + drawDuration(onDuration, random);
    spans.push({ fromNs, toNs: Math.min(toNs, endNs) });
    fromNs = toNs + drawDuration(offDuration, random);
  }
  return spans;
}

function drawDuration(length: number | DurationDistribution, random: RandomGenerator): number {
  if (typeof length === 'number') return length;
  return Math.max(MIN_PERIOD_NS, Math.round(length(random)));
}

/** Parses a duration or a distribution of durations. */
function parsePeriod(context: PlanContext, path: YamlPath, text: string): number | DurationDistribution | undefined {
  const distribution = parseDistributionAt(context, path, text);
  if (distribution !== 'none') return distribution;
  return parseDurationAt(context, path, text, { positive: true });
}
