import { closeSync, constants, lstatSync, openSync, watch } from 'node:fs';
import { basename, dirname } from 'node:path';

/**
 * Calls `onChange` whenever the regular file at `path` is written or replaced. It gets a path through the open
 * directory, which a node cannot redirect with a symbolic link. Returns a function that ends the calls.
 */
export function watchFile(path: string, onChange: (path: string) => void): () => void {
  const fd = openSync(dirname(path), constants.O_RDONLY | constants.O_DIRECTORY);
  const [directory, file] = [`/proc/self/fd/${fd}`, basename(path)];
  try {
    const watcher = watch(`${directory}/.`, { persistent: false }, (_, name) => {
      if (name === file && isRegularFile(`${directory}/${file}`)) onChange(`${directory}/${file}`);
    });
    return () => {
      watcher.close();
      closeSync(fd);
    };
  } catch (error) {
    closeSync(fd);
    throw error;
  }
}

function isRegularFile(path: string): boolean {
  try {
    return lstatSync(path).isFile();
  } catch {
    return false;
  }
}
