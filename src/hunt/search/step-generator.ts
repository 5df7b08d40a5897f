import type { HuntLimits } from '../../plan/plan-hunt.ts';
import { getStepEndMs, type ScheduleStep } from '../schedule.ts';
import type { FaultCatalog } from './catalog.ts';
import { Deck, type Dice } from './dice.ts';
import { getKindUsage, type FaultOption } from './fault-options.ts';

const MAX_FLAP_CYCLES = 12;
/** The longest wait of a trigger for the lab to recover. */
const RECOVERY_WAIT_MS = 120_000;

/** Draws random steps, and places them in relation to the steps that a schedule has already. */
export class StepGenerator {
  readonly #dice: Dice;
  readonly #limits: HuntLimits;
  readonly #healthConditions: readonly string[];
  readonly #options: readonly FaultOption[];
  readonly #kinds: Deck<string>;
  readonly #decks: ReadonlyMap<string, Deck<FaultOption>>;
  readonly #origins = new WeakMap<ScheduleStep['fault'], FaultOption>();

  /** @param healthConditions the conditions that are true while the lab is healthy */
  constructor(dice: Dice, { optionsByKind }: FaultCatalog, limits: HuntLimits, healthConditions: readonly string[]) {
    this.#dice = dice;
    this.#limits = limits;
    this.#healthConditions = healthConditions;
    this.#options = [...optionsByKind.values()].flat();
    this.#kinds = new Deck([...optionsByKind.keys()], (kind) => getKindUsage(kind).weight);
    this.#decks = new Map(
      [...optionsByKind].map(([kind, options]) => [kind, new Deck(options, ({ weight = 2 }) => weight)]),
    );
  }

  /** Returns one new step, or several if the fault builds up in stages. */
  drawSteps(existing: readonly ScheduleStep[], horizonMs: number): readonly ScheduleStep[] {
    const dice = this.#dice;
    const related = existing.length === 0 ? undefined : dice.pick(existing);
    const fault = this.drawFault(dice.chance(0.35) ? related : undefined);
    const forMs = this.drawDuration(fault.kind, horizonMs);
    const step = { fault, forMs, atMs: this.#drawStart(related, horizonMs, forMs) };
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

  /** @param neighbor a step at whose nodes the fault should aim */
  drawFault(neighbor?: ScheduleStep): ScheduleStep['fault'] {
    const dice = this.#dice;
    const kind = this.#kinds.draw(dice);
    const near = (neighbor && this.#origins.get(neighbor.fault)?.near) ?? [];
    const node = near.length === 0 ? undefined : dice.pick(near);
    const nearby = node === undefined ? [] : this.#options.filter((o) => o.kind === kind && o.near.includes(node));
    const option = nearby.length > 0 ? dice.pick(nearby) : this.#decks.get(kind)!.draw(dice);
    const fault = { kind, settings: { ...option.settings, ...option.vary?.(dice) } };
    this.#origins.set(fault, option);
    return fault;
  }

  /** Durations range from a millisecond to half the horizon. Most are long, because short ones fit any schedule. */
  drawDuration(kind: string, horizonMs: number): number {
    const longestMs = Math.min(horizonMs / 2, this.#limits.longestFaultMs);
    const [fromMs, toMs] = this.#dice.pickWeighted(
      [
        [1, 1000, 20],
        [1000, longestMs, 25],
        [longestMs / 8, longestMs, 55],
      ] as const,
      ([, , weight]) => weight,
    );
    return this.clampDuration(kind, this.#dice.logBetween(fromMs, toMs));
  }

  clampDuration(kind: string, ms: number): number {
    const { minMs = 1, maxMs = Infinity } = getKindUsage(kind);
    return Math.min(Math.max(Math.round(ms), minMs), maxMs, this.#limits.longestFaultMs);
  }

  #drawStart(related: ScheduleStep | undefined, horizonMs: number, forMs: number): number {
    const dice = this.#dice;
    const anywhereMs = dice.between(Math.min(500, horizonMs / 4), Math.max(500, horizonMs - forMs) * 0.75);
    if (related === undefined || dice.chance(0.3)) return anywhereMs;
    const overlaps = this.#limits.atOnce > 1 || this.#limits.failureDomains.length > 0;
    if (overlaps && dice.chance(0.6)) return related.atMs + dice.between(0, related.forMs);
    return getStepEndMs(related) + dice.logBetween(10, horizonMs / 4);
  }

  /** Starts the step when the related step has shown its effect, or when the lab has just recovered from it. */
  #withTrigger(step: ScheduleStep, related: ScheduleStep): ScheduleStep {
    const conditions = this.#healthConditions;
    if (conditions.length === 0) return step;
    if (related.forMs >= 3000 && this.#dice.chance(0.4)) {
      const that = conditions.map((condition) => `not (${condition})`).join(' or ');
      return { ...step, atMs: related.atMs, when: { that, atMostMs: related.forMs } };
    }
    const when = { that: this.#dice.pick(conditions), atMostMs: RECOVERY_WAIT_MS };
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
