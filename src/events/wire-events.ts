import type { Direction } from '../desired-state/desired-effect.ts';

/** Events of events.ts that tell what passed on the wires. */

/** `segment`: where its frames passed most often, so often for each that was sent. */
export interface StormAborted {
  readonly type: 'storm-aborted';
  readonly step: string;
  /** index of the fault in its step */
  readonly fault: number;
  readonly link: string;
  readonly direction: Direction;
  readonly segment: { readonly link: string; readonly direction: Direction };
  readonly amplification: number;
  /** the limit */
  readonly most: number;
}

/** A control frame seen entering (`in`: before any fault) or leaving (`out`: after drop and delay) a wire. */
export interface FrameEvent {
  readonly type: 'frame';
  readonly protocol: string;
  readonly link: string;
  readonly direction: Direction;
  readonly stage: 'in' | 'out';
  /** one line for people: 'VRRPv2 vrid 51 prio 150 from 10.0.0.2' */
  readonly summary: string;
}

/** Control frames came so thick that not all of them are written: so many were not, from `since` until `t`. */
export interface FramesOmittedEvent {
  readonly type: 'frames-left-out';
  readonly link: string;
  readonly direction: Direction;
  readonly stage: 'in' | 'out';
  readonly count: number;
  readonly since: number;
}

/** One second of a probe, by time of sending. */
export interface ProbeSecond {
  readonly type: 'probe';
  readonly probe: string;
  /** start of the second */
  readonly since: number;
  readonly sent: number;
  readonly received: number;
  readonly late: number;
  readonly delayMinNs: number | null;
  readonly delayMeanNs: number | null;
  readonly delayMaxNs: number | null;
  /** The delay of each packet, encoded by probe/packets/delay-samples.ts. Older runs do not have it. */
  readonly delays?: string;
  readonly delaySlotNs?: number;
}

/** A request of a probe failed or has no result. Repeats of the same failure are not logged. */
export interface RequestFailed {
  readonly type: 'request-failed';
  readonly probe: string;
  /** When the request started. */
  readonly since: number;
  /** A value of the signal `<probe>.problem`. */
  readonly problem: string;
  readonly detail?: string | undefined;
  readonly exitCode?: number | undefined;
  /** The end of the program's output or of the response. */
  readonly output?: string | undefined;
}
