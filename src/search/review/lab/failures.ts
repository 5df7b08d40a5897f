import { formatList } from '../../../base/text/format.ts';
import { sumBy, unique } from '../../../base/collections/lists.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { YamlSection } from '../review-runner.ts';
import type { Side } from '../sides.ts';
import type { LabElement } from './match-labs.ts';

/** The element is down. A comparison tries only these kinds, and pairs consist of them. */
export const HARD_KINDS = ['carrier-loss', 'black-hole', 'node-stop'] as const;
/** The link is flaky, but not down. */
export const FLAKY_KINDS = ['one-way-loss', 'burst-loss', 'flapping'] as const;
export const FAILURE_KINDS = [...HARD_KINDS, ...FLAKY_KINDS] as const;

export type FailureKind = (typeof FAILURE_KINDS)[number];

export interface FailurePart {
  readonly kind: FailureKind;
  readonly element: LabElement;
  /** The node that receives nothing in a one-way loss. */
  readonly toward?: string;
}

/** One element that fails, or two that fail at the same time. */
export interface LabFailure {
  /** For example 'black-hole core' or 'carrier-loss a~b + node-stop r3'. */
  readonly id: string;
  readonly parts: readonly FailurePart[];
}

export interface FailureSelection {
  readonly kinds: readonly FailureKind[];
  /** 1 for single failures, 2 for pairs as well. */
  readonly depth: number;
  /** The single failures that the lab does not allow, as in 'node-stop r1'. */
  readonly excluded?: readonly string[];
}

const MAX_FAILURES = 20_000;

const FAILS: Readonly<Record<FailureKind, string>> = {
  'carrier-loss': 'loses carrier',
  'black-hole': 'fails silently',
  'node-stop': 'is powered off',
  'one-way-loss': 'drops all packets',
  'burst-loss': 'loses packets in bursts',
  flapping: 'flaps',
};

const RECOVERS: Readonly<Record<FailureKind, string>> = {
  'carrier-loss': 'regains carrier',
  'black-hole': 'recovers from a silent failure',
  'node-stop': 'is powered on again',
  'one-way-loss': 'recovers from one-way loss',
  'burst-loss': 'recovers from burst loss',
  flapping: 'stops flapping',
};

/**
 * These kinds repeat a hard failure for random times. A lab that handles that failure in time therefore also handles
 * each repetition in time, unless the repetitions do harm of their own. The pauses keep two repetitions from looking
 * like one outage.
 */
const REPEATED: Readonly<Partial<Record<FailureKind, { readonly fault: FailureKind; readonly flap: YamlSection }>>> = {
  'burst-loss': { fault: 'black-hole', flap: { on: 'uniform(50ms, 1s)', off: 'uniform(1s, 3s)' } },
  flapping: { fault: 'carrier-loss', flap: { on: 'uniform(500ms, 2s)', off: 'uniform(2s, 6s)' } },
};

/** Returns an upper bound for the number of failures. */
function countFailures({ nodes, links }: Topology, { kinds, depth }: FailureSelection): number {
  const count = (kind: FailureKind): number =>
    kind === 'node-stop' ? nodes.length : links.length * (kind === 'one-way-loss' ? 2 : 1);
  const paired = depth === 1 ? 0 : sumBy(kinds.filter(isHardKind), count);
  return sumBy(kinds, count) + (paired * (paired - 1)) / 2;
}

/** @throws ChaosError 'usage' if the lab could have more failures than a review can try */
export function checkFailureCount(topology: Topology, selection: FailureSelection): void {
  const count = countFailures(topology, selection);
  if (count <= MAX_FAILURES) return;
  throw new ChaosError('usage', `this lab has up to ${count} failures to try (limit ${MAX_FAILURES})`, {
    hint:
      selection.depth === 1 ? 'choose fewer kinds with --kind' : 'choose fewer kinds with --kind, or omit --failures',
  });
}

/** Lists the failures of the elements that the new side has. Single failures come first. */
export function listFailures(elements: readonly LabElement[], selection: FailureSelection): readonly LabFailure[] {
  const parts = elements
    .filter(({ names }) => names.new !== undefined)
    .flatMap((element) =>
      selection.kinds.flatMap((kind): readonly FailurePart[] => {
        if ((kind === 'node-stop') !== (element.type === 'node')) return [];
        if (selection.excluded?.includes(`${kind} ${element.name}`) === true) return [];
        return kind === 'one-way-loss'
          ? unique(element.nodes).map((toward) => ({ kind, element, toward }))
          : [{ kind, element }];
      }),
    );
  const paired = selection.depth < 2 ? [] : parts.filter(({ kind }) => isHardKind(kind));
  const pairs = paired.flatMap((first, index) =>
    paired
      .slice(index + 1)
      .flatMap((second) => (includes(first, second) || includes(second, first) ? [] : [[first, second]])),
  );
  return [...parts.map((part) => [part]), ...pairs].map((each) => ({
    id: each.map((part) => `${part.kind} ${part.element.name}${formatDirection(part)}`).join(' + '),
    parts: each,
  }));
}

export function isHardKind(kind: FailureKind): boolean {
  return HARD_KINDS.some((each) => each === kind);
}

/** Returns true if the failure comes and goes. Its longest outage counts then, because the total grows with its length. */
export function isRepeated({ parts }: LabFailure): boolean {
  return parts.some(({ kind }) => REPEATED[kind] !== undefined);
}

function formatDirection({ toward }: FailurePart): string {
  return toward === undefined ? '' : ` toward ${toward}`;
}

/** A stopped node takes its links down. */
function includes({ element }: FailurePart, { element: other }: FailurePart): boolean {
  return element === other || (element.type === 'node' && other.nodes.includes(element.name));
}

export function existsOn({ parts }: LabFailure, side: Side): boolean {
  return parts.every(({ element }) => element.names[side] !== undefined);
}

export function listStoppedNodes({ parts }: LabFailure): readonly string[] {
  return parts.flatMap(({ element }) => (element.type === 'node' ? element.name : []));
}

/** Returns the fault keys of a timeline step. */
export function toStepFaults({ parts }: LabFailure, side: Side, topology: Topology): YamlSection {
  const faults = parts.map(({ kind, element, toward }): YamlSection => {
    const name = element.names[side];
    const repeated = REPEATED[kind];
    if (repeated !== undefined) return { [repeated.fault]: { link: name }, flap: repeated.flap };
    if (toward !== undefined) return { 'black-hole': { link: name, toward } };
    const hasDisks = element.type === 'node' && topology.nodes.some((node) => node.name === name && node.disks);
    return { [kind]: { [element.type]: name, ...(hasDisks && { unsynced: 'lose' }) } };
  });
  return faults.length === 1 ? { ...faults[0] } : { faults };
}

/** Returns a clause such as 'link core fails silently'. */
export function describeFailure({ parts }: LabFailure, phase: 'failure' | 'recovery' = 'failure'): string {
  const verbs = phase === 'failure' ? FAILS : RECOVERS;
  return formatList(
    parts.map((part) => `${part.element.type} ${part.element.name} ${verbs[part.kind]}${formatDirection(part)}`),
  );
}
