import type { WireDirection } from '../desired-state/desired-effect.ts';

/**
 * A storm was stopped because its frames were looping. `segment` is the link direction that the frames crossed most
 * often, and `amplification` is the number of crossings per sent frame.
 */
export interface StormAborted extends WireDirection {
  readonly type: 'storm-aborted';
  readonly step: string;
  /** The index of the fault in its step. */
  readonly fault: number;
  readonly segment: WireDirection;
  readonly amplification: number;
  /** The amplification limit. */
  readonly most: number;
}

/** A control frame entered a link (`in`, before any fault) or left it (`out`, after drop and delay). */
export interface FrameEvent extends WireDirection {
  readonly type: 'frame';
  readonly protocol: string;
  readonly stage: 'in' | 'out';
  /** A one-line description, such as 'VRRPv2 vrid 51 prio 150 from 10.0.0.2'. */
  readonly summary: string;
}

/** Control frames exceeded the logging rate limit. `count` frames were omitted between `since` and `t`. */
export interface FramesOmittedEvent extends WireDirection {
  readonly type: 'frames-left-out';
  readonly stage: 'in' | 'out';
  readonly count: number;
  readonly since: number;
}

/** A one-second bucket of probe results. `sent`, `received` and `late` are packet counts. */
export interface ProbeSecond {
  readonly type: 'probe';
  readonly probe: string;
  /** The start time of the bucket. */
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
