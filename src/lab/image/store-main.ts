import { ChaosError } from '../../base/errors/chaos-error.ts';
import { buildLayers } from './build/build-layers.ts';
import { buildPackages } from './build/build-packages.ts';
import { runTrialBuild } from './build/build-trial.ts';
import { writeExportArchive, importExportArchive } from './transfer/export-import.ts';
import { CHAOS_ERROR_EXIT_CODE, type StoreCommand, type StoreCommandError } from './store/store-command.ts';
import type { StoreWorkspace, StoreProgressCallback } from './store/store-workspace.ts';
import { fetchThirdPartyImages } from './transfer/pull.ts';
import { removeFromStore } from './store/remove.ts';
import { copyLayers } from './layers/copy-layers.ts';
import { getFailureOutput } from './build/explain-failure.ts';

/**
 * The program that writes to a store. Except for a pull, it runs as root of the store's sandbox, because file owners
 * are part of an image. Its arguments are a workspace and a command, and it prints its progress to standard output.
 */
async function main(workspace: StoreWorkspace, command: StoreCommand): Promise<void> {
  const report: StoreProgressCallback = (line) => void process.stdout.write(`${line}\n`);
  switch (command.action) {
    case 'build':
      return buildLayers(workspace, command, report);
    case 'export':
      return writeExportArchive(workspace, command);
    case 'import':
      return importExportArchive(workspace, command, report);
    case 'packages':
      return buildPackages(workspace, command, report);
    case 'pull':
      return fetchThirdPartyImages(workspace, command, process.env, report);
    case 'remove':
      return removeFromStore(workspace, command);
    case 'copy':
      return copyLayers(workspace, command.directories);
    case 'trial':
      return runTrialBuild(workspace);
  }
}

// The user's umask must not affect installed files or the access to a shared store.
process.umask(0o022);
const [workspaceJson = '', commandJson = ''] = process.argv.slice(2);
main(JSON.parse(workspaceJson) as StoreWorkspace, JSON.parse(commandJson) as StoreCommand).catch((error: unknown) => {
  if (error instanceof ChaosError) {
    const { code, message, hint } = error;
    const commandError: StoreCommandError = { code, message, ...(hint !== undefined && { hint }) };
    process.stderr.write(`${JSON.stringify(commandError)}\n`);
    process.exitCode = CHAOS_ERROR_EXIT_CODE;
    return;
  }
  process.stderr.write(`${getFailureOutput(error)}\n`);
  process.exitCode = 1;
});
