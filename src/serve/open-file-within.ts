import { constants, realpathSync } from 'node:fs';
import { open, readlink, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';

/**
 * Opens a file below a directory. What was opened is asked where it lies: a symbolic link anywhere on the way, whoever makes it
 * and whenever, leads to another place than was asked for, and is refused.
 * @returns undefined: there is no such file, or it may not be read
 */
export async function openFileWithin(
  root: string,
  names: readonly string[],
): Promise<FileHandle | undefined> {
  const path = join(realpathSync(root), ...names);
  let file: FileHandle;
  try {
    // a named pipe would wait for its writer
    file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW);
  } catch (error) {
    if (RESOURCE_ERRORS.includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
    return undefined;
  }
  try {
    const isExpectedPath = (await readlink(`/proc/self/fd/${String(file.fd)}`)) === path;
    if (isExpectedPath && (await file.stat()).isFile()) return file;
  } catch (error) {
    await file.close();
    throw error;
  }
  await file.close();
  return undefined;
}

/** They say nothing of the file. */
const RESOURCE_ERRORS: readonly string[] = ['EMFILE', 'ENFILE', 'ENOMEM'];
