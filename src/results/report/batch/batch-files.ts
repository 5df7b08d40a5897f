import { comparisonFileNames } from '../baseline/baseline-comparison.ts';
import { tableFileNames } from './table-files.ts';

/** Returns the names of all files in a batch directory that summarize the runs of a scenario. */
export function listBatchFileNames(scenario: string): readonly string[] {
  return [...tableFileNames(scenario), ...comparisonFileNames(scenario)];
}
