import type { DesiredEffect } from '../../desired-state/desired-effect.ts';
import type { FaultKind, FaultPhase, FaultSpan } from '../../fault/fault.ts';
import type { PlannedFault } from '../../fault/planned-fault.ts';
import { formatFaultName } from '../../fault/fault-name.ts';
import { createRandomStream } from '../../fault/random.ts';
import { faultKinds } from '../../fault/registry.ts';
import type { PlacedStep } from './place-steps.ts';

/** A point in time at which a step or a fault changes. */
export interface TimelineBoundary {
  /** In ns since ready. */
  readonly atNs: number;
  /** The complete desired state of all links until the next boundary. */
  readonly effects: readonly DesiredEffect[];
  /** The step changes, in the order off, end, start, on. Empty if only an active fault changes, as in a burst. */
  readonly changes: readonly StepChange[];
  /** The node fault changes. Heals (`on` is false) come before injections. */
  readonly nodeChanges: readonly NodeChange[];
}

export interface StepChange {
  readonly step: string;
  /** 'start' and 'end' bound the step's window. 'on' and 'off' switch its faults. 'row' advances a trace. */
  readonly edge: 'start' | 'on' | 'off' | 'end' | 'row';
  /** For 'row': the 1-based row number. `fault` is the index of the fault in the step. */
  readonly row?: number;
  readonly fault?: number;
  /** For 'start': the scheduled step. */
  readonly placed?: PlacedStep;
}

export interface NodeChange {
  /** The fault's name, from `formatFaultName`. */
  readonly id: string;
  readonly fault: PlannedFault;
  readonly on: boolean;
}

/**
 * Returns all boundaries of a timeline, sorted by time. A boundary without step changes belongs to a fault that changes
 * while it is active, such as the start or end of a burst.
 */
export function computeBoundaries(
  steps: readonly PlacedStep[],
  seed: number,
): readonly TimelineBoundary[] {
  const builder = new BoundaryBuilder();
  for (const step of steps) {
    builder.addStepChange(step.startNs, { step: step.id, edge: 'start', placed: step });
    builder.addStepChange(step.endNs, { step: step.id, edge: 'end' });
    for (const span of step.active.filter(({ fromNs, toNs }) => toNs > fromNs)) {
      builder.addStepChange(span.fromNs, { step: step.id, edge: 'on' });
      builder.addStepChange(span.toNs, { step: step.id, edge: 'off' });
    }
    if (step.skipReason !== undefined) continue;
    for (const [index, fault] of step.faults.entries()) {
      addFault(builder, step, fault, index, seed);
    }
  }
  return builder.build();
}

function addFault(
  builder: BoundaryBuilder,
  step: PlacedStep,
  planned: PlannedFault,
  index: number,
  seed: number,
): void {
  const kind = getFaultKind(planned);
  const fault = formatFaultName(step, index);
  const spans = step.active.filter(({ fromNs, toNs }) => toNs > fromNs);
  if (kind.acts === 'node') {
    for (const { fromNs, toNs } of spans) {
      builder.addNodeChange(fromNs, { id: fault, fault: planned, on: true });
      builder.addNodeChange(toNs, { id: fault, fault: planned, on: false });
      for (const direction of planned.target.directions) {
        const wants = kind.wants?.(planned.params, direction, fault) ?? [];
        builder.addPhase({ fromNs, toNs, wants });
      }
    }
    return;
  }
  const drawn = planned.drawnAs ?? { seed, index };
  for (const direction of planned.target.directions) {
    const random = createRandomStream(
      drawn.seed,
      step.id,
      String(drawn.index),
      direction.link,
      direction.direction,
    );
    for (const span of spans) {
      const phases = kind.phases?.(planned.params, direction, fault, span, random);
      const regularStates = kind.wants(planned.params, direction, fault);
      for (const part of fillGaps(span, phases ?? [], regularStates)) {
        builder.addPhase(part);
        if (part.row !== undefined) builder.addTraceRow(part.fromNs, step.id, index, part.row);
      }
    }
  }
}

function getFaultKind(planned: PlannedFault): FaultKind<unknown> {
  const kind = Object.hasOwn(faultKinds, planned.kind) ? faultKinds[planned.kind] : undefined;
  if (kind === undefined) throw new Error(`no fault kind ${planned.kind}`);
  return kind;
}

/** Splits a span into its phases and the gaps between them. */
function fillGaps(
  span: FaultSpan,
  phases: readonly FaultPhase[],
  between: readonly DesiredEffect[],
): readonly FaultPhase[] {
  const parts: FaultPhase[] = [];
  let cursorNs = span.fromNs;
  for (const phase of phases) {
    if (phase.fromNs > cursorNs)
      parts.push({ fromNs: cursorNs, toNs: phase.fromNs, wants: between });
    parts.push(phase);
    cursorNs = phase.toNs;
  }
  if (cursorNs < span.toNs) parts.push({ fromNs: cursorNs, toNs: span.toNs, wants: between });
  return parts;
}

interface BoundaryDraft {
  readonly changes: StepChange[];
  readonly nodeChanges: NodeChange[];
  /** The phases that start and end at this time. */
  readonly starting: FaultPhase[];
  readonly ending: FaultPhase[];
}

const ORDER: readonly StepChange['edge'][] = ['off', 'end', 'start', 'on', 'row'];

/** Collects changes by time, and builds the boundaries from them. */
class BoundaryBuilder {
  readonly #byNs = new Map<number, BoundaryDraft>();

  addStepChange(ns: number, change: StepChange): void {
    this.#getDraft(ns).changes.push(change);
  }

  /** The same row in several directions counts as one change. */
  addTraceRow(ns: number, step: string, fault: number, row: number): void {
    const { changes } = this.#getDraft(ns);
    const isDuplicate = changes.some((each) => each.step === step && each.fault === fault);
    if (!isDuplicate) changes.push({ step, edge: 'row', row, fault });
  }

  addNodeChange(ns: number, change: NodeChange): void {
    this.#getDraft(ns).nodeChanges.push(change);
  }

  addPhase(part: FaultPhase): void {
    this.#getDraft(part.fromNs).starting.push(part);
    this.#getDraft(part.toNs).ending.push(part);
  }

  build(): readonly TimelineBoundary[] {
    const activePhases = new Set<FaultPhase>();
    const boundaries: TimelineBoundary[] = [];
    for (const atNs of [...this.#byNs.keys()].sort((a, b) => a - b)) {
      const { changes, nodeChanges, starting, ending } = this.#getDraft(atNs);
      for (const part of ending) activePhases.delete(part);
      for (const part of starting) activePhases.add(part);
      boundaries.push({
        atNs,
        effects: [...activePhases].flatMap((part) => part.wants),
        changes: changes.sort((a, b) => ORDER.indexOf(a.edge) - ORDER.indexOf(b.edge)),
        nodeChanges: nodeChanges.sort((a, b) => Number(a.on) - Number(b.on)),
      });
    }
    return boundaries;
  }

  #getDraft(ns: number): BoundaryDraft {
    let draft = this.#byNs.get(ns);
    if (draft === undefined) {
      draft = { changes: [], nodeChanges: [], starting: [], ending: [] };
      this.#byNs.set(ns, draft);
    }
    return draft;
  }
}
