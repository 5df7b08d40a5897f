import { roundToThousandths } from '../../../base/collections/rounding.ts';
import type { FailureKind } from '../lab/failures.ts';
import { SEVERITIES, type AuditSeverity } from '../sampling/assess-failures.ts';
import type { RelativeSpan } from '../sampling/sample.ts';
import type { PerSide } from '../sides.ts';

export const REVIEW_SCHEMA = 'chaos.review/1';
export const REVIEW_PAGE_FILE = 'review.html';
export const REVIEW_MARKDOWN_FILE = 'review.md';

/** The content of chaos-review.json, from which all other formats are rendered. File names are relative to it. */
export interface ReviewReport extends ReviewHeader, ReviewFindings {
  readonly schema: typeof REVIEW_SCHEMA;
  readonly mode: 'comparison' | 'audit';
  readonly outcome: 'pass' | 'fail' | 'inconclusive';
  readonly headline: string;
  /** Sentences that say what was tried. */
  readonly coverage: readonly string[];
  /** Sentences about options, for the person who runs the review. The printed sheet leaves them out. */
  readonly advice?: readonly string[];
  /** Sentences that say what an audit does not show. */
  readonly untested?: readonly string[];
  /** The versions of the daemons in an audited lab, of its kernel, and of chaos. */
  readonly versions?: Readonly<Record<string, string>>;
  /** The value of `--max-outage`. */
  readonly maxOutageMs?: number | undefined;
}

export interface ReviewHeader {
  /** The labs, as the user named them. */
  readonly labs: PerSide<string>;
  /** The commit of each lab that is in a git repository. */
  readonly commits?: PerSide<string | undefined>;
  /** A unified diff for each file that differs between the labs. */
  readonly diffs?: readonly string[];
  readonly command: readonly string[];
  readonly startedAt: string;
  readonly wallMs: number;
  readonly runCount: number;
}

export interface ReviewFindings {
  /** The reasons why a lab cannot be used. Each of them fails the review. */
  readonly labProblems: readonly LabProblem[];
  /** The reasons why the review cannot pass. */
  readonly undecided: readonly string[];
  /** Changes to the lab, which are neither good nor bad by themselves. */
  readonly changes: readonly string[];
  readonly differences: readonly ReportedDifference[];
  /** The failures of an audit, with the most severe first. */
  readonly failures: readonly AuditedFailure[];
}

export interface LabProblem {
  readonly sentence: string;
  readonly details: readonly string[];
  readonly reportFile: string | null;
}

/** An outage that does not end is 'permanent'. */
export type ReportedValue = number | 'permanent';

/** A case in which the sides differ. */
export interface ReportedDifference {
  readonly number: number;
  /** 'no failure', a failure such as 'black-hole core', or 'scenario NAME'. */
  readonly case: string;
  readonly change: 'worse' | 'changed' | 'better';
  /** The largest effects, starting with the one that decides `change`. */
  readonly effects: readonly ReportedEffect[];
  readonly omittedEffectCount: number;
  /** The number of samples on each side. */
  readonly rounds: number;
  readonly scenarioFiles: PerSide<string>;
  readonly timeline: ReportedTimeline | null;
}

export interface ReportedEffect {
  readonly sentence: string;
  /** The start of the sentence, such as 'When link core fails silently'. */
  readonly situation: string;
  readonly change: ReportedDifference['change'];
  /** The worst case of each side. Outages are in ms. */
  readonly old: ReportedValue;
  readonly new: ReportedValue;
  readonly pValue: number;
}

/** The worst sample of each side. Times count from the start of the failure. */
export interface ReportedTimeline {
  /** It is 0 for the lab without failures. */
  readonly failureMs: number;
  readonly totalMs: number;
  readonly rows: readonly { readonly label: string; readonly spans: PerSide<readonly RelativeSpan[]> }[];
}

export interface AuditedFailure {
  readonly case: string;
  readonly parts: readonly { readonly kind: FailureKind; readonly name: string; readonly toward?: string }[];
  readonly severity: AuditSeverity;
  readonly sentence: string;
  /** The longest outage, in ms. */
  readonly outage: ReportedValue;
  /** The longest outage that ended while the failure was active, in ms. Older files do not have it. */
  readonly failoverMs?: number;
  /** The longest outage after the repair, in ms. */
  readonly repairMs?: number;
  /** The share of the tested flows that were hit, in the phase with the longest outage. */
  readonly hitRatio?: number;
  /** The worst effect on the traffic between routers, if the traffic of hosts decides the result. */
  readonly routerSentence?: string;
  /** Names the equal-cost next hops that did not return after the repair. It is a warning, which fails no audit. */
  readonly lostPathSentence?: string;
  /** Names another lasting change, such as a role that did not move back. */
  readonly stateSentence?: string;
  /** Set if the failure stops an end of every flow, and no service is left to judge. The severity is then 'none'. */
  readonly isUnjudged?: true;
  /** The number of flows and services that had an outage. */
  readonly affectedCount: number;
  readonly scenarioFile: string | null;
}

export function toReportedValue(value: number): ReportedValue {
  return value === Infinity ? 'permanent' : roundToThousandths(value);
}

/** Selects the failure that stands for several failures of one link or node. */
export function findWorstFailure(failures: readonly AuditedFailure[]): AuditedFailure | undefined {
  const rank = (failure: AuditedFailure): number => SEVERITIES.indexOf(failure.severity);
  return failures.toSorted((a, b) => rank(a) - rank(b) || getTemporaryMs(b) - getTemporaryMs(a))[0];
}

/** Returns the longest outage of a failure that ended by itself, in ms. */
export function getTemporaryMs({ failoverMs = 0, repairMs = 0 }: AuditedFailure): number {
  return Math.max(failoverMs, repairMs);
}
