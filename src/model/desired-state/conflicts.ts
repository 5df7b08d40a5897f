import { appendTo } from '../../base/collections/maps.ts';
import { hasQdiscImpairment } from './compose.ts';
import { directionKey, type ImpairRule } from './direction-state.ts';
import { frameClassKey } from './frame-class-key.ts';
import { MAX_CLASSES } from './steering.ts';
import type { Impairment, DesiredEffect } from './desired-effect.ts';

export interface FaultConflict {
  readonly message: string;
  /** The two conflicting faults, each as `<step>` or `<step>#<index>`. */
  readonly faults: readonly [string, string];
}

/**
 * The impairments that one netem qdisc can hold only once. Each has the error message for two faults that apply it to
 * the same frames.
 */
const EXCLUSIVE_IMPAIRMENTS: readonly {
  readonly isUsedBy: (impairment: Impairment) => boolean;
  readonly message: string;
}[] = [
  {
    isUsedBy: ({ gemodel, fourState }) => gemodel !== undefined || fourState !== undefined,
    message:
      'only one loss model (gemodel or state) can be active for the same packets at a time; random loss and burst loss can be combined',
  },
  {
    isUsedBy: ({ reorderRatio }) => reorderRatio !== undefined,
    message: "only one 'reorder' can be active for the same packets at a time",
  },
  {
    isUsedBy: ({ slotMaxNs }) => slotMaxNs !== undefined,
    message: "only one 'slot' can be active for the same packets at a time",
  },
];

/**
 * Returns the first pair of effects that cannot be active together, or undefined. It runs during validation, before the
 * lab starts.
 */
export function findFaultConflict(effects: readonly DesiredEffect[]): FaultConflict | undefined {
  const redirectConflict = findRedirectConflict(effects);
  if (redirectConflict !== undefined) return redirectConflict;
  const byNetem = new Map<string, ImpairRule[]>();
  const classes = new Map<string, Map<string, string>>();
  for (const effect of effects) {
    if (effect.kind !== 'impair') continue;
    const direction = directionKey(effect);
    const key = frameClassKey(effect.match);
    appendTo(byNetem, `${direction} ${key}`, effect);
    // Loss and duplication are nftables rules, so they do not use one of the limited prio qdisc bands.
    if (key === '' || !hasQdiscImpairment(effect.impairment)) continue;
    const faultByClass = classes.getOrInsertComputed(direction, () => new Map());
    if (!faultByClass.has(key)) faultByClass.set(key, effect.fault);
  }
  for (const effectsOnNetem of byNetem.values()) {
    const conflict = findNetemConflict(effectsOnNetem);
    if (conflict !== undefined) return conflict;
  }
  for (const faultByClass of classes.values()) {
    const faults = [...faultByClass.values()];
    if (faults.length > MAX_CLASSES) {
      return {
        message: `at most ${MAX_CLASSES} traffic classes can be impaired in one direction of a link at a time`,
        faults: [faults[0] ?? '', faults[MAX_CLASSES] ?? ''],
      };
    }
  }
  return undefined;
}

/** A redirected frame passes the rules of one link and the queue of another, so a fault would apply only in part. */
function findRedirectConflict(effects: readonly DesiredEffect[]): FaultConflict | undefined {
  for (const { link, fault } of effects.filter(({ kind }) => kind === 'redirect')) {
    const other = effects.find((effect) => effect.link === link && effect.fault !== fault);
    if (other === undefined) continue;
    return { message: `a move uses link ${link}, so no other fault or move can use it`, faults: [fault, other.fault] };
  }
  return undefined;
}

function findNetemConflict(effectsOnNetem: readonly ImpairRule[]): FaultConflict | undefined {
  for (const { isUsedBy, message } of EXCLUSIVE_IMPAIRMENTS) {
    const [first, second] = effectsOnNetem.filter(({ impairment }) => isUsedBy(impairment));
    if (first !== undefined && second !== undefined) return { message, faults: [first.fault, second.fault] };
  }
  return undefined;
}
