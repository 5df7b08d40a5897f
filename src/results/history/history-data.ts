import type { PageSummary } from '../report/html/page-summary.ts';
import type { BatchRecord } from './batch-records.ts';
import type { RunEntry } from './run-entry.ts';

/**
 * A requested run that never started, for example because the scenario is invalid or this machine cannot start the lab.
 */
export interface NotRun {
  /** The scenario name, or the file name if the file could not be read. */
  readonly scenario: string;
  /** The scenario file. Absent in records of older versions. */
  readonly file?: string;
  readonly variant: readonly string[];
  /** The seed, or null if none could be read from the file. */
  readonly seed: number | null;
  readonly invokedAt: string;
  readonly reason: string;
}

/** A sweep, hunt or review page below the dashboard. */
export interface ListedPage {
  readonly kind: 'sweep' | 'hunt' | 'review';
  /** Relative to the dashboard's directory. */
  readonly path: string;
  readonly writtenMs: number;
  readonly summary: PageSummary | undefined;
}

/** The input of the dashboard. */
export interface HistoryData {
  /** Sorted with the oldest first. */
  readonly runs: readonly RunEntry[];
  readonly notRun?: readonly NotRun[];
  /** Sorted with the oldest first. */
  readonly records?: readonly BatchRecord[];
  /**
   * The paths of the pages that compare the runs of a batch (table-<scenario>.html), relative to the dashboard's
   * directory.
   */
  readonly tables?: readonly string[];
  readonly pages?: readonly ListedPage[];
}
