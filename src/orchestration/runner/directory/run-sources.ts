import { createHash, type Hash } from 'node:crypto';
import { constants, readdirSync, readlinkSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { compareText } from '../../../base/collections/lists.ts';
import { shortChecksum, toShortHex } from '../../../base/linux/hash/short-checksum.ts';
import { hashWithoutSecrets } from './hash-without-secrets.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { serializeEngineFile, type EngineFile } from '../../../experiment/run-file/engine-file.ts';
import type { RunFile, RunSources } from '../../../experiment/run-file/run-file.ts';
import { readChunks } from '../../../base/linux/fs/read-chunks.ts';

/**
 * Computes checksums of a run's inputs. When results differ between runs, the checksums show which input changed.
 * @param labDirectory the directory with the copies of the files that are mounted into nodes
 */
export function hashRunSources(run: RunFile, labDirectory: string): RunSources {
  const files = createHash('sha256');
  const executables = createHash('sha256');
  const byCopy = new Map<string, string>();
  // A copy keeps the mode of its source, so even its owner may be unable to read it.
  const isReadable = readOrDefault(false, () => {
    addDirectoryToHashes({ files, executables, byCopy }, labDirectory, '');
    return true;
  });
  const engineFile = serializeEngineFile(run);
  const { nodes, links } = (JSON.parse(engineFile) as EngineFile).plan.topology;
  const nodesAndLinks = JSON.stringify([nodes, links]);
  const withoutSecrets = isReadable ? hashWithoutSecrets(run, nodesAndLinks, labDirectory, byCopy) : undefined;
  const [scenario, lab] = [shortChecksum(run.scenarioText), shortChecksum(run.labText)];
  return {
    scenario,
    lab,
    ...(isReadable && { files: toShortHex(files), executables: toShortHex(executables) }),
    byName: {
      ...nameCopies(run, byCopy),
      [basename(run.plan.file)]: scenario,
      [basename(run.plan.topology.file)]: lab,
    },
    topology: shortChecksum(nodesAndLinks),
    ...(withoutSecrets !== undefined && { withoutSecrets }),
    plan: shortChecksum(engineFile + (run.labDate ?? '')),
  };
}

/** With more files, each mounted directory gets one checksum, so that the history stays small. */
const MAX_NAMED_FILES = 200;

/** @param checksums by the path of each copy, which starts with a number and the name of the mounted file or directory */
function nameCopies({ boundPaths }: RunFile, checksums: ReadonlyMap<string, string>): Record<string, string> {
  const groups = Map.groupBy([...checksums], ([path]) => {
    const [number = '', name = '', ...rest] = path.split('/');
    return join(boundPaths?.[join('lab', number, name)] ?? name, ...(checksums.size > MAX_NAMED_FILES ? [] : rest));
  });
  return Object.fromEntries(
    [...groups].map(([name, group]) => [name, shortChecksum(group.map(([, checksum]) => checksum).join())]),
  );
}

/**
 * Adds the names and contents of a directory's files to one hash, and the names of its executables to another. Like
 * Git, this checks only the owner's execute bit, because the other bits depend on the umask of a copy.
 */
function addDirectoryToHashes(
  hashes: { readonly files: Hash; readonly executables: Hash; readonly byCopy: Map<string, string> },
  labDirectory: string,
  directory: string,
): void {
  const { files, executables, byCopy } = hashes;
  const entries = readdirSync(join(labDirectory, directory), { withFileTypes: true });
  for (const entry of entries.sort((a, b) => compareText(a.name, b.name))) {
    const name = join(directory, entry.name);
    const path = join(labDirectory, name);
    files.update(`${entry.name}\0`);
    if (entry.isDirectory()) addDirectoryToHashes(hashes, labDirectory, name);
    else if (entry.isSymbolicLink()) files.update(readlinkSync(path));
    else if (entry.isFile()) {
      const own = createHash('sha256');
      for (const chunk of readChunks(path)) for (const hash of [files, own]) hash.update(chunk);
      byCopy.set(name, toShortHex(own));
      if ((statSync(path).mode & constants.S_IXUSR) !== 0) executables.update(`${name}\0`);
    }
    files.update('\0');
  }
}
