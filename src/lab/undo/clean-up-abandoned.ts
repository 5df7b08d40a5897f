import { writeFileSync, constants, existsSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '../../base/errors/chaos-error.ts';
import { openOwnedFile } from '../../base/linux/fs/ownership.ts';
import { removeActiveRun, type ActiveRun } from './active-runs.ts';
import { endEngineSession } from './end-session.ts';
import { replayJournal, type JournalReplayResult } from './replay-journal.ts';
import type { HostEvent } from '../../model/events/host-events.ts';
import { ownDescriptor } from '../../base/linux/fs/with-file.ts';

export const UNDO_JOURNAL_FILE = 'undo.ndjson';

/**
 * Cleans up after a run outside a sandbox, when its engine has died or must be killed. Ends the remaining processes and
 * replays the undo journal. If anything had to be undone, the outcome is appended to host.ndjson. If nothing failed,
 * the run is removed from the active-run registry.
 */
export async function cleanUpAbandonedRun(
  registryFile: string,
  { runDirectory, engine }: ActiveRun,
  cleanedBy: 'watchdog' | 'runner' | 'cleanup',
): Promise<JournalReplayResult> {
  const { undone, failures } = await stopEngineAndReplay(runDirectory, engine);
  const logErrors: string[] = [];
  // If the run directory is gone, so is its journal.
  if (undone.length + failures.length > 0 && existsSync(runDirectory)) {
    const event: HostEvent = { wall: Date.now(), type: 'undone', by: cleanedBy, what: undone, failures };
    try {
      appendLine(join(runDirectory, 'host.ndjson'), JSON.stringify(event));
    } catch (error) {
      logErrors.push(errorMessage(error));
    }
  }
  if (failures.length === 0) removeActiveRun(registryFile);
  return { undone, failures: [...failures, ...logErrors] };
}

function appendLine(path: string, line: string): void {
  const { O_WRONLY, O_APPEND, O_CREAT } = constants;
  using file = ownDescriptor(openOwnedFile(path, O_WRONLY | O_APPEND | O_CREAT));
  writeFileSync(file.fd, `${line}\n`);
}

async function stopEngineAndReplay(runDirectory: string, engine: ActiveRun['engine']): Promise<JournalReplayResult> {
  try {
    if (engine !== null) await endEngineSession(engine);
    return await replayJournal(join(runDirectory, UNDO_JOURNAL_FILE));
  } catch (error) {
    return { undone: [], failures: [errorMessage(error)] };
  }
}
