import type { PaintStyle } from '../paint.ts';
import type { Status } from './document.ts';

interface StatusStyle {
  readonly label: string;
  readonly mark: string;
  readonly color: PaintStyle;
  readonly icon: string;
}

export const STATUSES: Readonly<Record<Status, StatusStyle>> = {
  pass: { label: 'Pass', mark: '✓', color: 'good', icon: '✅' },
  fail: { label: 'Fail', mark: '✗', color: 'bad', icon: '❌' },
  inconclusive: { label: 'Inconclusive', mark: '?', color: 'unsure', icon: '❔' },
  'not-clean': { label: 'Cleanup failed', mark: '✗', color: 'bad', icon: '🧹' },
  known: { label: 'Expected failure', mark: '~', color: 'dim', icon: '☑️' },
  skipped: { label: 'Skipped', mark: '-', color: 'dim', icon: '⏭️' },
  'not-run': { label: 'Not run', mark: '?', color: 'unsure', icon: '🚫' },
};
