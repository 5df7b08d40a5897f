import { minOf } from '../../../base/collections/lists.ts';
import { parseFaultName } from '../../../plugins/fault/fault-name.ts';
import type { NodeChange, TimelineBoundary } from './boundaries.ts';
import type { Plan, PlannedCondition, PlannedGuard, PlannedStep } from '../../plan/plan.ts';
import { ConditionWatch } from './condition-watch.ts';
import { areAllConditionsTrue, getConditionStates } from '../conditions.ts';
import {
  placeSteps,
  MIN_STEP_NS,
  type PlacedStep,
  type TimelinePlacement,
  type SkippedStepInfo,
  type GuardStop,
} from './place-steps.ts';
import type { SignalBoard } from '../signal-board.ts';
import { TargetResolver } from './target-resolver.ts';
import type { ConditionState } from '../../../model/events/step-events.ts';

interface WatchedConditions {
  readonly watch: ConditionWatch;
  readonly conditions: readonly PlannedCondition[];
}

/**
 * Computes when the steps of a run happen, from the plan, the signal values and the steps that have already run. When a
 * trigger condition becomes true, its step is scheduled in advance for the end of the hold time, so it starts without
 * delay. If the condition becomes false before then, the step is rescheduled. Times are in ns since ready.
 */
export class StepTracker {
  #steps: readonly PlannedStep[] = [];
  readonly #board: SignalBoard;
  readonly #startTriggers = new Map<string, WatchedConditions>();
  readonly #endTriggers = new Map<string, WatchedConditions>();
  readonly #guards = new Map<string, WatchedConditions & { readonly guard: PlannedGuard }>();
  readonly #startTimesNs = new Map<string, number>();
  readonly #endTimesNs = new Map<string, number>();
  readonly #doneTimesNs = new Map<string, number>();
  readonly #skipped = new Map<string, SkippedStepInfo>();
  readonly targets: TargetResolver;
  #guardStop: GuardStop | null = null;
  /** When the faults of steps with `keep` are cleared. It is set at the end of the run. */
  releaseNs: number | undefined;

  constructor(board: SignalBoard, plan: Pick<Plan, 'seed' | 'topology'>) {
    this.#board = board;
    this.targets = new TargetResolver(plan, board);
  }

  /** Adds the next steps of the plan. Their triggers must not be armed yet. */
  add(steps: readonly PlannedStep[], groups?: Plan['groups']): void {
    this.#steps = [...this.#steps, ...steps];
    this.targets.add(steps, groups);
    for (const { id, starts, ends, guard } of steps) {
      if (guard) this.#guards.set(id, { ...watchConditions(guard.conditions, guard.holdNs), guard });
      if (starts?.type === 'when') {
        this.#startTriggers.set(id, watchConditions(starts.conditions, starts.holdNs, starts.leftoverNs));
      }
      if (ends?.type === 'condition') {
        this.#endTriggers.set(id, watchConditions(ends.conditions, ends.holdNs, ends.leftoverNs));
      }
    }
  }

  /** Whether any step's time or target depends on a signal. */
  get dependsOnSignals(): boolean {
    return this.#startTriggers.size + this.#endTriggers.size + this.#guards.size > 0 || this.targets.dependsOnSignals;
  }

  /** Reads the signal values that apply from `atNs` on. Returns whether a trigger or a target has changed. */
  updateFromSignals(atNs: number): boolean {
    let hasChanged = this.targets.update();
    for (const { watch, conditions } of this.#allWatches()) {
      if (watch.update(areAllConditionsTrue(conditions, this.#board), atNs)) hasChanged = true;
    }
    return hasChanged;
  }

  /** Returns the current schedule of all steps. A step that was skipped once stays skipped. */
  place(nowNs: number): TimelinePlacement {
    let placement = this.#place(nowNs, this.#guardStop);
    const stop = this.#guardStop ?? this.#predictStop(placement);
    if (stop !== this.#guardStop) placement = this.#place(nowNs, stop);
    for (const [id, placed] of placement) {
      if (placed.type === 'skipped') this.#skipped.set(id, placed);
    }
    return this.targets.resolve(placement);
  }

  /** Records that a step has started as placed. Returns false, and skips the step, if there was nothing to inject. */
  markStarted(step: PlacedStep): boolean {
    const { id, startNs, skipReason } = step;
    if (skipReason !== undefined) {
      this.#skipped.set(id, { reason: skipReason, atNs: startNs, hasFired: true });
      return false;
    }
    this.#startTimesNs.set(id, startNs);
    this.targets.markStarted(step);
    return true;
  }

  /** Records that the one-off faults of a step without a duration have finished, which ends the step. */
  markDone(step: string, atNs: number): void {
    this.#doneTimesNs.set(step, atNs);
  }

  /** Records that a step has ended at its placed time. */
  markEnded(step: string, atNs: number): void {
    this.#endTimesNs.set(step, atNs);
  }

  /**
   * Returns the guard (safety condition) that ends a step at this time, if there is one. A guard with `then: stop` also
   * stops the timeline.
   */
  checkGuardTrip(step: string, atNs: number): GuardTrip | undefined {
    const entry = this.#guards.get(step);
    if (entry === undefined || getConditionEndNs(entry, this.#startTimesNs.get(step) ?? 0) !== atNs) {
      return undefined;
    }
    const { guard, watch, conditions } = entry;
    if (guard.then === 'stop') this.#guardStop ??= { atNs, guard: guard.name, hasTripped: true };
    return { guard, sinceNs: watch.getHoldStartNs(atNs), conditionText: joinConditionTexts(conditions) };
  }

  /** Returns whether a step's faults stay active after its end. */
  isKept(step: string): boolean {
    return this.#steps.some(({ id, keep }) => id === step && keep === true);
  }

  isInjected(step: string): boolean {
    return this.#startTimesNs.has(step);
  }

  /** Returns a boundary's node changes, without the injections of steps that were skipped for lack of a target. */
  selectNodeChanges({ nodeChanges }: TimelineBoundary): readonly NodeChange[] {
    return nodeChanges.filter(
      ({ faultName, isInjection }) => !isInjection || this.isInjected(parseFaultName(faultName).step),
    );
  }

  /** Returns the condition that starts or ends a step at this time, or undefined if it is a fixed time. */
  getTrigger(
    step: string,
    edge: 'start' | 'end',
    atNs: number,
  ): { readonly text: string; readonly sinceNs: number } | undefined {
    const entry = (edge === 'start' ? this.#startTriggers : this.#endTriggers).get(step);
    if (entry === undefined) return undefined;
    if (edge === 'end' && getConditionEndNs(entry, this.#startTimesNs.get(step) ?? 0) !== atNs) return undefined;
    return { text: joinConditionTexts(entry.conditions), sinceNs: entry.watch.getHoldStartNs(atNs) };
  }

  /** Returns the states of the conditions that a step was waiting for. */
  getTriggerConditions(step: string): readonly ConditionState[] | undefined {
    const entry = this.#startTriggers.get(step);
    return entry && getConditionStates(entry.conditions, this.#board);
  }

  #place(nowNs: number, stop: GuardStop | null): TimelinePlacement {
    return placeSteps(this.#steps, {
      nowNs,
      getTriggerTimeNs: ({ id }, armedNs) => this.#startTriggers.get(id)?.watch.getFireTimeNs(armedNs),
      getEarlyEndNs: ({ id }, startNs) => {
        const ends = [this.#endTriggers, this.#guards].map((all) => getConditionEndNs(all.get(id), startNs));
        const known = [...ends, this.#doneTimesNs.get(id)].filter((ns) => ns !== undefined);
        return known.length === 0 ? undefined : minOf(known);
      },
      stop,
      releaseNs: this.releaseNs,
      startTimesNs: this.#startTimesNs,
      endTimesNs: this.#endTimesNs,
      skipped: this.#skipped,
    });
  }

  /** Returns the first guard that will stop the timeline under this placement. */
  #predictStop(placement: TimelinePlacement): GuardStop | null {
    let first: GuardStop | null = null;
    for (const [id, entry] of this.#guards) {
      const { guard } = entry;
      const placed = placement.get(id);
      if (guard.then !== 'stop' || placed?.type !== 'placed' || this.#endTimesNs.has(id)) continue;
      const atNs = getConditionEndNs(entry, placed.step.startNs);
      if (atNs === undefined || atNs > placed.step.endNs) continue;
      if (first === null || atNs < first.atNs) first = { atNs, guard: guard.name, hasTripped: false };
    }
    return first;
  }

  #allWatches(): readonly WatchedConditions[] {
    return [...this.#startTriggers.values(), ...this.#endTriggers.values(), ...this.#guards.values()];
  }
}

export interface GuardTrip {
  readonly guard: PlannedGuard;
  readonly sinceNs: number;
  readonly conditionText: string;
}

function joinConditionTexts(conditions: readonly PlannedCondition[]): string {
  return conditions.map((condition) => condition.text).join(', ');
}

/** Returns when a condition ends a step. If it is already true at the start, the step gets the minimum length. */
function getConditionEndNs(entry: WatchedConditions | undefined, startNs: number): number | undefined {
  const firesNs = entry?.watch.getFireTimeNs(startNs);
  return firesNs === undefined ? undefined : Math.max(firesNs, startNs + MIN_STEP_NS);
}

function watchConditions(
  conditions: readonly PlannedCondition[],
  holdNs: number,
  minHoldIfAlreadyTrueNs = 0,
): WatchedConditions {
  return { watch: new ConditionWatch(holdNs, minHoldIfAlreadyTrueNs), conditions };
}
