import { OUTCOME_LABELS } from '../format-values.ts';
import type { PaintStyle } from '../paint.ts';
import type { Status } from './document.ts';

interface StatusStyle {
  readonly label: string;
  readonly mark: string;
  readonly color: PaintStyle;
  readonly icon: string;
}

export const STATUSES: Readonly<Record<Status, StatusStyle>> = {
  pass: { label: OUTCOME_LABELS.pass, mark: '✓', color: 'good', icon: '✅' },
  fail: { label: OUTCOME_LABELS.fail, mark: '✗', color: 'bad', icon: '❌' },
  inconclusive: { label: OUTCOME_LABELS.inconclusive, mark: '?', color: 'unsure', icon: '❔' },
  'not-clean': { label: OUTCOME_LABELS['not-clean'], mark: '✗', color: 'bad', icon: '🧹' },
  known: { label: OUTCOME_LABELS.known, mark: '~', color: 'dim', icon: '☑️' },
  skipped: { label: 'Skipped', mark: '-', color: 'dim', icon: '⏭️' },
  'not-run': { label: 'Not run', mark: '?', color: 'unsure', icon: '🚫' },
};
