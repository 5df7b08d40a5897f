import type { LinkNamespaceReport, ReportSink } from '../link-namespace.ts';
import type { WireDirection } from '../../../model/desired-state/desired-effect.ts';

/**
 * More frames than this in one window count as a flood. It is twice the rate of the fastest protocols at one end of a
 * link, and far below the rate in a forwarding loop.
 */
const MAX_FRAMES_PER_WINDOW = 20;
const WINDOW_NS = 100e6;
/** Just below the shortest protocol interval, which is 10 ms for VRRPv3 advertisements. */
const DUPLICATE_WINDOW_NS = 9e6;

type FrameReport = Extract<LinkNamespaceReport, { type: 'frame' }>;

interface FloodState {
  readonly capturePoint: WireDirection & Pick<FrameReport, 'stage'>;
  windowStartNs: number;
  frameCount: number;
  /** When each frame was last reported, keyed by its content. */
  readonly lastReportedNsByContent: Map<string, number>;
  omittedCount: number;
  firstOmittedNs: number;
}

/**
 * Rate-limits the reports of duplicate frames. A loop of switches circulates the same few frames 100,000 times per
 * second. Observers learn nothing from the duplicates, and would need minutes to process them. During a flood, each
 * distinct frame is reported periodically, and its duplicates are only counted.
 */
export class FloodGate {
  /** Four entries per link: two directions with two stages each. */
  readonly #floods = new Map<string, (FloodState | undefined)[]>();
  readonly #withOmittedFrames = new Set<FloodState>();
  /** A frame usually crosses several links at once. Its reports share one copy, which is then decoded only once. */
  #lastCopy = { content: '', bytes: new Uint8Array(0) };

  /** Reports a copy of the frame, unless it is a duplicate in a flood. */
  reportUnlessDuplicate(frame: FrameReport, report: ReportSink): void {
    const { tNs, link, direction, stage, bytes } = frame;
    const flood = this.#stateFor(frame);
    if (tNs >= flood.windowStartNs + WINDOW_NS) {
      flood.windowStartNs = tNs;
      flood.frameCount = 0;
      flood.lastReportedNsByContent.forEach((atNs, content, all) => {
        if (tNs >= atNs + DUPLICATE_WINDOW_NS) all.delete(content);
      });
    }
    flood.frameCount += 1;
    const buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    const content = buffer.toString('latin1');
    const lastReportedNs = flood.lastReportedNsByContent.get(content) ?? -Infinity;
    if (flood.frameCount > MAX_FRAMES_PER_WINDOW && tNs < lastReportedNs + DUPLICATE_WINDOW_NS) {
      if (flood.omittedCount === 0) flood.firstOmittedNs = tNs;
      flood.omittedCount += 1;
      this.#withOmittedFrames.add(flood);
      return;
    }
    flood.lastReportedNsByContent.set(content, tNs);
    if (content !== this.#lastCopy.content) this.#lastCopy = { content, bytes: new Uint8Array(bytes) };
    report({ type: 'frame', tNs, link, direction, stage, bytes: this.#lastCopy.bytes });
  }

  #stateFor({ tNs, link, direction, stage }: FrameReport): FloodState {
    let states = this.#floods.get(link);
    if (states === undefined) this.#floods.set(link, (states = []));
    const index = (direction === 'a>b' ? 0 : 2) + (stage === 'in' ? 0 : 1);
    return (states[index] ??= {
      capturePoint: { link, direction, stage },
      windowStartNs: tNs,
      firstOmittedNs: tNs,
      frameCount: 0,
      lastReportedNsByContent: new Map(),
      omittedCount: 0,
    });
  }

  /** Reports how many frames were omitted since the last call. */
  reportOmitted(nowNs: number, report: ReportSink): void {
    for (const flood of this.#withOmittedFrames) {
      const { capturePoint, omittedCount, firstOmittedNs } = flood;
      report({ type: 'frames-left-out', ...capturePoint, count: omittedCount, sinceNs: firstOmittedNs, tNs: nowNs });
      flood.omittedCount = 0;
      this.#withOmittedFrames.delete(flood);
    }
  }
}
