import type { HuntLimits, WrittenFault } from '../../plan/plan-hunt.ts';
import type { Plan } from '../../plan/plan.ts';
import type { Moment } from '../run-summary.ts';
import { getStepEndMs, type ScheduleStep } from '../schedule.ts';
import type { FaultCatalog } from './catalog.ts';
import { Deck, type Dice } from './dice.ts';
import { clampDuration, getFaultTimes, isSlow, listLengths, type FaultLength } from './fault-lengths.ts';
import { getKindUsage, isLiveTarget, toFaults, type FaultOption } from './fault-options.ts';
import type { LabTimers } from './lab-timers.ts';

export interface GeneratorInputs {
  readonly dice: Dice;
  readonly catalog: FaultCatalog;
  readonly limits: HuntLimits;
  readonly timers: LabTimers;
  readonly plan: Pick<Plan, 'ready' | 'settled'>;
}

const MAX_FLAP_CYCLES = 12;
/** The longest wait of a trigger for the lab to recover. */
const RECOVERY_WAIT_MS = 120_000;

/** Draws random steps, and places them in relation to the steps that a schedule has already. */
export class StepGenerator {
  readonly #dice: Dice;
  readonly #limits: HuntLimits;
  readonly #timers: LabTimers;
  readonly #healthConditions: readonly string[];
  readonly #recoveryConditions: readonly string[];
  readonly #optionsByKind: FaultCatalog['optionsByKind'];
  readonly #kinds: Deck<string>;
  /** For branches and combinations. A hunt can try few of the possible ones, so they keep to the most promising faults. */
  readonly #likelyKinds: Deck<{ readonly kind: string; readonly length: FaultLength; readonly priority: number }>;
  readonly #decks: ReadonlyMap<string, Deck<FaultOption>>;
  readonly #origins = new WeakMap<WrittenFault, FaultOption>();

  constructor({ dice, catalog: { optionsByKind }, limits, timers, plan }: GeneratorInputs) {
    this.#dice = dice;
    this.#limits = limits;
    this.#timers = timers;
    this.#healthConditions = plan.ready.that.map(({ text }) => text);
    this.#recoveryConditions = plan.settled.map(({ text }) => text).filter((text) => text.trim() !== 'true');
    this.#optionsByKind = optionsByKind;
    const kinds = [...optionsByKind.keys()];
    this.#kinds = new Deck(kinds, (kind) => getKindUsage(kind).weight);
    this.#likelyKinds = new Deck(
      kinds.flatMap((kind) =>
        listLengths(kind).flatMap(([length, priority]) => (isSlow(length) ? [] : { kind, length, priority })),
      ),
      ({ priority }) => Math.round(priority ** 2 / 2),
    );
    this.#decks = new Map(
      [...optionsByKind].map(([kind, options]) => [kind, new Deck(options, ({ weight = 2 }) => weight)]),
    );
  }

  /** Returns one new step, or several if the fault builds up in stages or hits all processes of a node. */
  drawSteps(existing: readonly ScheduleStep[], horizonMs: number): readonly ScheduleStep[] {
    const dice = this.#dice;
    const related = existing.length === 0 ? undefined : dice.pick(existing);
    const near = related !== undefined && dice.chance(0.35) ? this.#origins.get(related.fault)?.near : undefined;
    const faults = this.#drawFaults(this.#kinds.draw(dice), near);
    const fault = faults[0]!;
    const forMs = this.#drawDuration(fault.kind, horizonMs);
    const step = { fault, forMs, atMs: this.#drawStart(related, horizonMs, forMs) };
    if (faults.length > 1) return faults.map((each) => ({ ...step, fault: each }));
    if (related !== undefined && dice.chance(0.2)) return [this.#withTrigger(step, related)];
    if (forMs < 1000) return [step];
    if (fault.kind === 'impair' && dice.chance(0.25)) return this.#buildUp(step);
    if (getKindUsage(fault.kind).canFlap === true && dice.chance(0.12)) {
      const periodMs = Math.round(forMs / dice.between(2, MAX_FLAP_CYCLES));
      const onMs = Math.min(dice.logBetween(periodMs / 20, periodMs), periodMs - 1);
      return [{ ...step, flap: { onMs, offMs: periodMs - onMs } }];
    }
    // After another step, the condition could be false from the start.
    if (this.#healthConditions.length === 0 || related !== undefined || !dice.chance(0.15)) return [step];
    return [{ ...step, until: `not (${dice.pick(this.#healthConditions)})` }];
  }

  /** Returns a fault that starts at a moment of a run, or soon after it. */
  drawBranchSteps({ atMs: momentMs, nodes }: Moment, past: readonly ScheduleStep[]): readonly ScheduleStep[] {
    const dice = this.#dice;
    // A state may last for a millisecond, or until a timer expires.
    const atMs = momentMs + dice.logBetween(1, dice.chance(0.5) ? 10 : this.#timers.failoverMs / 2);
    const last = past.at(-1)!;
    // A recovery often fails if the same fault interrupts it.
    if (getStepEndMs(last) < atMs && !isLiveTarget(last.fault) && dice.chance(0.15)) {
      return [{ fault: last.fault, atMs, forMs: last.forMs }];
    }
    return this.#drawLikelySteps(atMs, dice.chance(0.5) ? nodes : []);
  }

  /** Returns a promising fault that starts during one of the steps, or while the lab recovers from it. */
  drawCombinedSteps(existing: readonly ScheduleStep[], notBeforeMs: number): readonly ScheduleStep[] {
    const dice = this.#dice;
    const active = existing.filter((step) => getStepEndMs(step) >= notBeforeMs);
    if (active.length === 0) return this.#drawLikelySteps(notBeforeMs, []);
    // A long fault has more room for others.
    const related = dice.pickWeighted(active, ({ forMs }) => Math.sqrt(forMs));
    const fromMs = Math.max(related.atMs, notBeforeMs);
    const atMs = dice.chance(0.75)
      ? dice.between(fromMs, (fromMs + getStepEndMs(related)) / 2)
      : getStepEndMs(related) + dice.logBetween(10, this.#timers.failoverMs / 4);
    return this.#drawLikelySteps(atMs, []);
  }

  #drawLikelySteps(atMs: number, near: readonly string[]): readonly ScheduleStep[] {
    const dice = this.#dice;
    const { kind, length } = this.#likelyKinds.draw(dice);
    const { forMs } = getFaultTimes(kind, length, this.#timers, this.#limits)!;
    const longestMs = length === 'long' ? forMs * 1.5 : Math.min(forMs * 25, this.#timers.failoverMs / 2);
    const variedMs = clampDuration(kind, dice.logBetween(forMs, longestMs), this.#limits);
    return this.#drawFaults(kind, near).map((fault) => ({ fault, atMs, forMs: variedMs }));
  }

  /** @param near the nodes at which the fault should aim */
  #drawFaults(kind: string, near: readonly string[] = []): readonly WrittenFault[] {
    const dice = this.#dice;
    const node = near.length === 0 ? undefined : dice.pick(near);
    const nearby = node === undefined ? [] : this.#optionsByKind.get(kind)!.filter((each) => each.near.includes(node));
    const option =
      nearby.length > 0 ? dice.pickWeighted(nearby, ({ weight = 2 }) => weight) : this.#decks.get(kind)!.draw(dice);
    const faults = toFaults(option, option.vary?.(dice));
    for (const fault of faults) this.#origins.set(fault, option);
    return faults;
  }

  /** Durations range from a millisecond to half the horizon. Most are long, because short ones fit any schedule. */
  #drawDuration(kind: string, horizonMs: number): number {
    const longestMs = Math.min(horizonMs / 2, this.#limits.longestFaultMs);
    const [fromMs, toMs] = this.#dice.pickWeighted(
      [
        [1, 1000, 20],
        [1000, longestMs, 25],
        [longestMs / 8, longestMs, 55],
      ] as const,
      ([, , weight]) => weight,
    );
    return clampDuration(kind, this.#dice.logBetween(fromMs, toMs), this.#limits);
  }

  #drawStart(related: ScheduleStep | undefined, horizonMs: number, forMs: number): number {
    const dice = this.#dice;
    // Idle time before the first step matters only to slow timers, which a short schedule does not reach.
    if (related === undefined) {
      const isLate = horizonMs > this.#timers.refreshMs && dice.chance(0.6);
      return isLate ? dice.between(500, (horizonMs - forMs) * 0.75) : dice.between(100, Math.min(2000, horizonMs / 4));
    }
    const overlaps = this.#limits.atOnce > 1 || this.#limits.failureDomains.length > 0;
    if (overlaps && dice.chance(0.6)) return related.atMs + dice.between(0, related.forMs);
    return getStepEndMs(related) + dice.logBetween(10, horizonMs / 4);
  }

  /** Starts the step when the related step has shown its effect, or when the lab has just recovered from it. */
  #withTrigger(step: ScheduleStep, related: ScheduleStep): ScheduleStep {
    const conditions = this.#healthConditions;
    if (conditions.length > 0 && related.forMs >= 3000 && this.#dice.chance(0.4)) {
      const that = conditions.map((condition) => `not (${condition})`).join(' or ');
      return { ...step, atMs: related.atMs, when: { that, atMostMs: related.forMs } };
    }
    if (this.#recoveryConditions.length === 0) return step;
    const when = { that: this.#dice.pick(this.#recoveryConditions), atMostMs: RECOVERY_WAIT_MS };
    return { ...step, atMs: getStepEndMs(related) + 1, when };
  }

  /** Impairments add up, so staggered copies with a common end make a link that gets worse and worse. */
  #buildUp(step: ScheduleStep): readonly ScheduleStep[] {
    const count = this.#dice.between(2, 4);
    return Array.from({ length: count }, (_, index) => {
      const offsetMs = Math.round((index * step.forMs) / (count + 1));
      return { ...step, atMs: step.atMs + offsetMs, forMs: step.forMs - offsetMs };
    });
  }
}
