import { OUTCOME_LABELS } from '../format-values.ts';
import type { PageData } from './page-data.ts';

/** The verdict in a word; a run that goes on has none. */
export function formatResultLabel({
  isGoingOn,
  report,
}: Pick<PageData, 'isGoingOn' | 'report'>): string {
  return isGoingOn === true ? 'Running' : OUTCOME_LABELS[report.verdict.outcome];
}
