import type { LiveHistory } from '../../results/history/latest-results.ts';
import { renderOpenMetrics } from '../../results/history/open-metrics.ts';
import { findHistory, toLiveHistory } from '../../orchestration/runner/history/read-history.ts';
import { defineCommand } from '../command.ts';
import { noRunsError, parseRunSelector, selectRuns } from '../../orchestration/runner/history/select-runs.ts';
import { replaceFile } from '../../base/linux/fs/replace-file.ts';

export const command = defineCommand({
  about: 'print the latest result of each scenario as OpenMetrics, for Prometheus and Grafana',
  positionals: [{ name: 'runs', about: 'a directory of runs', required: true }],
  options: {
    out: {
      type: 'string',
      value: 'FILE',
      about: 'replace this file atomically (default: standard output)',
    },
  },
  examples: [
    [
      'chaos metrics reports --out /var/lib/node_exporter/chaos.prom',
      "write a file for node_exporter's textfile collector",
    ],
  ],
  run({ runs, out }, io) {
    const text = renderOpenMetrics(loadHistory(runs));
    if (out === undefined) io.out(text);
    else replaceFile(out, text);
    return 0;
  },
});

/** @param selector a directory, optionally with a batch selector such as `@last` */
function loadHistory(selector: string): LiveHistory {
  const { directory, batch } = parseRunSelector(selector);
  const history = toLiveHistory(findHistory(directory));
  const { runs, notRun = [] } = history;
  if (runs.length + notRun.length === 0) throw noRunsError(directory);
  return batch === undefined ? history : { ...history, ...selectRuns(selector) };
}
