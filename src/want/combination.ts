import { asksForNetem } from './compose.ts';
import { directionKey } from './direction-state.ts';
import { frameClassKey } from './frame-class-key.ts';
import { MAX_CLASSES } from './steering.ts';
import type { Impairment, WireWant } from './want.ts';

export interface Refusal {
  readonly message: string;
  /** the two faults (`<step>` or `<step>#<index>`) that don't go together */
  readonly faults: readonly [string, string];
}

/** What a netem can do once, and what to say when two faults want it of the same frames at the same time. */
const ONE_AT_A_TIME: readonly {
  readonly asks: (impairment: Impairment) => boolean;
  readonly message: string;
}[] = [
  {
    asks: ({ gemodel, fourState }) => gemodel !== undefined || fourState !== undefined,
    message:
      'only one loss model (gemodel or state) can be active for the same packets at a time; random loss and burst loss can be combined',
  },
  {
    asks: ({ reorderRatio }) => reorderRatio !== undefined,
    message: "only one 'reorder' can be active for the same packets at a time",
  },
  {
    asks: ({ slotMaxNs }) => slotMaxNs !== undefined,
    message: "only one 'slot' can be active for the same packets at a time",
  },
];

/** The first pair of wants that can't be in force together, or undefined. For `validate`, before anything starts. */
export function refuseCombination(wants: readonly WireWant[]): Refusal | undefined {
  const byNetem = new Map<string, { fault: string; impairment: Impairment }[]>();
  const classes = new Map<string, Map<string, string>>();
  for (const want of wants) {
    if (want.kind !== 'impair') continue;
    const direction = directionKey(want);
    const key = frameClassKey(want.match);
    const sharing = byNetem.get(`${direction} ${key}`) ?? [];
    sharing.push(want);
    byNetem.set(`${direction} ${key}`, sharing);
    // loss and duplication are rules: they need no band of their own
    if (key === '' || !asksForNetem(want.impairment)) continue;
    const own = classes.get(direction) ?? new Map<string, string>();
    if (!own.has(key)) own.set(key, want.fault);
    classes.set(direction, own);
  }
  for (const sharing of byNetem.values()) {
    const refusal = refuseSharing(sharing);
    if (refusal !== undefined) return refusal;
  }
  for (const own of classes.values()) {
    const faults = [...own.values()];
    if (faults.length > MAX_CLASSES) {
      return {
        message: `at most ${MAX_CLASSES} traffic classes can be impaired in one direction of a link at a time`,
        faults: [faults[0] ?? '', faults[MAX_CLASSES] ?? ''],
      };
    }
  }
  return undefined;
}

function refuseSharing(
  sharing: readonly { readonly fault: string; readonly impairment: Impairment }[],
): Refusal | undefined {
  for (const { asks, message } of ONE_AT_A_TIME) {
    const [first, second] = sharing.filter(({ impairment }) => asks(impairment));
    if (first !== undefined && second !== undefined) {
      return { message, faults: [first.fault, second.fault] };
    }
  }
  return undefined;
}
