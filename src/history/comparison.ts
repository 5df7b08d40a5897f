import type { BetterDirection } from '../scenario/schema-check.ts';
import type { MeanDifference } from './compare-means.ts';
import type { RunEntry, RunOutcome } from './run-entry.ts';
import type { ChangedInputs, InputChanges } from './input-changes.ts';

/** Two sets of runs side by side: the output of `chaos compare --json`. */
export interface RunComparison {
  readonly schema: 'chaos.compare/1';
  /** a measure that changes by less than this share of its earlier mean is unchanged */
  readonly tolerance: number;
  /** the scenarios that are in both sets, in the order of the later runs */
  readonly scenarios: readonly ComparedScenario[];
  readonly onlyBefore: readonly ScenarioName[];
  readonly onlyAfter: readonly ScenarioName[];
  /** later runs that could not run, and records that cannot be read */
  readonly absent?: readonly (MissingEvidence & { readonly scenario: string })[];
  /** Checks that were matched through `formerly`. Absent if there are none. */
  readonly renamed?: readonly RenamedCheck[];
}

export interface RenamedCheck extends ScenarioName {
  /** The name under which the check is compared. */
  readonly name: string;
  /** The other names that the check has in the compared runs. */
  readonly matched: readonly string[];
}

export interface ScenarioName {
  readonly scenario: string;
  readonly variant: readonly string[];
}

export interface ComparedScenario extends ScenarioName {
  readonly before: ComparedRuns;
  readonly after: ComparedRuns;
  /** how many later runs have the same event log and results as an earlier run */
  readonly repeated: number;
  /** how the inputs of the last later run differ from those of the last earlier run */
  readonly changed: InputChanges;
  /** the same in detail; absent if the directory of one of these runs is gone or cannot be read */
  readonly inputs?: ChangedInputs;
  /** directories of runs that differ despite the same plan, seed and build in the warp clock: a bug in chaos */
  readonly unrepeatable: readonly { readonly before: string; readonly after: string }[];
  readonly checks: readonly ComparedCheck[];
  readonly measures: readonly ComparedMeasure[];
  /** results that a complete comparison would need */
  readonly missing: readonly MissingEvidence[];
}

export interface MissingEvidence {
  /** the name of a check or a measure, or 'runs' or 'baseline' */
  readonly what: string;
  readonly why: string;
}

export interface ComparedRuns {
  readonly runs: readonly Pick<RunEntry, 'id' | 'directory' | 'report' | 'seed' | 'outcome'>[];
  readonly outcomes: Readonly<Partial<Record<RunOutcome, number>>>;
  /** the number of conclusive runs */
  readonly proofs: number;
}

/**
 * moved: a significant change. steady: the confidence interval lies within the tolerance. open: neither of these.
 * too-few: no change could be significant with so few runs. unknown: one side has no value.
 */
export type SignificanceResult = 'moved' | 'steady' | 'open' | 'too-few' | 'unknown';

export interface ComparedItem {
  readonly name: string;
  /** null: one side has no result */
  readonly difference: MeanDifference | null;
  readonly judged: SignificanceResult;
  /** an estimate of the seeds on each side that would decide a figure which is 'open' or 'too-few' */
  readonly seedsNeeded?: number;
}

/** Its difference is that of the failure rates. */
export interface ComparedCheck extends ComparedItem {
  readonly before: CheckCount;
  readonly after: CheckCount;
}

export interface CheckCount {
  readonly held: number;
  readonly failed: number;
  /** expected failures */
  readonly known: number;
}

/** Its difference is that of the means. For text values it is that of the share of runs with the most common earlier value. */
export interface ComparedMeasure extends ComparedItem {
  readonly unit: string;
  /** null: not known */
  readonly better: BetterDirection | null;
  /** the exact values; identical runs count once */
  readonly before: readonly ComparedValue[];
  readonly after: readonly ComparedValue[];
}

export type ComparedValue = number | boolean | string;
