import { join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { checkHistoryAccess, HISTORY_FILE } from '../../../orchestration/runner/history/history-file.ts';
import { parseTolerance, selectRuns } from '../../../orchestration/runner/history/select-runs.ts';
import type { OutputSettings } from '../run-settings.ts';
import { checkWritable } from './check-writable.ts';
import { findGateRoot, isInRoot } from '../../../orchestration/batch/decision/batch-gate.ts';

/** Checks the options of the gate before the first run starts. */
export function checkGateOptions(settings: OutputSettings, root: string, reports: string): void {
  const { gate, baseline, tolerance } = settings;
  const option = (['baseline', 'require-baseline', 'tolerance'] as const).find(
    (name) => (settings[name] ?? false) !== false,
  );
  if (option !== undefined && !gate) throw new ChaosError('usage', `--${option} requires --gate`);
  if (tolerance !== undefined) parseTolerance(tolerance);
  const gateRoot = findGateRoot(settings, root, reports);
  if (baseline !== undefined && !isInRoot(baseline, gateRoot)) selectRuns(baseline, { withDeleted: true });
  if (gate) checkHistoryAccess(gateRoot, 'write');
  if (gate && gateRoot !== root) checkWritable('--gate', join(gateRoot, HISTORY_FILE), HISTORY_FILE);
}
