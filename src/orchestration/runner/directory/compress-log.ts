import { createReadStream, createWriteStream, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { OWNER_ONLY_MODE, isRunDirectoryLocked } from './run-directory.ts';

/** Smaller logs are not compressed. They take less space than the run's report, and plain text is easier to read. */
const MIN_BYTES_TO_COMPRESS = 256 * 1024;

/**
 * Compresses events.ndjson of an evaluated run to events.ndjson.gz, which is 15 to 20 times smaller. All readers accept
 * both forms. One complete log exists at every moment, and a reader that has the old file open can finish reading it.
 */
export async function compressEvents(runDirectory: string): Promise<void> {
  const plainPath = join(runDirectory, 'events.ndjson');
  const size = statSync(plainPath, { throwIfNoEntry: false })?.size ?? 0;
  if (size < MIN_BYTES_TO_COMPRESS || isRunDirectoryLocked(runDirectory)) return;
  const temporaryPath = `${plainPath}.gz.new`;
  try {
    await pipeline(
      createReadStream(plainPath),
      createGzip(),
      // Flush to disk before the only other copy is removed.
      createWriteStream(temporaryPath, { mode: OWNER_ONLY_MODE.file, flush: true }),
    );
    renameSync(temporaryPath, `${plainPath}.gz`);
    rmSync(plainPath);
  } catch {
    // The disk may be full or read-only. The uncompressed log works just as well.
    rmSync(temporaryPath, { force: true });
  }
}
