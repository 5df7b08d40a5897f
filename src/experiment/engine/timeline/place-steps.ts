import { minOf } from '../../../base/collections/lists.ts';
import type { FaultSpan } from '../../../plugins/fault/fault.ts';
import type { PlannedFault } from '../../../plugins/fault/planned-fault.ts';
import type { PlannedStep, WindowBoundary } from '../../plan/plan.ts';
import { formatDuration } from '../../../input/scenario/quantity-format.ts';

/** The run state that determines when steps happen. All times are in ns since ready. */
export interface StepPlacementInputs {
  readonly nowNs: number;
  /** Returns when a step's trigger fires if nothing changes, or undefined if it does not. */
  getTriggerTimeNs(step: PlannedStep, armedNs: number): number | undefined;
  /**
   * Returns when a condition, a guard or the completion of its one-off faults ends a step if nothing changes.
   */
  getEarlyEndNs(step: PlannedStep, startNs: number): number | undefined;
  /**
   * The time at which a guard (a safety condition) stops the timeline, or null if none does. From that time on, no step
   * starts or continues.
   */
  readonly stop: GuardStop | null;
  /** When the faults of steps with `keep` are cleared. Absent until the run ends. */
  readonly releaseNs?: number | undefined;
  /** The steps that have already started, ended or been skipped, by step ID. These entries never change. */
  readonly startTimesNs: ReadonlyMap<string, number>;
  readonly endTimesNs: ReadonlyMap<string, number>;
  readonly skipped: ReadonlyMap<string, SkippedStepInfo>;
}

/** A step with concrete times. */
export interface PlacedStep extends Pick<PlannedStep, 'randomKey' | 'act'> {
  readonly id: string;
  readonly startNs: number;
  readonly endNs: number;
  /**
   * The periods in which its faults are active. They are sorted, disjoint and within the window. With `keep`, the
   * period extends beyond the window, and its end is Infinity until the run ends.
   */
  readonly active: readonly FaultSpan[];
  readonly faults: readonly PlannedFault[];
  readonly keep?: true;
  /** The reason why there is nothing to inject. The step keeps its boundaries, but they have no effect. */
  readonly skipReason?: string;
  /** The nodes that the step hits through targets that are selected at run time. */
  readonly hitNodes?: readonly string[];
}

/**
 * A stop of the timeline by a guard, which is a safety condition on a step. The stop has either happened, or is
 * predicted to happen if nothing changes.
 */
export interface GuardStop {
  readonly atNs: number;
  readonly guard: string;
  /** False while the guard's condition may still become false. */
  readonly hasTripped: boolean;
}

export interface SkippedStepInfo {
  readonly reason: string;
  /** When the step was skipped. */
  readonly atNs: number;
  /** True if the step became due, but had no target to inject into. */
  readonly hasFired?: boolean;
  /** The guard that stopped the timeline before this step. */
  readonly guard?: string;
}

/** The current scheduling state of a step. 'placed' means that its start and end times are known. */
export type StepPlacement =
  | { readonly type: 'placed'; readonly step: PlacedStep }
  /** `untilNs` is when to check the step again even if nothing changes, or Infinity for never. */
  | { readonly type: 'waiting'; readonly untilNs: number }
  | ({ readonly type: 'skipped' } & SkippedStepInfo);

export type TimelinePlacement = ReadonlyMap<string, StepPlacement>;

/** The minimum duration of a step. A step of zero length would produce no timeline boundaries. */
export const MIN_STEP_NS = 1000;

/**
 * Computes the start and end times of all steps. It is a pure function, and is called again whenever an input changes.
 */
export function placeSteps(steps: readonly PlannedStep[], inputs: StepPlacementInputs): TimelinePlacement {
  return new StepPlacer(steps, inputs).placeAll();
}

type ResolvedStepTime =
  { readonly type: 'at'; readonly ns: number } | Exclude<StepPlacement, { readonly type: 'placed' }>;

class StepPlacer {
  readonly #steps: ReadonlyMap<string, PlannedStep>;
  readonly #inputs: StepPlacementInputs;
  readonly #placements = new Map<string, StepPlacement>();

  constructor(steps: readonly PlannedStep[], inputs: StepPlacementInputs) {
    this.#steps = new Map(steps.map((step) => [step.id, step]));
    this.#inputs = inputs;
  }

  placeAll(): TimelinePlacement {
    // Keep the plan's order, even though dependencies may be placed first.
    return new Map([...this.#steps].map(([id, step]) => [id, this.#place(step)]));
  }

  #place(step: PlannedStep): StepPlacement {
    return this.#placements.getOrInsertComputed(step.id, () => this.#placeNew(step));
  }

  #placeNew(step: PlannedStep): StepPlacement {
    const { startTimesNs, skipped, stop } = this.#inputs;
    const existing = skipped.get(step.id);
    if (existing !== undefined) return { type: 'skipped', ...existing };
    const startedNs = startTimesNs.get(step.id);
    const start: ResolvedStepTime = startedNs === undefined ? this.#findStart(step) : { type: 'at', ns: startedNs };
    if (startedNs === undefined && stop !== null) {
      const startNs = start.type === 'at' ? start.ns : Infinity;
      // Wait without a deadline. The guard either trips or its condition becomes false, and both cause a new placement.
      if (start.type === 'at' && startNs >= stop.atNs && !stop.hasTripped) {
        return { type: 'waiting', untilNs: Infinity };
      }
      if (startNs >= stop.atNs && stop.hasTripped) {
        const reason = `guard '${stop.guard}' stopped the timeline`;
        return { ...this.#skip(reason), guard: stop.guard };
      }
    }
    if (start.type !== 'at') return start;
    const endNs = this.#findEnd(step, start.ns);
    const shiftNs = start.ns - step.startNs;
    const pinnedToNs = step.active.find(({ toNs }) => toNs > step.endNs)?.toNs;
    const keptToNs = Math.max(endNs, pinnedToNs ?? stop?.atNs ?? this.#inputs.releaseNs ?? Infinity);
    const isOneOff = step.ends?.type === 'done';
    const active = step.active
      .map(({ fromNs, toNs }): FaultSpan => ({
        fromNs: fromNs + shiftNs,
        toNs: step.keep ? keptToNs : Math.min(isOneOff ? Infinity : toNs + shiftNs, endNs),
      }))
      .filter(({ fromNs }) => fromNs < endNs);
    const keep = step.keep && { keep: step.keep };
    const { id, randomKey, faults, act } = step;
    const names = { id, ...(randomKey !== undefined && { randomKey }) };
    return {
      type: 'placed',
      step: { ...names, startNs: start.ns, endNs, active, faults, ...(act && { act }), ...keep },
    };
  }

  #findStart(step: PlannedStep): ResolvedStepTime {
    const { starts, startNs } = step;
    if (starts === undefined) return { type: 'at', ns: startNs };
    if (starts.type === 'edge') {
      const edge = this.#resolveBoundary(starts);
      return edge.type === 'at' ? { type: 'at', ns: edge.ns + startNs } : edge;
    }
    const armed = this.#resolveBoundary(starts.armed);
    if (armed.type !== 'at') return armed;
    const deadlineNs = armed.ns + starts.atMostNs;
    const firesNs = this.#inputs.getTriggerTimeNs(step, armed.ns);
    if (firesNs !== undefined && firesNs <= deadlineNs) return { type: 'at', ns: firesNs + startNs };
    if (this.#inputs.nowNs <= deadlineNs) return { type: 'waiting', untilNs: deadlineNs };
    const condition = starts.conditions.map(({ text }) => `'${text}'`).join(' and ');
    const hold = starts.holdNs > 0 ? ` (hold ${formatDuration(starts.holdNs)})` : '';
    return this.#skip(`its trigger ${condition}${hold} did not fire within ${formatDuration(starts.atMostNs)}`);
  }

  #findEnd(step: PlannedStep, startNs: number): number {
    const { endTimesNs, stop } = this.#inputs;
    const endedNs = endTimesNs.get(step.id);
    if (endedNs !== undefined) return endedNs;
    const limit = step.ends?.type === 'done' ? (step.latest ?? step) : step;
    const lengthNs = limit.endNs - limit.startNs;
    const ends = [startNs + lengthNs, this.#inputs.getEarlyEndNs(step, startNs)];
    if (step.ends?.type === 'edge') ends.push(this.#resolveEndBoundary(step.ends));
    if (stop !== null) ends.push(stop.atNs);
    const endNs = minOf(ends.map((ns) => ns ?? Infinity));
    return Math.max(endNs, startNs + MIN_STEP_NS);
  }

  /**
   * Returns the end time of a step that ends at another step's start or end. If that other step is skipped, returns the
   * time of the skip.
   */
  #resolveEndBoundary(edge: WindowBoundary): number | undefined {
    const resolved = this.#resolveBoundary(edge);
    if (resolved.type === 'at') return resolved.ns;
    return resolved.type === 'skipped' ? resolved.atNs : undefined;
  }

  #skip(reason: string): { type: 'skipped' } & SkippedStepInfo {
    return { type: 'skipped', reason, atNs: this.#inputs.nowNs };
  }

  #resolveBoundary({ of: stepId, edge, offsetNs }: WindowBoundary): ResolvedStepTime {
    if (stepId === 'ready') return { type: 'at', ns: offsetNs };
    const step = this.#steps.get(stepId);
    if (step === undefined) throw new Error(`no step '${stepId}' in the plan`);
    const placed = this.#place(step);
    switch (placed.type) {
      case 'placed': {
        const ns = edge === 'start' ? placed.step.startNs : placed.step.endNs;
        return { type: 'at', ns: ns + offsetNs };
      }
      case 'waiting':
        return placed;
      case 'skipped':
        return { ...placed, reason: `it follows '${stepId}', which was not injected` };
      default:
        return placed satisfies never;
    }
  }
}
