import type { ReportChain } from '../../../results/report/report.ts';
import type { SeedCounts } from '../findings/finding.ts';
import type { UnusedCheck } from '../scenario-template.ts';
import type { FaultCatalog } from '../search/catalog.ts';
import type { SearchMode } from '../search/schedule-source.ts';
import type { FaultLength } from '../../../plugins/fault/fault-traits.ts';

export const HUNT_SCHEMA = 'chaos.hunt/1';
export const HUNT_PAGE_FILE = 'hunt.html';

/** The content of hunt.json, from which all other formats are rendered. Paths are relative to the hunt's directory. */
export interface HuntReport {
  readonly schema: typeof HUNT_SCHEMA;
  readonly scenario: string;
  readonly file: string;
  readonly controlFile: string | null;
  readonly seed: number;
  readonly search: SearchMode;
  /** The command that repeats the hunt with the same schedules. */
  readonly command: readonly string[];
  readonly startedAt: string;
  readonly wallMs: number;
  readonly outcome: 'pass' | 'fail' | 'inconclusive';
  readonly headline: string;
  /** The reasons why the hunt cannot pass, besides its findings and its `reached` checks. */
  readonly problems: readonly string[];
  readonly schedules: Readonly<Record<'total' | 'pass' | 'fail' | 'inconclusive', number>>;
  readonly findings: readonly ReportFinding[];
  /** The saved findings of earlier hunts in the directory that are not among `findings`. Older files do not have them. */
  readonly earlierFiles?: readonly string[];
  /** The keys that the scenario lacks above an entry of `hunt.accept`. Older files do not have them. */
  readonly acceptKeys?: readonly string[];
  readonly accepted: readonly ReportAccepted[];
  /** Failures that were dropped because the control shows them too. */
  readonly alsoInControl: readonly ReportExample[];
  /** Failures in inconclusive runs that no valid run has confirmed. */
  readonly unconfirmed: readonly ReportExample[];
  readonly inconclusive: readonly ReportExample[];
  /** For each check, the number of schedules in which it passed or failed. */
  readonly checks: readonly { readonly name: string; readonly evaluated: number }[];
  readonly unusedChecks: readonly UnusedCheck[];
  readonly goals: readonly ReportGoal[];
  readonly coverage: ReportCoverage;
}

export interface ReportFinding {
  readonly number: number;
  /** The failed checks. The schedule was shrunk for the first one. */
  readonly checks: readonly string[];
  readonly sentence: string;
  /** The timeline, with one line of YAML per step. */
  readonly steps: readonly string[];
  /** The same steps in words. Older files do not have them. */
  readonly faults?: readonly string[];
  readonly seed: number;
  /** The number of the first schedule that showed it, or 0 for the run without faults. */
  readonly scheduleNumber: number;
  readonly originalStepCount: number;
  /** False if the hunt ended before it had finished shrinking the steps. */
  readonly isShrunk: boolean;
  /** The number of schedules that failed for this cause. */
  readonly count: number;
  readonly otherSeeds: SeedCounts | null;
  /** The faults of other schedules with the same cause. */
  readonly similar: readonly string[];
  readonly notes: readonly string[];
  /** The entries for `hunt.accept` that cover the finding and the similar faults. */
  readonly accept: readonly string[];
  readonly scenarioFile: string | null;
  readonly reportFile: string | null;
  readonly chain: ReportChain | null;
  /** One line for each log message of its run that no passing schedule has. Older files do not have them. */
  readonly unusualLogLines?: readonly string[];
}

export interface ReportAccepted {
  readonly checks: readonly string[];
  readonly faults: string;
  readonly reason: string;
  readonly count: number;
}

/** A group of schedules with the same result, and the first of them. */
export interface ReportExample {
  readonly count: number;
  readonly reason: string;
  readonly steps: readonly string[];
  readonly scenarioFile: string | null;
}

/** A `reached` check, or an assertion that some run must satisfy. */
export interface ReportGoal {
  readonly name: string;
  readonly type: 'reached' | 'assertion' | 'optional-assertion';
  /** The number of runs that reached it. */
  readonly count: number;
}

/** The faults and states of the conclusive runs. */
export interface ReportCoverage {
  readonly labMs: number;
  readonly longestRunMs: number;
  readonly overlappingSchedules: number;
  /** Only reports of older versions have schedules with `when` or `until`. */
  readonly triggeredSchedules: number;
  readonly kinds: readonly { readonly kind: string; readonly steps: number }[];
  readonly unusedKinds: FaultCatalog['unusedKinds'];
  /** Absent with `--search random`, and in the reports of older versions. */
  readonly systematic?: ReportSystematicPass;
  readonly combinations: number;
  readonly logMessages: number;
  /** The possible values that a signal never had. */
  readonly unreachedStates: readonly { readonly signal: string; readonly values: readonly string[] }[];
  /** The counts that always had the same value. */
  readonly constantCounts: readonly string[];
}

/** The progress of the systematic pass. A case is one fault on one class of targets, for one length. */
export interface ReportSystematicPass {
  readonly total: number;
  /** The number of cases that have passed or failed. */
  readonly tested: number;
  /** The other cases, in the order of the pass. */
  readonly untested: readonly {
    /** One line of YAML. */
    readonly faults: string;
    readonly length: FaultLength;
    /** A case is `skipped` if its fault has had no effect in another run. */
    readonly status: 'not-run' | 'inconclusive' | 'skipped';
  }[];
}
