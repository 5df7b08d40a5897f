import { realpathSync } from 'node:fs';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { exists, isFile } from '../../base/linux/fs/read-or-default.ts';
import type { ProgressFactory } from '../../orchestration/runner/caller.ts';
import { describeReplayDifferences } from '../../orchestration/runner/replay/compare-logs.ts';
import { formatEarlyEnd, readEarlyEnd } from '../../orchestration/runner/early-end.ts';
import { readReplayRequest } from '../../orchestration/runner/read/rerun-request.ts';
import { isRunDirectoryLocked } from '../../orchestration/runner/directory/run-directory.ts';
import { localRunner } from '../../orchestration/runner/run.ts';
import { defineCommand } from '../command.ts';
import { quietOption } from '../common-arguments.ts';
import { EXIT } from '../../orchestration/runner/exit-code.ts';
import { selectLatestRun } from '../open/find-report.ts';
import { createCaller, ProcessSignals } from '../process-signals.ts';
import { updateDashboard } from '../run/output/update-dashboard.ts';
import { startProgress } from '../run/progress/progress.ts';
import { checkTrusted, replayExportedRun, printReplayResult } from '../run/replay-exported-run.ts';

export const command = defineCommand({
  about: 'rerun a run directory or an exported run, and verify that it is identical',
  positionals: [
    {
      name: 'run',
      about: 'a run directory, or an archive from chaos export (default: the latest run)',
      required: false,
    },
  ],
  options: {
    out: {
      type: 'string',
      value: 'DIR',
      about: 'the directory for the new run (default: a new one in reports/)',
    },
    trust: {
      type: 'boolean',
      about: "required for an archive: run the archive's programs with your privileges",
    },
    quiet: quietOption,
    verbose: { type: 'boolean', about: 'also print the plan and signal changes' },
  },
  examples: [
    ['chaos replay reports/20261121-120000-flaky-wan-1', 'exit code 0: identical, 1: different'],
    ['chaos replay bug.tar.gz --trust', 'use the kernel, engine and images in the archive'],
  ],
  labHostMode: 'start-runs',
  prepare({ run, trust }) {
    if (run !== undefined && isFile(run)) checkTrusted(run, trust);
  },
  async run(args, io, host) {
    const { run: directory = selectLatestRun(io), out, quiet, verbose } = args;
    if (isFile(directory)) {
      if (host === undefined) return replayExportedRun(directory, args, io);
      throw new ChaosError('usage', 'an archive cannot be replayed with --on', {
        hint: 'copy it to the lab host and replay it there',
      });
    }
    const request = readReplayRequest(directory);
    checkOutputDirectory(directory, out);
    using signals = new ProcessSignals();
    const createProgress: ProgressFactory = (runFile) => startProgress(runFile, io, { quiet, verbose });
    const replay = await (host ?? localRunner).run(request, createCaller(io, signals), out, createProgress);
    updateDashboard({ out, isBatch: false }, io);
    if (signals.exitCode !== undefined) return signals.exitCode;
    const earlyEnd = isRunDirectoryLocked(directory) ? undefined : await readEarlyEnd(directory);
    const differences = await describeReplayDifferences(directory, replay.directory, earlyEnd);
    if (earlyEnd !== undefined && differences.length === 0) {
      io.out(`${formatEarlyEnd(earlyEnd)}\nidentical up to there: ${directory} and ${replay.directory}\n`);
      return EXIT.pass;
    }
    const exitCode = printReplayResult(directory, replay.directory, differences, io);
    // An interrupted or killed run cannot be exported.
    if (exitCode === EXIT.fail && earlyEnd === undefined) {
      io.out('To repeat a run after an upgrade or on another machine, save it first with "chaos export RUN".\n');
    }
    return exitCode;
  },
});

/** Rejects the original run as the output directory. The replay would overwrite it and then be compared with itself. */
function checkOutputDirectory(run: string, out: string | undefined): void {
  if (out === undefined || !exists(out) || realpathSync(out) !== realpathSync(run)) return;
  throw new ChaosError('usage', `--out: ${out} would overwrite the run that you are replaying`, {
    hint: 'choose another directory',
  });
}
