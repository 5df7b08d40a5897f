import type { ControlFrame } from '../../plugins/observe/decode/frame.ts';
import { summarizeFrame } from '../../plugins/observe/decode/decode.ts';
import type { LinkNamespaceReport } from '../../lab/wire/link-namespace.ts';
import type { EventLog } from './event-log.ts';

/**
 * The logging rate limit. It is far above normal protocol rates. In a forwarding loop, millions of advertisements would
 * otherwise produce 500 MB of events.
 */
const MAX_FRAMES_PER_SECOND = 100;

type OmittedFramesReport = Extract<LinkNamespaceReport, { type: 'frames-left-out' }>;
type FrameCapturePoint = Pick<ControlFrame, 'tNs' | 'link' | 'direction' | 'stage'>;

/** The frame counts of one capture point during one second of lab time. */
interface FrameRateWindow extends Omit<FrameCapturePoint, 'tNs'> {
  second: number;
  /**
   * The number of frames logged in this second, per protocol. Separate counts keep a storm of one protocol from hiding
   * the hello packets of another.
   */
  loggedByProtocol: Map<string, number>;
  omittedCount: number;
  firstOmittedNs: number;
}

/**
 * Logs control-plane frames, such as VRRP advertisements and BPDUs, as events. The rate is limited per protocol and
 * capture point, and frames above the limit are only counted. The limit does not apply to observers, which receive
 * every frame except duplicates within a few milliseconds.
 */
export class FrameLog {
  readonly #log: EventLog;
  readonly #windows = new Map<string, FrameRateWindow>();

  constructor(log: EventLog) {
    this.#log = log;
  }

  add(frame: ControlFrame): void {
    const { tNs, link, direction, stage } = frame;
    const { protocol } = frame.body;
    const rateWindow = this.#getWindow(frame);
    const loggedCount = rateWindow.loggedByProtocol.get(protocol) ?? 0;
    if (loggedCount >= MAX_FRAMES_PER_SECOND) {
      if (rateWindow.omittedCount === 0) rateWindow.firstOmittedNs = tNs;
      rateWindow.omittedCount += 1;
      return;
    }
    rateWindow.loggedByProtocol.set(protocol, loggedCount + 1);
    const summary = summarizeFrame(frame);
    this.#log.add(tNs, { type: 'frame', protocol, link, direction, stage, summary });
  }

  /**
   * Adds the number of duplicate frames that the capture dropped before they reached the engine. Observers did not see
   * these frames either.
   */
  addOmitted(report: OmittedFramesReport): void {
    const rateWindow = this.#getWindow(report);
    if (rateWindow.omittedCount === 0) rateWindow.firstOmittedNs = report.sinceNs;
    rateWindow.omittedCount += report.count;
  }

  #getWindow({ tNs, link, direction, stage }: FrameCapturePoint): FrameRateWindow {
    const second = Math.floor(tNs / 1e9);
    const rateWindow = this.#windows.getOrInsertComputed(`${link} ${direction} ${stage}`, () => ({
      link,
      direction,
      stage,
      second,
      loggedByProtocol: new Map(),
      omittedCount: 0,
      firstOmittedNs: tNs,
    }));
    if (second > rateWindow.second) {
      this.#logOmitted(rateWindow, tNs);
      rateWindow.second = second;
      rateWindow.loggedByProtocol = new Map();
    }
    return rateWindow;
  }

  /** Logs the remaining counts of omitted frames. */
  close(nowNs: number): void {
    for (const rateWindow of this.#windows.values()) this.#logOmitted(rateWindow, nowNs);
  }

  #logOmitted(rateWindow: FrameRateWindow, tNs: number): void {
    if (rateWindow.omittedCount === 0) return;
    const { link, direction, stage, omittedCount: count, firstOmittedNs } = rateWindow;
    this.#log.add(tNs, { type: 'frames-left-out', link, direction, stage, count, since: firstOmittedNs });
    rateWindow.omittedCount = 0;
  }
}
