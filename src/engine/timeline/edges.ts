import type { WireWant } from '../../want/want.ts';
import type { FaultKind, FaultPhase, FaultSpan } from '../../fault/fault.ts';
import type { PlannedFault } from '../../fault/planned-fault.ts';
import { faultName } from '../../fault/fault-name.ts';
import { randomStream } from '../../fault/random.ts';
import { faultKinds } from '../../fault/registry.ts';
import type { PlacedStep } from './place-steps.ts';

/** A moment at which something changes. */
export interface TimelineEdge {
  /** ns since ready */
  readonly atNs: number;
  /** all that is wanted of all wires from here to the next edge: Room.schedule takes it as it is */
  readonly wants: readonly WireWant[];
  /** what this means for steps, in order: off, end, start, on. None: a fault changes while it is in force (a burst) */
  readonly changes: readonly StepChange[];
  /** faults that act in nodes: heal (`on` false) first, then inject */
  readonly node: readonly NodeChange[];
}

export interface StepChange {
  readonly step: string;
  /** start, end: of the step's window; on, off: of its faults; row: the next one of a trace */
  readonly edge: 'start' | 'on' | 'off' | 'end' | 'row';
  /** of a row: which one, from 1, of which of the step's faults */
  readonly row?: number;
  readonly fault?: number;
  /** of a start: the step as it was placed */
  readonly placed?: PlacedStep;
}

export interface NodeChange {
  /** the fault's name (faultName) */
  readonly id: string;
  readonly fault: PlannedFault;
  readonly on: boolean;
}

/**
 * Every edge of a timeline, in order of time. Edges without a step's start, end, on or off are those of a fault that
 * changes while it is in force (a burst begins or ends).
 */
export function edgesOf(steps: readonly PlacedStep[], seed: number): readonly TimelineEdge[] {
  const moments = new Moments();
  for (const step of steps) {
    moments.change(step.startNs, { step: step.id, edge: 'start', placed: step });
    moments.change(step.endNs, { step: step.id, edge: 'end' });
    for (const span of step.active.filter(({ fromNs, toNs }) => toNs > fromNs)) {
      moments.change(span.fromNs, { step: step.id, edge: 'on' });
      moments.change(span.toNs, { step: step.id, edge: 'off' });
    }
    if (step.nothing !== undefined) continue;
    for (const [index, fault] of step.faults.entries()) {
      addFault(moments, step, fault, index, seed);
    }
  }
  return moments.edges();
}

function addFault(
  moments: Moments,
  step: PlacedStep,
  planned: PlannedFault,
  index: number,
  seed: number,
): void {
  const kind = kindOf(planned);
  const fault = faultName(step, index);
  const spans = step.active.filter(({ fromNs, toNs }) => toNs > fromNs);
  if (kind.acts === 'node') {
    for (const { fromNs, toNs } of spans) {
      moments.node(fromNs, { id: fault, fault: planned, on: true });
      moments.node(toNs, { id: fault, fault: planned, on: false });
      for (const direction of planned.target.directions) {
        const wants = kind.wants?.(planned.params, direction, fault) ?? [];
        moments.want({ fromNs, toNs, wants });
      }
    }
    return;
  }
  const drawn = planned.drawnAs ?? { seed, index };
  for (const direction of planned.target.directions) {
    const random = randomStream(
      drawn.seed,
      step.id,
      String(drawn.index),
      direction.link,
      direction.direction,
    );
    for (const span of spans) {
      const phases = kind.phases?.(planned.params, direction, fault, span, random);
      const steady = kind.wants(planned.params, direction, fault);
      for (const part of withGaps(span, phases ?? [], steady)) {
        moments.want(part);
        if (part.row !== undefined) moments.row(part.fromNs, step.id, index, part.row);
      }
    }
  }
}

function kindOf(planned: PlannedFault): FaultKind<unknown> {
  const kind = Object.hasOwn(faultKinds, planned.kind) ? faultKinds[planned.kind] : undefined;
  if (kind === undefined) throw new Error(`no fault kind ${planned.kind}`);
  return kind;
}

/** The span, cut into its phases and what is between them. */
function withGaps(
  span: FaultSpan,
  phases: readonly FaultPhase[],
  between: readonly WireWant[],
): readonly FaultPhase[] {
  const parts: FaultPhase[] = [];
  let at = span.fromNs;
  for (const phase of phases) {
    if (phase.fromNs > at) parts.push({ fromNs: at, toNs: phase.fromNs, wants: between });
    parts.push(phase);
    at = phase.toNs;
  }
  if (at < span.toNs) parts.push({ fromNs: at, toNs: span.toNs, wants: between });
  return parts;
}

interface Moment {
  readonly changes: StepChange[];
  readonly node: NodeChange[];
  /** parts that begin and that end here */
  readonly begin: FaultPhase[];
  readonly over: FaultPhase[];
}

const ORDER: readonly StepChange['edge'][] = ['off', 'end', 'start', 'on', 'row'];

/** What begins, ends and changes at which moment, collected step by step. */
class Moments {
  readonly #byNs = new Map<number, Moment>();

  change(ns: number, change: StepChange): void {
    this.#at(ns).changes.push(change);
  }

  /** The same row in several directions is one change. */
  row(ns: number, step: string, fault: number, row: number): void {
    const { changes } = this.#at(ns);
    const isThere = changes.some((each) => each.step === step && each.fault === fault);
    if (!isThere) changes.push({ step, edge: 'row', row, fault });
  }

  node(ns: number, change: NodeChange): void {
    this.#at(ns).node.push(change);
  }

  want(part: FaultPhase): void {
    this.#at(part.fromNs).begin.push(part);
    this.#at(part.toNs).over.push(part);
  }

  edges(): readonly TimelineEdge[] {
    const inForce = new Set<FaultPhase>();
    const edges: TimelineEdge[] = [];
    for (const atNs of [...this.#byNs.keys()].sort((a, b) => a - b)) {
      const { changes, node, begin, over } = this.#at(atNs);
      for (const part of over) inForce.delete(part);
      for (const part of begin) inForce.add(part);
      edges.push({
        atNs,
        wants: [...inForce].flatMap((part) => part.wants),
        changes: changes.sort((a, b) => ORDER.indexOf(a.edge) - ORDER.indexOf(b.edge)),
        node: node.sort((a, b) => Number(a.on) - Number(b.on)),
      });
    }
    return edges;
  }

  #at(ns: number): Moment {
    let moment = this.#byNs.get(ns);
    if (moment === undefined) {
      moment = { changes: [], node: [], begin: [], over: [] };
      this.#byNs.set(ns, moment);
    }
    return moment;
  }
}
