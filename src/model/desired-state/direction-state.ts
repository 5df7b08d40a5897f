import type { JitterPart } from './delay-table.ts';
import type {
  Direction,
  FourStateLoss,
  FrameClass,
  GilbertElliott,
  Impairment,
  Redirection,
  RejectReply,
  SentFrames,
  WireDirection,
} from './desired-effect.ts';

/** One fault's rule that drops, or duplicates, a fraction of the matching frames. */
export interface DropRule {
  readonly fault: string;
  readonly match: FrameClass;
  /** A ratio of 0 counts frames without dropping them, as in the good phase of burst loss. */
  readonly ratio: number;
  /** Set if the ratio varies over time. The expected loss is then accumulated over the matched frames. */
  readonly changes?: true;
  /** The reply to the sender of a dropped frame. */
  readonly answer?: RejectReply;
}

/** One fault's netem impairment for one traffic class. Each has a separate counter. */
export interface ImpairRule {
  readonly fault: string;
  readonly match: FrameClass;
  readonly impairment: Impairment;
}

export type LossModel =
  | { readonly type: 'none' }
  | ({ readonly type: 'gemodel' } & GilbertElliott)
  | ({ readonly type: 'four-state' } & FourStateLoss);

/** The complete settings of one netem. A value of 0 disables a feature. */
export interface NetemSettings {
  readonly delayNs: number;
  readonly jitters: readonly JitterPart[];
  readonly loss: LossModel;
  readonly corruptRatio: number;
  readonly reorderRatio: number;
  readonly reorderGap: number;
  readonly rateBitPerSec: number;
  readonly slotMinNs: number;
  readonly slotMaxNs: number;
}

/** Frames that a fault injects in this direction. */
export interface SendRule extends SentFrames {
  readonly fault: string;
}

/** Port mirroring for a 'join' effect: frames that enter this direction are copied to the receiver of direction `to`. */
export interface MirrorRule {
  readonly fault: string;
  readonly to: WireDirection;
}

export interface RedirectRule extends Redirection {
  readonly fault: string;
}

/** The combined effect of all active faults on one direction of a link. */
export interface DirectionState extends WireDirection {
  /** The names of the faults that remove the carrier of the sending interface. */
  readonly carrier: readonly string[];
  /** The names of the faults that drop every frame. */
  readonly cut: readonly string[];
  readonly drops: readonly DropRule[];
  readonly duplicates: readonly DropRule[];
  readonly mirrorRules: readonly MirrorRule[];
  /** At most one, because `findFaultConflict` rejects other faults on a redirected link. */
  readonly redirects: readonly RedirectRule[];
  readonly sendRules: readonly SendRule[];
  /** The netem impairments of each fault, kept separately so that each fault's frames can be counted. */
  readonly impairRules: readonly ImpairRule[];
  /** The reduced rate and queue limit of the link itself. A value of 0 keeps the lab's setting. */
  readonly rateBitPerSec: number;
  readonly limitPackets: number;
  /** The settings of the netem qdisc that applies to all frames. */
  readonly allFramesNetem: NetemSettings;
  /**
   * A reordered frame skips the whole delay of its netem, but must not skip the delay of the link. On a link with a
   * permanent delay, a fault that reorders all frames therefore has this netem instead of `allFramesNetem`.
   */
  readonly reorderNetem?: NetemSettings;
  /** The permanent delay, jitter and loss. They are not a fault, so they have no counters and are not verified. */
  readonly linkProperties?: Impairment;
  /** The impairments of traffic classes, applied in addition to those for all frames. Sorted by key. */
  readonly classes: readonly TrafficClassState[];
}

export interface TrafficClassState {
  /** The class as a string. Equal classes have equal keys. */
  readonly key: string;
  readonly match: FrameClass;
  readonly impairments: readonly Impairment[];
}

export const NEUTRAL_NETEM: NetemSettings = {
  delayNs: 0,
  jitters: [],
  loss: { type: 'none' },
  corruptRatio: 0,
  reorderRatio: 0,
  reorderGap: 0,
  rateBitPerSec: 0,
  slotMinNs: 0,
  slotMaxNs: 0,
};

/** Returns `<link> <direction>`, the key of a direction in maps of states. */
export function directionKey({ link, direction }: WireDirection): string {
  return `${link} ${direction}`;
}

/** Returns the key of one fault in one link direction. */
export function faultDirectionKey(wireDirection: WireDirection, fault: string): string {
  return `${directionKey(wireDirection)} ${fault}`;
}

/** Returns the state of a direction without faults and without permanent properties. */
export function neutralState(link: string, direction: Direction): DirectionState {
  return {
    link,
    direction,
    carrier: [],
    cut: [],
    drops: [],
    duplicates: [],
    mirrorRules: [],
    redirects: [],
    sendRules: [],
    impairRules: [],
    rateBitPerSec: 0,
    limitPackets: 0,
    allFramesNetem: NEUTRAL_NETEM,
    classes: [],
  };
}
