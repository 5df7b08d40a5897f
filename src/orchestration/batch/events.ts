import type { RunResult } from '../../results/check/result.ts';
import type { Report } from '../../results/report/report.ts';

interface ResultIdentity {
  /** The key and the label of the request. */
  readonly key: string;
  readonly label: string;
  /** The name of the run, which is also the name of its directory. */
  readonly name: string;
}

/** A run that was evaluated. It may have passed, failed or been inconclusive. */
export interface FinishedResult extends ResultIdentity {
  readonly type: 'finished';
  /** The content of report.json. The library makes a pass inconclusive after an engine error, a write error or a mismatch. */
  readonly report: Report;
  /** The detailed evaluation. Absent if the run was evaluated on another machine, or by an earlier batch. */
  readonly evaluation?: RunResult | undefined;
  /** The directory with the run or its summary. Absent if nothing was kept. */
  readonly directory?: string | undefined;
  /** True if the result was taken from an interrupted batch. */
  readonly isReused: boolean;
  /** The path of the details file if the engine had an internal error. */
  readonly internalErrorLog: string | null;
  /** The error that prevented writing the reports, such as a full disk. */
  readonly writeError?: unknown;
}

/**
 * A run without a result. It was 'rejected' with an error, 'lost' with the last machine that could run it, or
 * 'cancelled' by an interrupt.
 */
export interface MissingResult extends ResultIdentity {
  readonly type: 'rejected' | 'lost' | 'cancelled';
  readonly error: unknown;
}

export type BatchResult = FinishedResult | MissingResult;

/** Events about the batch as a whole, and about the way of a run to its result. */
export type BatchEvent =
  | { readonly type: 'result'; readonly result: BatchResult }
  /** The batch found runs of an earlier batch in its directory. */
  | {
      readonly type: 'earlier-runs';
      readonly reusableCount: number;
      /** The directory to which the other runs were moved, if there are any. */
      readonly previousDirectory: string | undefined;
    }
  /** A problem on the host made a run invalid, so it is repeated. */
  | {
      readonly type: 'retry';
      readonly label: string;
      readonly problems: readonly string[];
      /** The directory of the invalid run, if it was kept. */
      readonly directory: string | undefined;
      /** Starts at 1. */
      readonly retry: number;
    }
  /** A mounted file differs from the one that earlier runs of this batch used. `label` is the first run to see that. */
  | { readonly type: 'file-changed'; readonly path: string; readonly label: string }
  /** An executor is gone. Its runs go to the other executors. */
  | { readonly type: 'executor-lost'; readonly executor: string; readonly error: unknown }
  /** An executor lacks something that a run needs. The run goes to another executor. */
  | { readonly type: 'declined'; readonly executor: string; readonly label: string; readonly error: unknown }
  /** Two machines gave different checksums for one run. This event can come after the run's result. */
  | { readonly type: 'mismatch'; readonly name: string; readonly label: string; readonly description: string }
  /** A message from an executor for the user. */
  | { readonly type: 'notice'; readonly text: string };
