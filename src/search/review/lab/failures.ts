import { formatList } from '../../../base/text/format.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { YamlSection } from '../review-runner.ts';
import type { Side } from '../sides.ts';
import type { LabElement } from './match-labs.ts';

export const FAILURE_KINDS = ['carrier-loss', 'black-hole', 'node-stop'] as const;

export type FailureKind = (typeof FAILURE_KINDS)[number];

export interface FailurePart {
  readonly kind: FailureKind;
  readonly element: LabElement;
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
}

const MAX_FAILURES = 20_000;

const FAILS: Readonly<Record<FailureKind, string>> = {
  'carrier-loss': 'loses carrier',
  'black-hole': 'fails silently',
  'node-stop': 'is powered off',
};

const RECOVERS: Readonly<Record<FailureKind, string>> = {
  'carrier-loss': 'regains carrier',
  'black-hole': 'recovers from a silent failure',
  'node-stop': 'is powered on again',
};

/** Returns an upper bound for the number of failures. */
export function countFailures({ nodes, links }: Topology, { kinds, depth }: FailureSelection): number {
  const singles = kinds.reduce((count, kind) => count + (kind === 'node-stop' ? nodes : links).length, 0);
  return depth === 1 ? singles : (singles * (singles + 1)) / 2;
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
      selection.kinds.flatMap((kind) =>
        (kind === 'node-stop') === (element.type === 'node') ? { kind, element } : [],
      ),
    );
  const pairs = (selection.depth < 2 ? [] : parts).flatMap((first, index) =>
    parts
      .slice(index + 1)
      .flatMap((second) => (includes(first, second) || includes(second, first) ? [] : [[first, second]])),
  );
  return [...parts.map((part) => [part]), ...pairs].map((each) => ({
    id: each.map(({ kind, element }) => `${kind} ${element.name}`).join(' + '),
    parts: each,
  }));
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
  const faults = parts.map(({ kind, element }) => {
    const name = element.names[side];
    const hasDisks = element.type === 'node' && topology.nodes.some((node) => node.name === name && node.disks);
    return { [kind]: { [element.type]: name, ...(hasDisks && { unsynced: 'lose' }) } };
  });
  return faults.length === 1 ? { ...faults[0] } : { faults };
}

/** Returns a clause such as 'link core fails silently'. */
export function describeFailure({ parts }: LabFailure, phase: 'failure' | 'recovery' = 'failure'): string {
  const verbs = phase === 'failure' ? FAILS : RECOVERS;
  return formatList(parts.map(({ kind, element }) => `${element.type} ${element.name} ${verbs[kind]}`));
}
