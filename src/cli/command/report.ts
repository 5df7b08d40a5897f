import { join } from 'node:path';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { defineCommand } from '../command.ts';
import { exists, isFile } from '../../base/linux/fs/read-or-default.ts';
import { makeDirectory } from '../../base/linux/fs/make-directory.ts';
import { evaluateRunDirectory, writeReports } from '../../orchestration/runner/evaluate-run-directory.ts';
import { readHistory } from '../../orchestration/runner/history/read-history.ts';
import { writeDashboard } from '../../orchestration/runner/history/write-dashboard.ts';
import { isSummaryDirectory } from '../../orchestration/runner/bound/bound-entries.ts';

function isDirectoryOfRuns(directory: string): boolean {
  const isOneRun = exists(join(directory, 'run.json')) || isSummaryDirectory(directory);
  return !isOneRun && exists(directory) && readHistory(directory).length > 0;
}

function dashboardOutError(directory: string): ChaosError {
  return new ChaosError('usage', `--out cannot be used for a dashboard: it is always written to ${directory}`, {
    hint: `run: chaos report ${directory}`,
  });
}

export const command = defineCommand({
  about: 'regenerate the reports of a stored run, or the dashboard of a directory of runs',
  positionals: [
    {
      name: 'run',
      about: 'a run directory, or a directory of runs (writes its dashboard, index.html)',
      required: true,
      variadic: true,
    },
  ],
  options: {
    out: {
      type: 'string',
      value: 'DIR',
      about: 'the output directory (default: the run directory)',
    },
  },
  examples: [['chaos report reports', 'regenerate the dashboard']],
  run({ run, out }, io) {
    if (out !== undefined && run.length > 1) {
      throw new ChaosError('usage', '--out can only be used with a single run');
    }
    for (const directory of run) {
      if (!isFile(directory) && isDirectoryOfRuns(directory)) {
        if (out !== undefined) throw dashboardOutError(directory);
        const page = writeDashboard(directory);
        if (page !== undefined) io.out(`${page}\n`);
        continue;
      }
      const evaluated = evaluateRunDirectory(directory);
      const target = out ?? directory;
      makeDirectory(target);
      for (const path of writeReports(target, evaluated)) io.out(`${path}\n`);
    }
    return 0;
  },
});
