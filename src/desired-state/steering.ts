import { composeNetem } from './compose.ts';
import type { TrafficClassState, DirectionState, NetemSettings } from './direction-state.ts';
import { NEUTRAL_NETEM } from './direction-state.ts';

/**
 * Frames of an impaired class carry a bit in their mark; the set of bits chooses the band of the prio qdisc
 * (`ca05:`) and so the netem that they pass. 4 bits make 15 sets, prio has 16 bands, and band 1 is for all others.
 */
export const MAX_CLASSES = 4;
export const BANDS_MAJOR = 0xca05;
/** the mark bits that choose a band; higher bits are ours too, within the chain */
export const BAND_MASK = 2 ** MAX_CLASSES - 1;

/** A class and its bit. */
export interface SteeredClass extends TrafficClassState {
  readonly bit: number;
}

/** A state with the bits of its classes; what the room remembers of a direction. */
export type SteeredState = DirectionState & { readonly steered: readonly SteeredClass[] };

/**
 * Which bit each class has, on one direction. A class that stays keeps its bit: frames that wait in a band must not
 * be overtaken by those that come after a change. One that is no longer impaired stays steered (its netem neutral,
 * with a rate: see netem-options.ts) until `drained` says that nothing waits there, or its bit is needed.
 */
export function assignClassBits(
  before: readonly SteeredClass[],
  state: Pick<DirectionState, 'classes'>,
  isDrained: (bit: number) => boolean = () => true,
): readonly SteeredClass[] {
  const assigned = new Map<number, SteeredClass>();
  const newClasses: TrafficClassState[] = [];
  for (const desired of state.classes) {
    const existing = before.find((each) => each.key === desired.key);
    if (existing === undefined) newClasses.push(desired);
    else assigned.set(existing.bit, { ...desired, bit: existing.bit });
  }
  for (const old of before) {
    if (!assigned.has(old.bit) && !isDrained(old.bit))
      assigned.set(old.bit, { ...old, impairments: [] });
  }
  for (const desired of newClasses) {
    const bit = findFreeBit(assigned);
    if (bit === undefined) throw new Error(`more than ${MAX_CLASSES} impaired classes`);
    assigned.set(bit, { ...desired, bit });
  }
  return [...assigned.values()].sort((a, b) => a.bit - b.bit);
}

/** A bit that nobody has, else the lowest that only lingers. */
function findFreeBit(assigned: ReadonlyMap<number, SteeredClass>): number | undefined {
  const bits = Array.from({ length: MAX_CLASSES }, (_, bit) => bit);
  return (
    bits.find((bit) => !assigned.has(bit)) ??
    bits.find((bit) => assigned.get(bit)?.impairments.length === 0)
  );
}

/**
 * The netem of each band that frames can be steered to: minor number of the class (2..16, `ca05:2`..`ca05:10` in tc's
 * hexadecimal) to netem. Band 1 (all other frames) is never in it.
 */
export function bandNetems(classes: readonly SteeredClass[]): ReadonlyMap<number, NetemSettings> {
  const netems = new Map<number, NetemSettings>();
  for (let mark = 1; mark <= BAND_MASK; mark++) {
    const members = classes.filter(({ bit }) => (mark & (1 << bit)) !== 0);
    if (members.reduce((bits, { bit }) => bits | (1 << bit), 0) !== mark) continue;
    const impairments = members.flatMap((each) => each.impairments);
    netems.set(
      markToBand(mark),
      impairments.length === 0 ? NEUTRAL_NETEM : composeNetem(impairments),
    );
  }
  return netems;
}

/** mark 1..15 to band 2..16 */
export function markToBand(mark: number): number {
  return mark + 1;
}
