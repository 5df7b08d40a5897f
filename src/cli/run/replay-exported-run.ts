import { resolve } from 'node:path';
import { removeIfEmpty } from '../../base/linux/fs/remove-tree.ts';
import { replayArchive } from '../../orchestration/archive/replay-archive.ts';
import { requireArchive } from '../../orchestration/archive/unpack.ts';
import { UnpackedArchive } from '../../orchestration/archive/unpacked-archive.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { DEFAULT_REPORTS_DIRECTORY } from '../../orchestration/runner/directory/output-names.ts';
import {
  createUniqueDirectory,
  readRunFile,
  formatDirectoryTimestamp,
} from '../../orchestration/runner/directory/run-directory.ts';
import { EXIT } from '../../orchestration/runner/exit-code.ts';
import type { Io } from '../io.ts';
import { createCaller, ProcessSignals } from '../process-signals.ts';
import { updateDashboard } from './output/update-dashboard.ts';
import type { ProgressOptions } from './progress/progress.ts';
import { formatShellCommand } from '../../base/text/shlex.ts';

interface ArchiveReplayOptions extends ProgressOptions {
  readonly out?: string | undefined;
  readonly trust: boolean;
}

/**
 * Checks that the file is an exported run, and that the user agreed to run the programs in it.
 * @throws ChaosError 'invalid' for a file that is not an archive, 'usage' without --trust
 */
export function checkTrusted(file: string, trust: boolean): void {
  requireArchive(file);
  if (trust) return;
  throw new ChaosError(
    'usage',
    `replaying ${file} runs the programs in it, including a Linux kernel, on this machine with your privileges. Nothing was unpacked or run`,
    {
      hint: `if you trust its author: ${formatShellCommand(['chaos', 'replay', file, '--trust'])}`,
    },
  );
}

/** Runs `chaos replay ARCHIVE` and returns the exit code. */
export async function replayExportedRun(
  file: string,
  { out, trust, quiet, verbose }: ArchiveReplayOptions,
  io: Io,
): Promise<number> {
  checkTrusted(file, trust);
  using signals = new ProcessSignals();
  if (!quiet) io.err(`Unpacking ${file}...\n`);
  try {
    using archive = await UnpackedArchive.open(file, signals.signal);
    const directory = out ?? createReplayDirectory(archive);
    const flags = [...(quiet ? ['--quiet'] : []), ...(verbose ? ['--verbose'] : [])];
    const replay = await replayArchive(archive, directory, flags, createCaller(io, signals)).finally(() => {
      if (out === undefined) removeIfEmpty(directory);
    });
    updateDashboard({ out, isBatch: false }, io);
    if (signals.exitCode !== undefined) return signals.exitCode;
    if ('exitCode' in replay) return replay.exitCode;
    return printReplayResult(file, resolve(directory), replay.differences, io);
  } catch (error) {
    if (signals.exitCode === undefined) throw error;
    return signals.exitCode;
  }
}

/**
 * Creates a directory for the replay under reports/. The scenario name comes from the archive, so slashes are replaced
 * to prevent path traversal.
 */
function createReplayDirectory(archive: UnpackedArchive): string {
  const { name, seed } = readRunFile(archive.runDirectory).plan;
  const id = `${formatDirectoryTimestamp(new Date())}-replay-${name}-${seed}`;
  return createUniqueDirectory(DEFAULT_REPORTS_DIRECTORY, id.replaceAll('/', '-'));
}

/** Prints the result of any replay, and returns its exit code. */
export function printReplayResult(original: string, replay: string, differences: readonly string[], io: Io): number {
  for (const line of differences) io.out(`${line}\n`);
  if (differences.length > 0) return EXIT.fail;
  io.out(`identical: ${original} and ${replay}\n`);
  return EXIT.pass;
}
