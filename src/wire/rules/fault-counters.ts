import { createHash } from 'node:crypto';
import { unique } from '../../collections/lists.ts';
import type { DirectionState, DropRule } from '../../desired-state/direction-state.ts';
import type { ExpectedEffect, FrameClass } from '../../desired-state/desired-effect.ts';

/**
 * The kinds of nftables counter that a fault can have in one link direction. `seen` counts the frames that a rule
 * matched, and `hit` counts the frames that it affected.
 */
export type CounterKind = 'cut' | 'seen' | 'hit' | 'dup-seen' | 'dup-hit' | 'impair' | 'join' | 'near';

const COUNTER_PREFIX: Readonly<Record<CounterKind, string>> = {
  cut: 'c',
  seen: 's',
  hit: 'h',
  'dup-seen': 't',
  'dup-hit': 'u',
  impair: 'i',
  join: 'j',
  near: 'n',
};

/** Returns the counter statement for a rule. */
export function counterStatement(kind: CounterKind, fault: string, device: string): string {
  return `counter name "${counterName(kind, fault, device)}"`;
}

/**
 * Returns a name that is unique per fault and device. It uses only characters that nft 1.0.6 accepts, and stays within
 * the limit of 255.
 */
function counterName(kind: CounterKind, fault: string, device: string): string {
  const escapedName = fault.replace(/[^A-Za-z0-9]/gu, (character) => `_${Buffer.from(character).toString('hex')}_`);
  const name = escapedName.length <= 180 ? escapedName : `_${createHash('sha256').update(fault).digest('hex')}`;
  return `${COUNTER_PREFIX[kind]}_${device}_${name}`;
}

/** The names of the counters for the frames that a fault matched and affected in one link direction. */
export interface FaultCounters {
  readonly fault: string;
  readonly quantity: ExpectedEffect['quantity'];
  readonly seen: string;
  /** Null if netem drops the frames. The rules then count only the frames passed to it. */
  readonly hit: string | null;
  /** For a `larger-than` fault, counts the frames close to the limit. See `nearLimitClass`. */
  readonly near?: string;
}

/**
 * Returns the filter for frames that are close to a `larger-than` size limit or above it. If such frames pass but none
 * exceeds the limit, the senders have reduced their packet size. The threshold stays below 1280 bytes, the minimum IPv6
 * MTU (RFC 8200).
 */
export function nearLimitClass(match: FrameClass): FrameClass | undefined {
  const { largerThanBytes } = match;
  if (largerThanBytes === undefined) return undefined;
  return { ...match, largerThanBytes: Math.min(Math.floor(largerThanBytes * 0.75), 1279) };
}

/** Returns the rules that have a `larger-than` limit, one per fault. */
export function sizeLimitedRules(state: DirectionState): readonly Pick<DropRule, 'fault' | 'match'>[] {
  const { drops, duplicates, impairs } = state;
  const sized = [...drops, ...duplicates, ...impairs].filter(({ match }) => match.largerThanBytes !== undefined);
  return [...new Map(sized.map((rule) => [rule.fault, rule])).values()];
}

/** Returns the names in the fault table of each fault's counters. Carrier faults have none. */
export function listFaultCounters(state: DirectionState, entryDevice: string): readonly FaultCounters[] {
  const nameFor = (kind: CounterKind, fault: string): string => counterName(kind, fault, entryDevice);
  const countersFor = (
    faults: readonly string[],
    quantity: FaultCounters['quantity'],
    seen: CounterKind,
    hit: CounterKind | null,
  ): FaultCounters[] =>
    faults.map((fault) => ({ fault, quantity, seen: nameFor(seen, fault), hit: hit && nameFor(hit, fault) }));
  const faultsOf = (rules: readonly { readonly fault: string }[]): string[] => unique(rules.map(({ fault }) => fault));
  const sized = faultsOf(sizeLimitedRules(state));
  const counters = [
    ...countersFor(state.cut, 'cut', 'cut', 'cut'),
    ...countersFor(faultsOf(state.drops), 'loss', 'seen', 'hit'),
    ...countersFor(faultsOf(state.duplicates), 'duplicate', 'dup-seen', 'dup-hit'),
    ...countersFor(faultsOf(state.joins), 'joined', 'join', 'join'),
    ...countersFor(faultsOf(state.impairs), 'impair', 'impair', null),
  ];
  return counters.map((each) => (sized.includes(each.fault) ? { ...each, near: nameFor('near', each.fault) } : each));
}

/** Returns the names of all counters that a state needs. */
export function stateCounterNames(state: DirectionState, entryDevice: string): readonly string[] {
  return unique(listFaultCounters(state, entryDevice).flatMap(flattenCounterNames));
}

export function flattenCounterNames({ seen, hit, near }: FaultCounters): readonly string[] {
  return [seen, hit, near].filter((name) => typeof name === 'string');
}
