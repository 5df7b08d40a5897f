import type { Report, ReportSpan } from '../report.ts';
import type { PageNetwork } from './network/network-data.ts';

/** What report.html embeds: plain JSON, small however long the run was. Times in ms since ready. */
export interface PageData {
  readonly report: Report;
  /** nothing is decided yet: `chaos serve` shows it as it grows */
  readonly isGoingOn?: true;
  /** the span that the timeline shows at first */
  readonly span: ReportSpan;
  /** for each check of the report: the signals that made its violations */
  readonly blamed: readonly (readonly string[])[];
  /** for each check of the report: its violations beyond those that are in it */
  readonly further: readonly OmittedViolations[];
  readonly recoveryFromMs: number | null;
  readonly steps: readonly PageStep[];
  readonly tracks: readonly PageTrack[];
  readonly lanes: readonly PageLane[];
  readonly plots: readonly PagePlot[];
  readonly log: readonly PageLine[];
  /** lines far from faults and violations that were left out to keep the file small */
  readonly logLeftOut: number;
  readonly network: PageNetwork;
  readonly matrices?: readonly PageMatrix[];
}

/** Who reaches whom, as one probe has found it. */
export interface PageMatrix {
  readonly probe: string;
  readonly pairs: readonly PagePair[];
}

export interface PagePair extends Pick<PageLane, 'steps'> {
  readonly from: string;
  readonly to: string;
  /** for how long it is known not to have been reached */
  readonly cutMs: number;
}

/** Of a check that was violated more often than anybody looks at one by one. */
export interface OmittedViolations {
  readonly count: number;
  /** neighbours are joined where no picture could show them apart */
  readonly spans: readonly ReportSpan[];
}

export interface PageStep {
  readonly id: string;
  readonly describe: string;
  readonly kinds: readonly string[];
  readonly target: string;
  readonly span: ReportSpan;
  /** when its faults were in force */
  readonly active: readonly ReportSpan[];
}

/** A boolean, count or state signal. `steps` is flat: time, value, time, value; a value holds until the next time. */
export interface PageLane {
  readonly name: string;
  /** the observer or probe that it belongs to */
  readonly owner: string;
  readonly about: string;
  readonly type: 'boolean' | 'count' | 'state';
  readonly unit: string;
  readonly summary: string;
  /** a check or a measure reads it */
  readonly asked: boolean;
  /** The values that mean an outage or another fault. They are drawn in red. */
  readonly badValues?: readonly (number | string | boolean | null)[];
  /** its states are what clients were told of their records, and have colours of their own */
  readonly toned?: true;
  /** several values changed too fast to be drawn: null is not known, '~' is many values in one bucket */
  readonly steps: readonly (number | string | boolean | null)[];
}

/** Control frames of one protocol that entered one direction of a link. */
export interface PageTrack {
  /** 'vrrp, sw-a to sw-b' */
  readonly name: string;
  /** 'sw-a:eth3 -> sw-b:eth3' */
  readonly about: string;
  readonly summary: string;
  readonly passedMs: readonly number[];
  readonly lostMs: readonly number[];
  /** entered, and nobody knows whether they left */
  readonly unknownMs: readonly number[];
}

/** One quantity of several signals over time, on one axis. */
export interface PagePlot {
  readonly name: string;
  readonly unit: string;
  readonly summary: string;
  readonly series: readonly PageSeries[];
}

export interface PageSeries {
  readonly name: string;
  readonly fromMs: readonly number[];
  /** holds from fromMs[i] to fromMs[i + 1]; null is not known */
  readonly value: readonly (number | null)[];
  readonly low?: readonly (number | null)[];
  readonly high?: readonly (number | null)[];
  readonly toMs: number;
}

export interface PageLine {
  readonly t: number;
  /**
   * - daemon: a line from a daemon's log
   * - probe: a short change of a probe signal, such as one lost ping
   * - detail: how a fault was applied, such as its nftables rule
   */
  readonly kind: 'signal' | 'fault' | 'frame' | 'daemon' | 'run' | 'probe' | 'detail';
  /** whose line it is, where it is one node's */
  readonly node?: string;
  readonly text: string;
}
