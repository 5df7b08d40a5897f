import { increment } from '../../../base/collections/maps.ts';
import type { WrittenFault } from '../../../experiment/plan/plan-hunt.ts';
import type { RunSummary } from '../run-summary.ts';
import type { ScheduleStep } from '../schedule.ts';
import type { GeneratorInputs } from './burst-generator.ts';
import { getFaultTimes, isSilent, isSlow, listLengths } from './fault-lengths.ts';
import { isLiveTarget, toFaults, type FaultOption } from './fault-options.ts';
import type { TargetClasses } from './target-classes.ts';
import type { FaultLength } from '../../../plugins/fault/fault-traits.ts';

/** One case of the pass: a fault on one class of targets, for one length. */
export interface PassCase {
  /** Several faults start and end together, one for each daemon of a node. */
  readonly faults: readonly WrittenFault[];
  readonly length: FaultLength;
  /** A case is `skipped` if its fault has had no effect in another run, and `invalid` if it does not fit the limits. */
  status: 'not-run' | 'tested' | 'inconclusive' | 'skipped' | 'invalid';
}

export interface PassInputs extends Omit<GeneratorInputs, 'isValid'> {
  readonly classes: TargetClasses;
}

interface RankedCase extends PassCase {
  readonly option: FaultOption;
  priority: number;
}

/** A case that costs this many runs without faults has half the priority. */
const AFFORDABLE_COST_RATIO = 5;

/** Tries each kind of fault on each class of targets once, for a time below and above the lab's timers. */
export class SystematicPass {
  /** The most promising case comes first. */
  readonly cases: readonly PassCase[];
  readonly #inputs: PassInputs;
  readonly #queue: PassCase[];
  #nextIndex = 0;

  constructor(inputs: PassInputs) {
    this.#inputs = inputs;
    this.cases = interleave(listCases(inputs), inputs.classes);
    this.#queue = [...this.cases];
  }

  get isOver(): boolean {
    return this.#nextIndex >= this.#queue.length;
  }

  /** @param isLikelyKnown moves a case to the end of the pass, because it would probably repeat a known failure */
  take(
    isLikelyKnown: (steps: readonly ScheduleStep[]) => boolean,
  ): { readonly passCase: PassCase; readonly steps: readonly ScheduleStep[] } | undefined {
    const { timers, limits } = this.#inputs;
    while (!this.isOver) {
      const passCase = this.#queue[this.#nextIndex++]!;
      const steps = passCase.faults.map((fault) => ({
        fault,
        ...getFaultTimes(fault.kind, passCase.length, timers, limits)!,
      }));
      if (this.#nextIndex > this.cases.length || !isLikelyKnown(steps)) return { passCase, steps };
      this.#queue.push(passCase);
    }
    return undefined;
  }

  learn(passCase: PassCase, step: ScheduleStep, summary: RunSummary): void {
    passCase.status = summary.outcome === 'inconclusive' || summary.blamedSteps.length > 0 ? 'inconclusive' : 'tested';
    // The reaction to a degraded link has no end.
    const isOutage = isSilent(step.fault.kind) && step.fault.kind !== 'impair';
    if (passCase.length === 'long' && isOutage) this.#inputs.timers.learn(step, summary);
  }
}

function listCases({ catalog, classes, timers, limits, dice }: PassInputs): RankedCase[] {
  // The roles are known, so a fixed name is as good as `now`.
  const options = [...catalog.optionsByKind.values()].flat().filter((each) => each.isExample ?? !isLiveTarget(each));
  const candidates = options.flatMap((option) =>
    (option.typical ?? [option.vary?.(dice)]).map((more) => ({ option, faults: toFaults(option, more) })),
  );
  const byClass = Map.groupBy(candidates, ({ faults }) => faults.map((fault) => classes.getKey(fault, 'equal')).join());
  return [...byClass.values()].flatMap((members) => {
    const { option, faults } = dice.pick(members);
    const hitsLeader = option.near.some((name) => classes.leaders.has(name));
    const importance = (option.weight ?? 2) * (hitsLeader && option.shape !== 'group' ? 1.3 : 1);
    const cases = listLengths(option.kind).flatMap(([length, priority]) => {
      const times = getFaultTimes(option.kind, length, timers, limits);
      // Slow timers act on the state that the other nodes keep, and a group leaves few of them.
      if (times === undefined || (option.shape === 'group' && isSlow(length))) return [];
      const costRatio = 1 + (times.atMs + times.forMs) / timers.baseCostMs;
      // Chance decides between equals, so that short hunts with different seeds try different cases.
      const luck = dice.between(90, 110);
      const rank = (priority * importance * luck) / (1 + (costRatio / AFFORDABLE_COST_RATIO) ** 3);
      return { times, ranked: { option, faults, length, priority: rank, status: 'not-run' as const } };
    });
    // The limits can make two lengths equal.
    return [...Map.groupBy(cases, ({ times }) => `${times.atMs} ${times.forMs}`).values()].map(
      (same) => same.at(-1)!.ranked,
    );
  });
}

/** Lowers the priority of each case by the number of better cases that resemble it, so that a short hunt has variety. */
function interleave(cases: RankedCase[], classes: TargetClasses): readonly RankedCase[] {
  const getFamily = ({ option, length }: RankedCase): string => [option.kind, option.shape, length].join();
  // Each key comes with the strength of its discount.
  const resemblances: readonly (readonly [(each: RankedCase) => string, number])[] = [
    [(each) => `${getFamily(each)} ${classes.getKey(each.faults[0]!, 'similar')}`, 0.2],
    [
      (each) => JSON.stringify([getFamily(each), each.option.settings['service'], each.option.settings['process']]),
      0.15,
    ],
    [getFamily, 0.2],
    [({ option }) => option.near.join(), 0.15],
  ];
  const sort = (): RankedCase[] => cases.sort((a, b) => b.priority - a.priority);
  for (const [getKey, strength] of resemblances) {
    const counts = new Map<string, number>();
    for (const each of sort()) {
      const key = getKey(each);
      increment(counts, key);
      each.priority /= counts.get(key)! ** strength;
    }
  }
  return sort();
}
