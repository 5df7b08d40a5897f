import { createReadStream, createWriteStream, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { OWNER_ONLY_MODE, isRunDirectoryLocked } from './run-directory.ts';

/** What is smaller takes less than the report beside it, and is read without a thought. */
const MIN_BYTES_TO_COMPRESS = 256 * 1024;

/**
 * Make events.ndjson of a run that is judged events.ndjson.gz, which every reader takes: a log becomes 15 to 20 times smaller. One
 * whole log is there at any moment; whoever reads the old file keeps it until it is closed.
 */
export async function compressEvents(runDirectory: string): Promise<void> {
  const plain = join(runDirectory, 'events.ndjson');
  const size = statSync(plain, { throwIfNoEntry: false })?.size ?? 0;
  if (size < MIN_BYTES_TO_COMPRESS || isRunDirectoryLocked(runDirectory)) return;
  const temporary = `${plain}.gz.new`;
  try {
    await pipeline(
      createReadStream(plain),
      createGzip(),
      // on the disk before the only other copy goes
      createWriteStream(temporary, { mode: OWNER_ONLY_MODE.file, flush: true }),
    );
    renameSync(temporary, `${plain}.gz`);
    rmSync(plain);
  } catch {
    // a full disk, a file system that is read-only by now: as it is the log is as good
    rmSync(temporary, { force: true });
  }
}
