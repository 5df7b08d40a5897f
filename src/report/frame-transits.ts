import { formatLinkDirection } from '../check/format-verification.ts';
import { formatNs } from '../check/format.ts';
import type { Topology } from '../lab/topology.ts';
import type { FrameEvent, RunEvent } from '../events/events.ts';

/** A control frame on one wire: when it entered, and when it left; null: it did not. */
export interface FrameTransit {
  readonly t: number;
  readonly protocol: string;
  readonly link: string;
  readonly direction: FrameEvent['direction'];
  readonly summary: string;
  readonly leftNs: number | 'never' | 'not-known';
}

/** Nothing on a wire is kept for longer: what entered this shortly before the end, or before the capture lost records, may have left. */
const MAX_TRANSIT_NS = 10e9;
/** The same for a wire on which no fault makes frames wait. */
const MAX_UNDELAYED_TRANSIT_NS = 0.1e9;

/** Doses of faults that drop frames, or let them through at once. */
export const NON_DELAYING_QUANTITIES: readonly string[] = ['cut', 'carrier', 'loss'];

/**
 * Puts together what the capture saw of a frame at both ends of a wire. Frames that say the same cannot be told apart:
 * one that leaves is taken for the last one that entered.
 */
export function matchFrameTransits(events: readonly RunEvent[]): readonly FrameTransit[] {
  const transits: PendingFrameTransit[] = [];
  const inTransit = new Map<string, PendingFrameTransit[]>();
  const blindSpots: BlindSpot[] = [];
  const faults = new LinkFaultHistory();
  let endNs = -Infinity;
  for (const event of events) {
    endNs = Math.max(endNs, event.t);
    faults.add(event);
    if (event.type === 'gap' && event.source === 'capture') {
      blindSpots.push({ fromNs: event.since - MAX_TRANSIT_NS, toNs: event.t });
    }
    if (event.type === 'frames-left-out') {
      const at = `${event.link} ${event.direction}`;
      blindSpots.push({ at, fromNs: event.since - MAX_TRANSIT_NS, toNs: event.t });
    }
    if (event.type !== 'frame') continue;
    const { t, protocol, link, direction, summary } = event;
    const key = `${link} ${direction} ${summary}`;
    const waiting = inTransit.get(key) ?? [];
    inTransit.set(key, waiting);
    const entered = event.stage === 'out' ? waiting.pop() : undefined;
    if (entered !== undefined && t - entered.t <= MAX_TRANSIT_NS) {
      entered.leftNs = t;
      continue;
    }
    const leftNs = event.stage === 'out' ? t : null;
    const transit = { t, protocol, link, direction, summary, leftNs };
    transits.push(transit);
    if (event.stage === 'in') waiting.push(transit);
  }
  const mayHaveLeft = ({ t, link, direction }: PendingFrameTransit): boolean => {
    const directionKey = `${link} ${direction}`;
    if (faults.isCut(directionKey, t)) return false;
    return (
      t > endNs - faults.maxTransitNs(directionKey) ||
      blindSpots.some(
        ({ at, fromNs, toNs }) =>
          t > fromNs && t <= toNs && (at === undefined || at === directionKey),
      )
    );
  };
  return transits.map((transit) => ({
    ...transit,
    leftNs: transit.leftNs ?? (mayHaveLeft(transit) ? 'not-known' : 'never'),
  }));
}

/** What the doses of a run say of its wires: when one was cut, and whether frames had to wait in it. */
class LinkFaultHistory {
  /** by step: when its faults were in force, from when on and up to when */
  readonly #activeSpans = new Map<string, [fromNs: number, toNs: number][]>();
  /** by way: the steps that cut it */
  readonly #cuts = new Map<string, string[]>();
  readonly #delayed = new Set<string>();
  /** a run that ended early has no doses of what was in force then */
  #isRunComplete = false;

  add(event: RunEvent): void {
    if (event.type === 'run-ended') this.#isRunComplete = event.reason === 'completed';
    if (event.type === 'edge') {
      const spans = this.#activeSpans.get(event.step) ?? [];
      this.#activeSpans.set(event.step, spans);
      if (event.edge === 'on') spans.push([event.to, Infinity]);
      const last = spans.at(-1);
      if (event.edge === 'off' && last !== undefined) last[1] = event.from;
    }
    if (event.type !== 'dose') return;
    const directionKey = `${event.link} ${event.direction}`;
    if (!NON_DELAYING_QUANTITIES.includes(event.quantity)) this.#delayed.add(directionKey);
    if (event.quantity === 'cut' && event.hit === event.seen) {
      this.#cuts.set(directionKey, [...(this.#cuts.get(directionKey) ?? []), event.step]);
    }
  }

  isCut(directionKey: string, t: number): boolean {
    const steps = this.#cuts.get(directionKey) ?? [];
    return steps.some((step) =>
      this.#activeSpans.get(step)?.some(([fromNs, toNs]) => t > fromNs && t < toNs),
    );
  }

  maxTransitNs(directionKey: string): number {
    return this.#isRunComplete && !this.#delayed.has(directionKey)
      ? MAX_UNDELAYED_TRANSIT_NS
      : MAX_TRANSIT_NS;
  }
}

/** When it is not known what has left: everywhere, or on one direction of a wire. */
interface BlindSpot {
  readonly at?: string;
  readonly fromNs: number;
  readonly toNs: number;
}

interface PendingFrameTransit {
  readonly t: number;
  readonly protocol: string;
  readonly link: string;
  readonly direction: FrameEvent['direction'];
  readonly summary: string;
  leftNs: number | null;
}

/** 'lost', 'delivered' with how long it took where that is more than a cable takes, or 'delivery unknown' */
export function formatFrameOutcome({ t, leftNs }: FrameTransit): string {
  if (leftNs === 'never') return 'lost';
  if (leftNs === 'not-known') return 'delivery unknown';
  const tookNs = leftNs - t;
  return tookNs < 1e6 ? 'delivered' : `delivered after ${formatNs(tookNs)}`;
}

/** 'sw-a:eth3 -> sw-b:eth3  VRRPv2 vrid 51 prio 150 from 10.0.0.2' */
export function formatFrame(
  { link, direction, summary }: FrameTransit,
  topology: Topology,
): string {
  return `${formatLinkDirection(link, direction, topology)}  ${summary}`;
}
