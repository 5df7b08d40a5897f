import { defineCommand } from '../command.ts';
import { EXIT } from '../../orchestration/runner/exit-code.ts';
import { isLocked } from '../../base/linux/fs/file-lock.ts';
import {
  scratchLockPath,
  listScratchDirectories,
  removeUnusedScratchDirectories,
} from '../../orchestration/remote/scratch.ts';
import { listBackgroundLabs, removeStaleLab } from '../../orchestration/runner/held-lab/lab-directory.ts';
import { findDeadRuns, undoDeadRun, describePendingUndo } from '../lab/undo-dead-runs.ts';

export const command = defineCommand({
  about:
    'undo the changes that killed runs made outside their sandboxes, and remove their files (only files that chaos created)',
  positionals: [],
  options: { 'dry-run': { type: 'boolean', about: 'print the actions without performing them' } },
  examples: [],
  labHostMode: 'forward-command',
  async run({ 'dry-run': dryRun }, io) {
    const failures: string[] = [];
    const runs = findDeadRuns(io);
    for (const run of runs) {
      if (dryRun) for (const line of describePendingUndo(run)) io.out(`${line}\n`);
      else failures.push(...(await undoDeadRun(run, io)));
    }
    const staleLabs = listBackgroundLabs(io.env).filter((lab) => !lab.isHeld);
    for (const { directory } of staleLabs) {
      if (dryRun) io.out(`would remove ${directory}\n`);
      else if (removeStaleLab(directory)) io.out(`removed ${directory}\n`);
    }
    const archives = listScratchDirectories('archives').filter((path) => !isLocked(scratchLockPath(path)));
    if (!dryRun) removeUnusedScratchDirectories('archives');
    for (const path of archives) io.out(`${dryRun ? 'would remove' : 'removed'} ${path}\n`);
    if (staleLabs.length + runs.length + archives.length === 0) {
      io.out('nothing to clean up: namespaces, interfaces and processes are removed with their sandbox\n');
    }
    return failures.length === 0 ? EXIT.pass : EXIT.notClean;
  },
});
