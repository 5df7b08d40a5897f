import type { ReportChain } from '../../../results/report/report.ts';
import { findFailure } from '../run-summary.ts';
import type { Schedule } from '../schedule.ts';
import type { Trial } from './shrink.ts';

/** The files of a saved scenario, relative to the hunt's directory. */
export interface SavedScenario {
  readonly scenarioFile: string;
  /** Absent if the hunt was interrupted before the scenario ran. */
  readonly reportFile?: string | undefined;
  readonly chain?: ReportChain | undefined;
  /** One line for each different log message of the failed run, by its hash. */
  readonly logMessages?: ReadonlyMap<number, string>;
  /** Whether the check failed when the saved file ran from boot. */
  readonly hasFailed?: boolean | undefined;
  /** One message for each program that a `restart` had to kill in that run. */
  readonly forcedStops?: readonly string[];
}

/** The results of one schedule with other seeds. */
export interface SeedCounts {
  readonly failed: number;
  readonly inconclusive: number;
  readonly total: number;
}

/** One cause of failures, with the smallest schedule that shows it. */
export interface Finding {
  readonly check: string;
  /** The number of the first schedule that showed it. The run without faults is 0. */
  readonly scheduleNumber: number;
  readonly originalStepCount: number;
  trial: Trial;
  /** 'shrinking' remains only if the hunt is interrupted. */
  status: 'shrinking' | 'open' | 'also-in-control';
  /** False if the hunt has ended before the shrinking. */
  isShrunk: boolean;
  /** The numbers of all schedules that failed for this cause. */
  readonly schedules: Set<number>;
  /** Other sets of faults that show the same cause. */
  readonly variants: Schedule[];
  /** Absent if the hunt has ended before these runs. */
  otherSeeds?: SeedCounts;
  /** Absent without a control. */
  control?: 'pass' | 'fail' | 'inconclusive';
  /** The reason why the control is inconclusive. */
  controlProblem?: string;
  /** The number in the name of its file. Default: its position in the report. */
  number?: number;
  saved?: SavedScenario;
  /** Set if only an earlier hunt in the same directory has generated its schedule. */
  isEarlier?: true;
}

/** Returns the check of a finding, followed by the other checks that fail in its run. */
export function listFailedChecks({ check, trial }: Pick<Finding, 'check' | 'trial'>): readonly string[] {
  return [check, ...trial.summary.failures.map((failure) => failure.check).filter((other) => other !== check)];
}

/** Many programs exit on purpose when they get no memory or disk space, so a hunt spends little on such a finding. */
export function isOutOfResources({ check, trial }: Pick<Finding, 'check' | 'trial'>): boolean {
  return findFailure(trial.summary, check)?.isOutOfResources === true;
}
