import type { ControlFrame } from '../observe/decode/frame.ts';
import { summarizeFrame } from '../observe/decode/decode.ts';
import type { LinkNamespaceReport } from '../wire/link-namespace.ts';
import type { EventLog } from './event-log.ts';

/** Far more than protocols say, far fewer than go round in a loop (millions of adverts: half a gigabyte of events). */
const MAX_FRAMES_PER_SECOND = 100;

type OmittedFramesReport = Extract<LinkNamespaceReport, { type: 'frames-left-out' }>;
type FrameCapturePoint = Pick<ControlFrame, 'tNs' | 'link' | 'direction' | 'stage'>;

interface FrameRateWindow {
  second: number;
  /** by protocol: the hello that a storm holds up is worth more than one more frame of the storm */
  written: Map<string, number>;
  omitted: number;
  sinceNs: number;
}

/**
 * Control frames as events, up to a number a second of each protocol on each end of a wire; beyond that only how many there were.
 * Observers are given more: whatever is not the same again within milliseconds (wire/capture/flood-gate.ts).
 */
export class FrameLog {
  readonly #log: EventLog;
  readonly #windows = new Map<string, FrameRateWindow & FrameCapturePoint>();

  constructor(log: EventLog) {
    this.#log = log;
  }

  add(frame: ControlFrame): void {
    const { tNs, link, direction, stage } = frame;
    const { protocol } = frame.body;
    const rateWindow = this.#getWindow(frame);
    const written = rateWindow.written.get(protocol) ?? 0;
    if (written >= MAX_FRAMES_PER_SECOND) {
      if (rateWindow.omitted === 0) rateWindow.sinceNs = tNs;
      rateWindow.omitted += 1;
      return;
    }
    rateWindow.written.set(protocol, written + 1);
    const summary = summarizeFrame(frame);
    this.#log.add(tNs, { type: 'frame', protocol, link, direction, stage, summary });
  }

  /** So many that are like others came too thick for the observers as well. */
  addOmitted(report: OmittedFramesReport): void {
    const rateWindow = this.#getWindow(report);
    if (rateWindow.omitted === 0) rateWindow.sinceNs = report.sinceNs;
    rateWindow.omitted += report.count;
  }

  #getWindow({
    tNs,
    link,
    direction,
    stage,
  }: FrameCapturePoint): FrameRateWindow & FrameCapturePoint {
    const key = `${link} ${direction} ${stage}`;
    const second = Math.floor(tNs / 1e9);
    let rateWindow = this.#windows.get(key);
    if (rateWindow === undefined) {
      rateWindow = {
        tNs,
        link,
        direction,
        stage,
        second,
        written: new Map(),
        omitted: 0,
        sinceNs: tNs,
      };
      this.#windows.set(key, rateWindow);
    }
    if (second > rateWindow.second) {
      this.#close(rateWindow, tNs);
      Object.assign(rateWindow, { second, written: new Map() });
    }
    return rateWindow;
  }

  /** Say what was left out so far. */
  close(nowNs: number): void {
    for (const rateWindow of this.#windows.values()) this.#close(rateWindow, nowNs);
  }

  #close(rateWindow: FrameRateWindow & FrameCapturePoint, tNs: number): void {
    if (rateWindow.omitted === 0) return;
    const { link, direction, stage, omitted: count, sinceNs } = rateWindow;
    this.#log.add(tNs, { type: 'frames-left-out', link, direction, stage, count, since: sinceNs });
    rateWindow.omitted = 0;
  }
}
