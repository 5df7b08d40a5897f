import { readFileSync, writeSync } from 'node:fs';
import { attempt } from '../../../base/errors/catch-error.ts';
import { withFile } from '../../../base/linux/fs/with-file.ts';
import { join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { UNFINISHED_METRIC } from '../../../results/history/open-metrics.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { readFileStart } from '../../../base/linux/fs/read-file-start.ts';
import { replaceFile } from '../../../base/linux/fs/replace-file.ts';

/** The Prometheus textfile collector reads only files that end in .prom. */
const METRICS_FILE = 'metrics.prom';
const CHAOS_FILE_PREFIXES = ['# TYPE chaos_', '# EOF'];

/**
 * Writes the latest results next to the dashboard.
 * @throws ChaosError 'usage' if a metrics file exists that chaos did not create
 */
export function writeMetrics(directory: string, metrics: string): void {
  const path = join(directory, METRICS_FILE);
  // After a run with sudo, the file can be unreadable. It is then replaced, like the dashboard.
  const fileStart = readOrDefault(undefined, () => readFileStart(path, 64).toString());
  if (fileStart !== undefined && !CHAOS_FILE_PREFIXES.some((prefix) => fileStart.startsWith(prefix))) {
    throw new ChaosError('usage', `${path} was not created by chaos, so it was left unchanged`);
  }
  replaceFile(path, metrics);
}

/** Overwrites the digit of one sample, which needs neither the history nor free disk space. */
export function setUnfinishedMetric(directory: string, isUnfinished: boolean): void {
  const path = join(directory, METRICS_FILE);
  attempt(() => {
    const prefix = `\n${UNFINISHED_METRIC} `;
    const start = readFileSync(path).indexOf(prefix);
    if (start >= 0) withFile(path, 'r+', (fd) => writeSync(fd, String(Number(isUnfinished)), start + prefix.length));
  });
}
