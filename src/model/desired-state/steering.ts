import { composeNetem } from './compose.ts';
import { NEUTRAL_NETEM, type TrafficClassState, type DirectionState, type NetemSettings } from './direction-state.ts';

/**
 * The maximum number of impaired traffic classes per link direction. Each class sets one bit in a frame's packet mark.
 * The bits steer the frame into a band of the prio qdisc (`ca05:`), which has its own netem qdisc. Four bits give 15
 * combinations. The qdisc has 16 bands, and band 1 is for all other frames.
 */
export const MAX_CLASSES = 4;
export const BANDS_MAJOR = 0xca05;
/** The mark bits that select a band. The fault chains use the higher bits for other purposes. */
export const BAND_MASK = 2 ** MAX_CLASSES - 1;

/** A traffic class with its mark bit. */
export interface MarkedTrafficClass extends TrafficClassState {
  readonly bit: number;
}

/** The desired state of a link direction, together with the packet mark bit of each impaired traffic class. */
export type LinkDirectionState = DirectionState & { readonly markedClasses: readonly MarkedTrafficClass[] };

/**
 * Assigns a packet mark bit to each traffic class of a direction. A class keeps its bit across changes, so that later
 * frames cannot overtake those queued in its band. A class that is no longer impaired keeps its bit until its queue is
 * empty or the bit is needed. Its netem qdisc then adds no delay but preserves order (see netem-options.ts).
 */
export function assignClassBits(
  previousClasses: readonly MarkedTrafficClass[],
  state: Pick<DirectionState, 'classes'>,
  isDrained: (bit: number) => boolean = () => true,
): readonly MarkedTrafficClass[] {
  const assigned = new Map<number, MarkedTrafficClass>();
  const newClasses: TrafficClassState[] = [];
  for (const desired of state.classes) {
    const existing = previousClasses.find((each) => each.key === desired.key);
    if (existing === undefined) newClasses.push(desired);
    else assigned.set(existing.bit, { ...desired, bit: existing.bit });
  }
  for (const old of previousClasses) {
    if (!assigned.has(old.bit) && !isDrained(old.bit)) assigned.set(old.bit, { ...old, impairments: [] });
  }
  for (const desired of newClasses) {
    const bit = findFreeBit(assigned);
    if (bit === undefined) throw new Error(`more than ${MAX_CLASSES} impaired classes`);
    assigned.set(bit, { ...desired, bit });
  }
  return [...assigned.values()].sort((a, b) => a.bit - b.bit);
}

/** Returns an unused bit, or else the lowest bit whose class is no longer impaired. */
function findFreeBit(assigned: ReadonlyMap<number, MarkedTrafficClass>): number | undefined {
  const bits = Array.from({ length: MAX_CLASSES }, (_, bit) => bit);
  return bits.find((bit) => !assigned.has(bit)) ?? bits.find((bit) => assigned.get(bit)?.impairments.length === 0);
}

/**
 * Returns the netem of each band that frames can be steered to. The key is the minor class number from 2 to 16
 * (`ca05:2` to `ca05:10` in tc's hexadecimal). Band 1 is never included.
 */
export function bandNetems(classes: readonly MarkedTrafficClass[]): ReadonlyMap<number, NetemSettings> {
  const netems = new Map<number, NetemSettings>();
  if (classes.length === 0) return netems;
  for (let mark = 1; mark <= BAND_MASK; mark++) {
    const members = classes.filter(({ bit }) => (mark & (1 << bit)) !== 0);
    if (members.reduce((bits, { bit }) => bits | (1 << bit), 0) !== mark) continue;
    const impairments = members.flatMap((each) => each.impairments);
    netems.set(markToBand(mark), impairments.length === 0 ? NEUTRAL_NETEM : composeNetem(impairments));
  }
  return netems;
}

/** Maps marks 1 to 15 to bands 2 to 16. */
export function markToBand(mark: number): number {
  return mark + 1;
}
