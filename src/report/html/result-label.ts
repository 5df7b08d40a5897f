import { OUTCOME_LABELS } from '../format-values.ts';
import type { PageData } from './page-data.ts';

/** Returns the label of a run's result, or 'Running' for a run in progress. */
export function formatResultLabel({
  isGoingOn,
  report,
}: Pick<PageData, 'isGoingOn' | 'report'>): string {
  return isGoingOn === true ? 'Running' : OUTCOME_LABELS[report.verdict.outcome];
}
