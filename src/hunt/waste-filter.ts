import { maxOf } from '../collections/lists.ts';
import { increment } from '../collections/maps.ts';
import type { WrittenFault } from '../plan/plan-hunt.ts';
import { isMap } from '../scenario/is-map.ts';
import { getSimilarityKey, withoutStrength } from './findings/fault-patterns.ts';
import type { HuntedLab } from './hunted-lab.ts';
import type { RunSummary } from './run-summary.ts';
import { getStepEndMs, type Schedule, type ScheduleStep } from './schedule.ts';

/** The verification of these kinds needs a reaction of the lab, such as a matching frame or a read of the clock. */
const REACTIVE_KINDS: ReadonlySet<string> = new Set([
  ...['bgp-reset', 'clock-skew', 'disk-slow', 'dns', 'drop', 'duplicate-ip', 'loop', 'mac-flapping', 'move'],
  ...['refuse', 'rogue-vrrp', 'storm', 'superior-bpdu', 'topology-change'],
]);

/** The first estimate of how long a lab is disturbed after a fault. */
const SETTLING_MS = 10_000;
/** A trigger can see a change this much later than it happened, because a probe must first time out. */
const TRIGGER_LAG_MS = 2000;
/** A fault that may have been too short is tried again only if it is this many times as long. */
const RETRY_FACTOR = 4;

/**
 * Rejects the schedules that would probably be inconclusive, because a step would have no effect or would not start.
 * Its answers depend only on the results that it has been given.
 */
export class WasteFilter {
  readonly #lab: HuntedLab;
  #settlingMs = SETTLING_MS;
  /** The shortest duration that is still worth trying, for the faults that had no effect by themselves. */
  readonly #minDurationsMs = new Map<string, number>();
  /** For each reactive fault, by role, the shortest duration with which it has had an effect. */
  readonly #effectiveDurationsMs = new Map<string, number>();
  /** The time that a fault needs to make a `ready` condition false. */
  readonly #outageDelaysMs = new Map<string, number>();
  readonly #wastedCombinations = new Set<string>();
  /** How often each trigger has fired, and how often it has not. */
  readonly #firedCounts = new Map<string, number>();
  readonly #missedCounts = new Map<string, number>();

  constructor(lab: HuntedLab) {
    this.#lab = lab;
  }

  learn({ steps }: Schedule, summary: RunSummary): void {
    for (const [index, step] of steps.entries()) {
      const times = summary.steps[index];
      if (times != null && !summary.blamedSteps.includes(index)) {
        if (summary.isComplete) this.#learnEffect(step, times.forMs);
      } else if (summary.failures.length === 0 && summary.isComplete) {
        // After a failure, such as a crash, a step can miss its target although it is usable.
        this.#learnWaste(step, steps, times == null, summary);
      }
    }
    const [first, second] = steps;
    const outageMs = summary.unhealthyAtMs;
    if (first === undefined || outageMs === undefined || first.when !== undefined) return;
    if (outageMs < first.atMs || outageMs >= (second?.atMs ?? Infinity)) return;
    this.#outageDelaysMs.set(JSON.stringify(first.fault), outageMs - first.atMs);
    // The fault has certainly acted when the outage begins.
    if (!summary.blamedSteps.includes(0)) this.#learnEffect(first, outageMs - first.atMs);
  }

  allows({ steps }: Schedule): boolean {
    return steps.every((step, index) => {
      const neighbors = this.#listNeighbors(step, steps);
      // After another step, an end condition could be true from the start.
      if (step.until !== undefined && index > 0) return false;
      return (
        step.forMs >= this.#getMinDurationMs(step.fault) &&
        !this.#wastedCombinations.has(this.#getCombinationKey(step, neighbors)) &&
        this.#willStart(step, neighbors) &&
        this.#willHaveTarget(step, neighbors) &&
        this.#willGetReaction(step, steps, neighbors) &&
        this.#willExit(step, steps)
      );
    });
  }

  #learnEffect({ fault, when }: ScheduleStep, forMs: number): void {
    if (when !== undefined) increment(this.#firedCounts, when.that);
    if (!isReactive(fault)) return;
    const key = this.#getRoleKey(fault);
    this.#effectiveDurationsMs.set(key, Math.min(forMs, this.#effectiveDurationsMs.get(key) ?? Infinity));
  }

  #learnWaste(step: ScheduleStep, steps: readonly ScheduleStep[], wasSkipped: boolean, summary: RunSummary): void {
    const { fault, forMs, when, until, flap } = step;
    const neighbors = this.#listNeighbors(step, steps);
    if (wasSkipped && when !== undefined) increment(this.#missedCounts, when.that);
    if (neighbors.length > 0 || (when ?? until ?? flap) !== undefined) {
      this.#wastedCombinations.add(this.#getCombinationKey(step, neighbors));
      return;
    }
    if (wasSkipped && step !== steps[0]) {
      // The lab had not recovered from an earlier step.
      const gapMs = step.atMs - maxOf(steps.slice(0, steps.indexOf(step)).map(getStepEndMs));
      this.#settlingMs = Math.min(2 * gapMs, RETRY_FACTOR * this.#settlingMs);
      return;
    }
    const roleKey = this.#getRoleKey(fault);
    // A filter may have missed the next frame, or the fault may have ended before a check could see a reaction.
    const wasTooShort = hasFilter(fault) || summary.cause?.startsWith('undecided') === true;
    const key = isReactive(fault) && !this.#effectiveDurationsMs.has(roleKey) ? roleKey : getPlaceKey(fault);
    const minMs = wasTooShort ? RETRY_FACTOR * Math.max(forMs, 1000) : Infinity;
    this.#minDurationsMs.set(key, Math.max(minMs, this.#minDurationsMs.get(key) ?? 0));
  }

  #getMinDurationMs(fault: WrittenFault): number {
    const keys = [this.#getRoleKey(fault), getPlaceKey(fault)];
    return maxOf(keys.map((key) => this.#minDurationsMs.get(key) ?? 0));
  }

  #willStart({ when, atMs }: ScheduleStep, neighbors: readonly ScheduleStep[]): boolean {
    if (when === undefined) return true;
    const { ready, settled } = this.#lab.plan;
    const timeoutMs = atMs + when.atMostMs;
    const missedCount = this.#missedCounts.get(when.that) ?? 0;
    if (missedCount > 1 + (this.#firedCounts.get(when.that) ?? 0) / 20) return false;
    if (ready.that.some(({ text }) => when.that.includes(`not (${text})`))) {
      return neighbors.some(({ fault, ...other }) => {
        const delayMs = this.#outageDelaysMs.get(JSON.stringify(fault)) ?? Infinity;
        const isPlain = (other.when ?? other.until ?? other.flap) === undefined && other.atMs === atMs;
        return isPlain && delayMs + TRIGGER_LAG_MS <= Math.min(other.forMs, when.atMostMs);
      });
    }
    if (!this.#isRecoveryTrigger(when)) return true;
    // The lab need not return to a `ready` condition that is not also in `settled`.
    return (
      settled.some(({ text }) => text === when.that) &&
      neighbors.every((other) => other.atMs > atMs || getStepEndMs(other) + this.#settlingMs <= timeoutMs)
    );
  }

  /** A signal such as `db.leader` may name no node while the lab is disturbed. */
  #willHaveTarget({ fault, when, atMs }: ScheduleStep, neighbors: readonly ScheduleStep[]): boolean {
    const signals = listRoleSignals(fault.settings);
    if (when === undefined) return signals.length === 0 || neighbors.every((other) => other.atMs >= atMs);
    const namesNode = (signal: string): boolean =>
      this.#lab.listNamedNodes(signal).some(({ name }) => when.that.replaceAll('"', '') === `${signal} == ${name}`);
    const isRecovered = this.#isRecoveryTrigger(when) && neighbors.every((other) => !overlaps(other, atMs, when));
    return isRecovered || signals.every(namesNode);
  }

  /**
   * A reactive fault must first work by itself. Other faults can hide the reaction, so they may start only when it has
   * had as much time as in that run.
   */
  #willGetReaction(step: ScheduleStep, steps: readonly ScheduleStep[], neighbors: readonly ScheduleStep[]): boolean {
    if (!isReactive(step.fault)) return true;
    if ((step.when ?? step.until) !== undefined) return false;
    const neededMs = this.#effectiveDurationsMs.get(this.#getRoleKey(step.fault));
    if (neededMs === undefined) return steps.length === 1;
    return neighbors.every(({ atMs }) => atMs >= step.atMs + neededMs);
  }

  /** A clean shutdown may wait for the other nodes, which makes `kill` inconclusive. `restart` can be combined. */
  #willExit(step: ScheduleStep, steps: readonly ScheduleStep[]): boolean {
    if (step.fault.settings['signal'] !== 'TERM') return true;
    const shutdown = { ...step, forMs: this.#settlingMs };
    return this.#listNeighbors(shutdown, steps).every((other) => other === step);
  }

  #isRecoveryTrigger({ that }: NonNullable<ScheduleStep['when']>): boolean {
    const { ready, settled } = this.#lab.plan;
    return [...ready.that, ...settled].some(({ text }) => text === that);
  }

  /** Returns the other steps that may be active during a step, or shortly before it. */
  #listNeighbors(step: ScheduleStep, steps: readonly ScheduleStep[]): readonly ScheduleStep[] {
    return steps.filter(
      (other) =>
        other !== step && other.atMs < getStepEndMs(step) && getStepEndMs(other) + this.#settlingMs > step.atMs,
    );
  }

  #getCombinationKey({ fault, when, until, flap }: ScheduleStep, neighbors: readonly ScheduleStep[]): string {
    const others = neighbors.map((other) => this.#getRoleKey(other.fault)).sort();
    return JSON.stringify([getSimilarityKey(fault, this.#lab), when?.that, until, flap !== undefined, others]);
  }

  #getRoleKey(fault: WrittenFault): string {
    return getSimilarityKey(fault.kind === 'dns' ? fault : withoutStrength(fault), this.#lab);
  }
}

function isReactive(fault: WrittenFault): boolean {
  return REACTIVE_KINDS.has(fault.kind) || hasFilter(fault);
}

function hasFilter({ kind, settings }: WrittenFault): boolean {
  return kind === 'drop' || 'match' in settings;
}

/** Returns a text that is equal for faults that differ only in their amounts, such as the size of a delay. */
function getPlaceKey(fault: WrittenFault): string {
  const isAmount = (value: unknown): boolean => typeof value === 'string' && /^[\d.]+[a-z%/\d]*$/u.test(value);
  return JSON.stringify(fault, (_, value: unknown) => (isAmount(value) ? 0 : value));
}

/** Returns whether a step may be active while a trigger waits. */
function overlaps(step: ScheduleStep, fromMs: number, { atMostMs }: NonNullable<ScheduleStep['when']>): boolean {
  return step.atMs <= fromMs + atMostMs && getStepEndMs(step) > fromMs;
}

/** Returns the `now` selectors in the settings of a fault. */
function listRoleSignals(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(listRoleSignals);
  if (!isMap(value)) return [];
  return typeof value['now'] === 'string' ? [value['now']] : Object.values(value).flatMap(listRoleSignals);
}
