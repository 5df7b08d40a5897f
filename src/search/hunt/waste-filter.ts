import { maxOf, unique } from '../../base/collections/lists.ts';
import { memoizeByIdentity } from '../../base/collections/maps.ts';
import type { WrittenFault } from '../../experiment/plan/plan-hunt.ts';
import { isMap } from '../../base/collections/is-map.ts';
import { getSimilarityKey, withoutStrength } from './findings/fault-patterns.ts';
import type { HuntedLab } from './hunted-lab.ts';
import { findUndecidedCheck, type RunSummary } from './run-summary.ts';
import { getStepEndMs, type Schedule, type ScheduleStep } from './schedule.ts';
import { faultKinds } from '../../plugins/fault/registry.ts';

/** The first estimate of how long a lab is disturbed after a fault. */
const SETTLING_MS = 10_000;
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
  readonly #getRoleKey = memoizeByIdentity((fault: WrittenFault) =>
    getSimilarityKey(fault.kind === 'dns' ? fault : withoutStrength(fault), this.#lab),
  );
  readonly #wastedCombinations = new Set<string>();
  /** The signals that name no node even in the healthy lab, such as the holder of an anycast address. */
  readonly #signalsWithoutNode: ReadonlySet<string>;

  /** @param baseline the run without faults */
  constructor(lab: HuntedLab, baseline: Pick<RunSummary, 'values'>) {
    this.#lab = lab;
    const unnamed = baseline.values.filter(([, values]) => values.every((value) => lab.findNode(value) === undefined));
    this.#signalsWithoutNode = new Set(unnamed.map(([path]) => path));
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
    if (first === undefined || outageMs === undefined) return;
    if (outageMs < first.atMs || outageMs >= (second?.atMs ?? Infinity)) return;
    // The fault has certainly acted when the outage begins.
    if (!summary.blamedSteps.includes(0)) this.#learnEffect(first, outageMs - first.atMs);
  }

  /** @param fromMs skips the earlier steps that a new step at this time cannot affect */
  allows({ steps }: Pick<Schedule, 'steps'>, fromMs = 0): boolean {
    const affected = steps.filter(
      (step) => getStepEndMs(step) >= fromMs || isCleanShutdown(step) || isReactive(step.fault),
    );
    return affected.every((step) => {
      const neighbors = this.#listNeighbors(step, steps);
      return (
        step.forMs >= this.#getMinDurationMs(step.fault) &&
        !this.#wastedCombinations.has(this.#getCombinationKey(step, neighbors)) &&
        this.#willHaveTarget(step, neighbors) &&
        this.#willGetReaction(step, steps, neighbors) &&
        this.#willExit(step, steps)
      );
    });
  }

  #learnEffect({ fault }: ScheduleStep, forMs: number): void {
    if (!isReactive(fault)) return;
    const key = this.#getRoleKey(fault);
    this.#effectiveDurationsMs.set(key, Math.min(forMs, this.#effectiveDurationsMs.get(key) ?? Infinity));
  }

  #learnWaste(step: ScheduleStep, steps: readonly ScheduleStep[], wasSkipped: boolean, summary: RunSummary): void {
    const { fault, forMs } = step;
    const neighbors = this.#listNeighbors(step, steps);
    if (neighbors.length > 0) {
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
    const wasTooShort = hasFilter(fault) || findUndecidedCheck(summary) !== undefined;
    const key = isReactive(fault) && !this.#effectiveDurationsMs.has(roleKey) ? roleKey : getPlaceKey(fault);
    const minMs = wasTooShort ? RETRY_FACTOR * Math.max(forMs, 1000) : Infinity;
    this.#minDurationsMs.set(key, Math.max(minMs, this.#minDurationsMs.get(key) ?? 0));
  }

  #getMinDurationMs(fault: WrittenFault): number {
    const keys = [this.#getRoleKey(fault), getPlaceKey(fault)];
    return maxOf(keys.map((key) => this.#minDurationsMs.get(key) ?? 0));
  }

  /**
   * A signal such as `db.leader` may name no node while the lab is disturbed. The planner cannot tell whether an
   * impairment of the chosen node conflicts with another fault on its links, so they must not overlap.
   */
  #willHaveTarget({ fault, atMs }: ScheduleStep, neighbors: readonly ScheduleStep[]): boolean {
    const signals = listRoleSignals(fault.settings);
    if (signals.length === 0) return true;
    const mayConflict = ({ kind }: WrittenFault): boolean =>
      kind === 'move' || (kind === 'impair' && fault.kind === kind);
    return (
      !signals.some((signal) => this.#signalsWithoutNode.has(signal)) &&
      neighbors.every((other) => other.atMs >= atMs && !mayConflict(other.fault))
    );
  }

  /**
   * A reactive fault must first work by itself, with at most this duration. Other faults can hide the reaction, so they
   * may start only when it has had as much time as in that run.
   */
  #willGetReaction(step: ScheduleStep, steps: readonly ScheduleStep[], neighbors: readonly ScheduleStep[]): boolean {
    if (!isReactive(step.fault)) return true;
    const neededMs = this.#effectiveDurationsMs.get(this.#getRoleKey(step.fault));
    if (neededMs === undefined || step.forMs < neededMs) return steps.length === 1;
    return neighbors.every(({ atMs }) => atMs >= step.atMs + neededMs);
  }

  /** A clean shutdown may wait for the other nodes, which makes `kill` inconclusive. `restart` can be combined. */
  #willExit(step: ScheduleStep, steps: readonly ScheduleStep[]): boolean {
    if (!isCleanShutdown(step)) return true;
    const shutdown = { ...step, forMs: this.#settlingMs };
    return this.#listNeighbors(shutdown, steps).every((other) => other === step);
  }

  /** Returns the other steps that may be active during a step, or shortly before it. */
  #listNeighbors(step: ScheduleStep, steps: readonly ScheduleStep[]): readonly ScheduleStep[] {
    return steps.filter(
      (other) =>
        other !== step && other.atMs < getStepEndMs(step) && getStepEndMs(other) + this.#settlingMs > step.atMs,
    );
  }

  #getCombinationKey({ fault }: ScheduleStep, neighbors: readonly ScheduleStep[]): string {
    const others = unique(neighbors.map((other) => this.#getRoleKey(other.fault))).sort();
    return JSON.stringify([this.#getRoleKey(fault), others]);
  }
}

function isCleanShutdown({ fault }: ScheduleStep): boolean {
  return fault.settings['signal'] === 'TERM';
}

function isReactive(fault: WrittenFault): boolean {
  return faultKinds[fault.kind]!.traits.needsReaction || hasFilter(fault);
}

function hasFilter({ kind, settings }: WrittenFault): boolean {
  return kind === 'drop' || 'match' in settings;
}

/** Returns a text that is equal for faults that differ only in their amounts, such as the size of a delay. */
const getPlaceKey = memoizeByIdentity((fault: WrittenFault): string => {
  const isAmount = (value: unknown): boolean => typeof value === 'string' && /^[\d.]+[a-z%/\d]*$/u.test(value);
  return JSON.stringify(fault, (_, value: unknown) => (isAmount(value) ? 0 : value));
});

/** Returns the `now` selectors in the settings of a fault. */
function listRoleSignals(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(listRoleSignals);
  if (!isMap(value)) return [];
  return typeof value['now'] === 'string' ? [value['now']] : Object.values(value).flatMap(listRoleSignals);
}
