import { OUTCOME_LABELS } from '../format-values.ts';
import type { PageData } from './page-data.ts';

/** Returns the label of a run's result, or 'Running' for a run in progress. */
export function formatResultLabel({ isInProgress, report }: Pick<PageData, 'isInProgress' | 'report'>): string {
  return isInProgress === true ? 'Running' : OUTCOME_LABELS[report.verdict.outcome];
}
