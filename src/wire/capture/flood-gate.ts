import type { LinkNamespaceReport } from '../link-namespace.ts';
import type { WireDirection } from '../../desired-state/desired-effect.ts';

/** Twice the rate of the fastest protocols at one end of a wire, and far below the rate in a forwarding loop. */
const MAX_PER_WINDOW = 20;
const WINDOW_NS = 100e6;
/** Just below the shortest protocol interval, which is 10 ms for VRRPv3 advertisements and BFD hellos. */
const DUPLICATE_WINDOW_NS = 9e6;

type FloodGateSink = (report: LinkNamespaceReport) => void;
type FrameReport = Extract<LinkNamespaceReport, { type: 'frame' }>;

interface FloodState {
  readonly at: WireDirection & Pick<FrameReport, 'stage'>;
  windowNs: number;
  frames: number;
  /** When each frame last passed, keyed by its content. */
  passed: Map<string, number>;
  omitted: number;
  sinceNs: number;
}

/**
 * Rate-limits duplicate frames. A loop of switches circulates the same few frames 100,000 times per second. Observers
 * learn nothing from them, and would need minutes to process them. During a flood, each distinct frame passes
 * periodically, and the duplicates are only counted.
 */
export class FloodGate {
  /** Four entries per link: two directions with two stages each. */
  readonly #floods = new Map<string, (FloodState | undefined)[]>();

  /** Reports a copy of the frame, unless it is a duplicate in a flood. */
  pass(frame: FrameReport, report: FloodGateSink): void {
    const { tNs, bytes } = frame;
    const flood = this.#stateFor(frame);
    if (tNs >= flood.windowNs + WINDOW_NS) {
      flood.windowNs = tNs;
      flood.frames = 0;
      flood.passed = new Map(
        [...flood.passed].filter(([, atNs]) => tNs < atNs + DUPLICATE_WINDOW_NS),
      );
    }
    flood.frames += 1;
    const buffer = Buffer.isBuffer(bytes)
      ? bytes
      : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    const content = buffer.toString('latin1');
    const lastPassedNs = flood.passed.get(content) ?? -Infinity;
    if (flood.frames > MAX_PER_WINDOW && tNs < lastPassedNs + DUPLICATE_WINDOW_NS) {
      if (flood.omitted === 0) flood.sinceNs = tNs;
      flood.omitted += 1;
      return;
    }
    flood.passed.set(content, tNs);
    report({ ...frame, bytes: new Uint8Array(bytes) });
  }

  #stateFor({ tNs, link, direction, stage }: FrameReport): FloodState {
    let states = this.#floods.get(link);
    if (states === undefined) this.#floods.set(link, (states = []));
    const index = (direction === 'a>b' ? 0 : 2) + (stage === 'in' ? 0 : 1);
    return (states[index] ??= {
      ...{ at: { link, direction, stage }, windowNs: tNs, sinceNs: tNs },
      ...{ frames: 0, passed: new Map(), omitted: 0 },
    });
  }

  /** Reports how many frames were omitted since the last call. */
  reportOmitted(nowNs: number, report: FloodGateSink): void {
    for (const flood of [...this.#floods.values()].flat()) {
      if (flood === undefined) continue;
      const { at, omitted: count, sinceNs } = flood;
      if (count === 0) continue;
      report({ type: 'frames-left-out', ...at, count, sinceNs, tNs: nowNs });
      flood.omitted = 0;
    }
  }
}
