import { createHash, type Hash } from 'node:crypto';
import { constants, readdirSync, readlinkSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { compareText } from '../../collections/lists.ts';
import { shortChecksum, toShortHex } from '../../linux/hash/short-checksum.ts';
import { readChunks } from './read-log-file.ts';
import { readOrDefault } from '../../linux/fs/read-or-default.ts';
import { serializeEngineFile } from '../../events/engine-file.ts';
import type { RunFile, RunSources } from '../../events/run-file.ts';

/**
 * Computes checksums of a run's inputs. When results differ between runs, the checksums show which input changed.
 * @param labDirectory the directory with the copies of the files that are mounted into nodes
 */
export function hashRunSources(run: RunFile, labDirectory: string): RunSources {
  const files = createHash('sha256');
  const executables = createHash('sha256');
  // A copy keeps the mode of its source, so even its owner may be unable to read it.
  const isReadable = readOrDefault(false, () => {
    addDirectoryToHashes({ files, executables }, labDirectory, '');
    return true;
  });
  return {
    scenario: shortChecksum(run.scenarioText),
    lab: shortChecksum(run.labText),
    ...(isReadable && { files: toShortHex(files), executables: toShortHex(executables) }),
    plan: shortChecksum(serializeEngineFile(run) + (run.labDate ?? '')),
  };
}

/**
 * Adds the names and contents of a directory's files to one hash, and the names of its executables to another. Like
 * Git, this checks only the owner's execute bit, because the other bits depend on the umask of a copy.
 */
function addDirectoryToHashes(
  hashes: { readonly files: Hash; readonly executables: Hash },
  labDirectory: string,
  directory: string,
): void {
  const { files, executables } = hashes;
  const entries = readdirSync(join(labDirectory, directory), { withFileTypes: true });
  for (const entry of entries.sort((a, b) => compareText(a.name, b.name))) {
    const name = join(directory, entry.name);
    const path = join(labDirectory, name);
    files.update(`${entry.name}\0`);
    if (entry.isDirectory()) addDirectoryToHashes(hashes, labDirectory, name);
    else if (entry.isSymbolicLink()) files.update(readlinkSync(path));
    else if (entry.isFile()) {
      addFileToHash(files, path);
      if ((statSync(path).mode & constants.S_IXUSR) !== 0) executables.update(`${name}\0`);
    }
    files.update('\0');
  }
}

export function addFileToHash(hash: Hash, path: string): void {
  for (const chunk of readChunks(path)) hash.update(chunk);
}
