import { getOwn } from '../../../base/collections/maps.ts';
import type { DesiredEffect } from '../../../model/desired-state/desired-effect.ts';
import type { FaultKind, FaultPhase, FaultSpan } from '../../../plugins/fault/fault.ts';
import type { PlannedFault } from '../../../plugins/fault/planned-fault.ts';
import { formatFaultName } from '../../../plugins/fault/fault-name.ts';
import { createRandomStream } from '../../../plugins/fault/random.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';
import type { PlacedStep } from './place-steps.ts';

/** A point in time at which a step starts or ends, or a fault changes its state. */
export interface TimelineBoundary {
  /** In ns since ready. */
  readonly atNs: number;
  /** The complete desired state of all links until the next boundary. */
  readonly effects: readonly DesiredEffect[];
  /**
   * The step changes, in the order 'off', 'end', 'start', 'on', 'row'. Empty if only the state of an active fault
   * changes, such as at the start of a loss burst.
   */
  readonly stepChanges: readonly StepChange[];
  /** The node faults to revert or inject. Reverts come first. */
  readonly nodeChanges: readonly NodeChange[];
  /** The names of the faults with `keep` whose step ends at this time. */
  readonly keptFaults?: readonly string[];
  /**
   * The length of the shortest period that starts or ends at this time: an active period of a step, a pause between two
   * of them, or a phase of a fault, such as a burst.
   */
  readonly shortestPeriodNs: number;
}

export interface StepChange {
  readonly step: string;
  /**
   * 'start' and 'end' are the limits of the step's time window. 'on' and 'off' activate and deactivate its faults.
   * 'row' advances a CSV trace to its next row.
   */
  readonly edge: 'start' | 'on' | 'off' | 'end' | 'row';
  /** For 'row': the 1-based row number. `fault` is the index of the fault in the step. */
  readonly row?: number;
  readonly fault?: number;
  /** For 'start': the scheduled step. */
  readonly placed?: PlacedStep;
}

/** The injection or the revert of one node fault. */
export interface NodeChange {
  /** The fault's name, from `formatFaultName`. */
  readonly faultName: string;
  readonly fault: PlannedFault;
  readonly isInjection: boolean;
}

/**
 * Returns all boundaries of a timeline, sorted by time. A boundary without step changes belongs to a fault that changes
 * while it is active, such as the start or end of a burst.
 */
export function computeBoundaries(steps: readonly PlacedStep[], seed: number): readonly TimelineBoundary[] {
  const builder = new BoundaryBuilder();
  for (const step of steps) {
    builder.addStepChange(step.startNs, { step: step.id, edge: 'start', placed: step });
    builder.addStepChange(step.endNs, { step: step.id, edge: 'end' });
    const spans = getActiveSpans(step);
    for (const span of spans) {
      builder.addStepChange(span.fromNs, { step: step.id, edge: 'on' });
      builder.addStepChange(span.toNs, { step: step.id, edge: 'off' });
    }
    if (step.skipReason !== undefined) continue;
    for (const [index, span] of spans.entries()) {
      builder.addPeriod(span);
      const next = spans[index + 1];
      if (next !== undefined) builder.addPeriod({ fromNs: span.toNs, toNs: next.fromNs });
    }
    for (const [index, fault] of step.faults.entries()) {
      addFault(builder, step, fault, index, seed);
      if (step.keep) builder.addKeptFault(step.endNs, formatFaultName(step, index));
    }
  }
  return builder.build();
}

function getActiveSpans({ active }: PlacedStep): readonly FaultSpan[] {
  return active.filter(({ fromNs, toNs }) => toNs > fromNs);
}

function addFault(
  builder: BoundaryBuilder,
  step: PlacedStep,
  planned: PlannedFault,
  index: number,
  seed: number,
): void {
  const kind = getFaultKind(planned);
  const faultName = formatFaultName(step, index);
  const spans = getActiveSpans(step);
  if (kind.scope === 'node') {
    for (const { fromNs, toNs } of spans) {
      builder.addNodeChange(fromNs, { faultName, fault: planned, isInjection: true });
      builder.addNodeChange(toNs, { faultName, fault: planned, isInjection: false });
      for (const direction of planned.target.directions) {
        const effects = kind.getDesiredEffects?.(planned.params, direction, faultName) ?? [];
        builder.addPhase({ fromNs, toNs, wants: effects });
      }
    }
    return;
  }
  const randomSource = planned.drawnAs ?? { seed, index };
  for (const direction of planned.target.directions) {
    const random = createRandomStream(
      randomSource.seed,
      step.randomKey ?? step.id,
      String(randomSource.index),
      direction.link,
      direction.direction,
    );
    for (const span of spans) {
      const phases = kind.phases?.(planned.params, direction, faultName, span, random);
      const gapStates = kind.getDesiredEffects(planned.params, direction, faultName);
      for (const phase of fillGaps(span, phases ?? [], gapStates)) {
        builder.addPhase(phase);
        if (phase.row !== undefined) builder.addTraceRow(phase.fromNs, step.id, index, phase.row);
      }
    }
  }
}

function getFaultKind(planned: PlannedFault): FaultKind<unknown> {
  const kind = getOwn(faultKinds, planned.kind);
  if (kind === undefined) throw new Error(`no fault kind ${planned.kind}`);
  return kind;
}

/** Splits a span into its phases and the gaps between them. */
function fillGaps(
  span: FaultSpan,
  phases: readonly FaultPhase[],
  gapStates: readonly DesiredEffect[],
): readonly FaultPhase[] {
  const parts: FaultPhase[] = [];
  let cursorNs = span.fromNs;
  for (const phase of phases) {
    if (phase.fromNs > cursorNs) parts.push({ fromNs: cursorNs, toNs: phase.fromNs, wants: gapStates });
    parts.push(phase);
    cursorNs = phase.toNs;
  }
  if (cursorNs < span.toNs) parts.push({ fromNs: cursorNs, toNs: span.toNs, wants: gapStates });
  return parts;
}

interface BoundaryDraft {
  readonly stepChanges: StepChange[];
  readonly nodeChanges: NodeChange[];
  readonly keptFaults: string[];
  /** The phases that start and end at this time. */
  readonly startingPhases: FaultPhase[];
  readonly endingPhases: FaultPhase[];
  shortestPeriodNs: number;
}

const CHANGE_ORDER: readonly StepChange['edge'][] = ['off', 'end', 'start', 'on', 'row'];

/** Collects changes by time, and builds the boundaries from them. */
class BoundaryBuilder {
  readonly #draftsByTime = new Map<number, BoundaryDraft>();

  addStepChange(ns: number, change: StepChange): void {
    this.#getDraft(ns).stepChanges.push(change);
  }

  /** The same row in several directions counts as one change. */
  addTraceRow(ns: number, step: string, fault: number, row: number): void {
    const { stepChanges } = this.#getDraft(ns);
    const isDuplicate = stepChanges.some((each) => each.step === step && each.fault === fault);
    if (!isDuplicate) stepChanges.push({ step, edge: 'row', row, fault });
  }

  addNodeChange(ns: number, change: NodeChange): void {
    this.#getDraft(ns).nodeChanges.push(change);
  }

  addKeptFault(ns: number, faultName: string): void {
    this.#getDraft(ns).keptFaults.push(faultName);
  }

  addPhase(phase: FaultPhase): void {
    this.#getDraft(phase.fromNs).startingPhases.push(phase);
    this.#getDraft(phase.toNs).endingPhases.push(phase);
    this.addPeriod(phase);
  }

  addPeriod({ fromNs, toNs }: FaultSpan): void {
    if (toNs <= fromNs) return;
    for (const draft of [this.#getDraft(fromNs), this.#getDraft(toNs)])
      draft.shortestPeriodNs = Math.min(draft.shortestPeriodNs, toNs - fromNs);
  }

  build(): readonly TimelineBoundary[] {
    const activePhases = new Set<FaultPhase>();
    const boundaries: TimelineBoundary[] = [];
    for (const atNs of [...this.#draftsByTime.keys()].sort((a, b) => a - b)) {
      const { stepChanges, nodeChanges, keptFaults, startingPhases, endingPhases, shortestPeriodNs } =
        this.#getDraft(atNs);
      for (const phase of endingPhases) activePhases.delete(phase);
      for (const phase of startingPhases) activePhases.add(phase);
      boundaries.push({
        atNs,
        effects: [...activePhases].flatMap((phase) => phase.wants),
        stepChanges: stepChanges.sort((a, b) => CHANGE_ORDER.indexOf(a.edge) - CHANGE_ORDER.indexOf(b.edge)),
        nodeChanges: nodeChanges.sort((a, b) => Number(a.isInjection) - Number(b.isInjection)),
        ...(keptFaults.length > 0 && { keptFaults }),
        shortestPeriodNs,
      });
    }
    return boundaries;
  }

  #getDraft(ns: number): BoundaryDraft {
    return this.#draftsByTime.getOrInsertComputed(ns, () => ({
      stepChanges: [],
      nodeChanges: [],
      keptFaults: [],
      startingPhases: [],
      endingPhases: [],
      shortestPeriodNs: Infinity,
    }));
  }
}
