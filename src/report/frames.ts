import { wayText } from '../check/dose-text.ts';
import { textOfNs } from '../check/words.ts';
import type { Topology } from '../lab/topology.ts';
import type { FrameSeen, RunEvent } from '../record/events.ts';

/** A control frame on one wire: when it entered, and when it left; null: it did not. */
export interface FrameStory {
  readonly t: number;
  readonly protocol: string;
  readonly link: string;
  readonly direction: FrameSeen['direction'];
  readonly summary: string;
  readonly leftNs: number | 'never' | 'not-known';
}

/** Nothing on a wire is kept for longer: what entered this shortly before the end, or before the capture lost records, may have left. */
const LONGEST_NS = 10e9;
/** The same for a wire on which no fault makes frames wait. */
const LONGEST_UNDELAYED_NS = 0.1e9;

/** Doses of faults that drop frames, or let them through at once. */
export const UNDELAYED: readonly string[] = ['cut', 'carrier', 'loss'];

/**
 * Puts together what the capture saw of a frame at both ends of a wire. Frames that say the same cannot be told apart:
 * one that leaves is taken for the last one that entered.
 */
export function frameStories(events: readonly RunEvent[]): readonly FrameStory[] {
  const stories: Mutable[] = [];
  const under = new Map<string, Mutable[]>();
  const blind: Blind[] = [];
  const faults = new WireFaults();
  let endNs = -Infinity;
  for (const event of events) {
    endNs = Math.max(endNs, event.t);
    faults.add(event);
    if (event.type === 'gap' && event.source === 'capture') {
      blind.push({ fromNs: event.since - LONGEST_NS, toNs: event.t });
    }
    if (event.type === 'frames-left-out') {
      const at = `${event.link} ${event.direction}`;
      blind.push({ at, fromNs: event.since - LONGEST_NS, toNs: event.t });
    }
    if (event.type !== 'frame') continue;
    const { t, protocol, link, direction, summary } = event;
    const key = `${link} ${direction} ${summary}`;
    const waiting = under.get(key) ?? [];
    under.set(key, waiting);
    const entered = event.stage === 'out' ? waiting.pop() : undefined;
    if (entered !== undefined && t - entered.t <= LONGEST_NS) {
      entered.leftNs = t;
      continue;
    }
    const leftNs = event.stage === 'out' ? t : null;
    const story = { t, protocol, link, direction, summary, leftNs };
    stories.push(story);
    if (event.stage === 'in') waiting.push(story);
  }
  const mayHaveLeft = ({ t, link, direction }: Mutable): boolean => {
    const way = `${link} ${direction}`;
    if (faults.isCut(way, t)) return false;
    return (
      t > endNs - faults.longestNs(way) ||
      blind.some(
        ({ at, fromNs, toNs }) => t > fromNs && t <= toNs && (at === undefined || at === way),
      )
    );
  };
  return stories.map((story) => ({
    ...story,
    leftNs: story.leftNs ?? (mayHaveLeft(story) ? 'not-known' : 'never'),
  }));
}

/** What the doses of a run say of its wires: when one was cut, and whether frames had to wait in it. */
class WireFaults {
  /** by step: when its faults were in force, from when on and up to when */
  readonly #inForce = new Map<string, [fromNs: number, toNs: number][]>();
  /** by way: the steps that cut it */
  readonly #cuts = new Map<string, string[]>();
  readonly #delayed = new Set<string>();
  /** a run that ended early has no doses of what was in force then */
  #isWhole = false;

  add(event: RunEvent): void {
    if (event.type === 'run-ended') this.#isWhole = event.reason === 'completed';
    if (event.type === 'edge') {
      const spans = this.#inForce.get(event.step) ?? [];
      this.#inForce.set(event.step, spans);
      if (event.edge === 'on') spans.push([event.to, Infinity]);
      const last = spans.at(-1);
      if (event.edge === 'off' && last !== undefined) last[1] = event.from;
    }
    if (event.type !== 'dose') return;
    const way = `${event.link} ${event.direction}`;
    if (!UNDELAYED.includes(event.quantity)) this.#delayed.add(way);
    if (event.quantity === 'cut' && event.hit === event.seen) {
      this.#cuts.set(way, [...(this.#cuts.get(way) ?? []), event.step]);
    }
  }

  isCut(way: string, t: number): boolean {
    const steps = this.#cuts.get(way) ?? [];
    return steps.some((step) =>
      this.#inForce.get(step)?.some(([fromNs, toNs]) => t > fromNs && t < toNs),
    );
  }

  longestNs(way: string): number {
    return this.#isWhole && !this.#delayed.has(way) ? LONGEST_UNDELAYED_NS : LONGEST_NS;
  }
}

/** When it is not known what has left: everywhere, or on one direction of a wire. */
interface Blind {
  readonly at?: string;
  readonly fromNs: number;
  readonly toNs: number;
}

interface Mutable {
  readonly t: number;
  readonly protocol: string;
  readonly link: string;
  readonly direction: FrameSeen['direction'];
  readonly summary: string;
  leftNs: number | null;
}

/** 'lost', 'delivered' with how long it took where that is more than a cable takes, or 'delivery unknown' */
export function frameFate({ t, leftNs }: FrameStory): string {
  if (leftNs === 'never') return 'lost';
  if (leftNs === 'not-known') return 'delivery unknown';
  const tookNs = leftNs - t;
  return tookNs < 1e6 ? 'delivered' : `delivered after ${textOfNs(tookNs)}`;
}

/** 'sw-a:eth3 -> sw-b:eth3  VRRPv2 vrid 51 prio 150 from 10.0.0.2' */
export function frameText({ link, direction, summary }: FrameStory, topology: Topology): string {
  return `${wayText(link, direction, topology)}  ${summary}`;
}
