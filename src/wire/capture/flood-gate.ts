import type { LinkNamespaceReport } from '../link-namespace.ts';
import type { WireDirection } from '../../desired-state/desired-effect.ts';

/** Twice what the quickest protocols say at one end of a wire in a window, far fewer than go round in a loop */
const MAX_PER_WINDOW = 20;
const WINDOW_NS = 100e6;
/** Less than the shortest time in which a protocol repeats itself: 10 ms of VRRPv3's adverts and BFD's hellos */
const DUPLICATE_WINDOW_NS = 9e6;

type FloodGateSink = (report: LinkNamespaceReport) => void;
type FrameReport = Extract<LinkNamespaceReport, { type: 'frame' }>;

interface FloodState {
  readonly at: WireDirection & Pick<FrameReport, 'stage'>;
  windowNs: number;
  frames: number;
  /** by content: when a frame was last let through */
  passed: Map<string, number>;
  omitted: number;
  sinceNs: number;
}

/**
 * What goes round in a ring of switches is the same few frames, a hundred thousand times a second. Who watches protocols
 * learns nothing from that, and would take minutes for it: where frames come so thick, each is let through once in
 * a while, and the others are counted.
 */
export class FloodGate {
  /** by link; each has two directions, of two stages */
  readonly #floods = new Map<string, (FloodState | undefined)[]>();

  /** What is let through is a copy. */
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

  /** Say how many were left out since the last call. */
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
