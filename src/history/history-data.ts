import type { RunEntry } from './run-entry.ts';

/** Something that was asked for and never became a run: a scenario that is wrong, a lab that this machine cannot raise. */
export interface NotRun {
  /** its name, or its file where that could not be read */
  readonly scenario: string;
  /** the scenario's; absent in what older versions wrote */
  readonly file?: string;
  readonly variant: readonly string[];
  /** null: its file says no seed that could be read */
  readonly seed: number | null;
  readonly invokedAt: string;
  readonly reason: string;
}

/** All that index.html shows. */
export interface HistoryData {
  /** the oldest first */
  readonly runs: readonly RunEntry[];
  readonly notRun?: readonly NotRun[];
  /** pages with the runs of a loop side by side (table-<scenario>.html), relative to the same directory */
  readonly tables?: readonly string[];
}
