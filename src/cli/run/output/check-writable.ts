import { accessSync, constants, statSync, type Stats } from 'node:fs';
import { dirname, join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { makeDirectory } from '../../../base/linux/fs/make-directory.ts';

/**
 * Checks that the file named by an option is writable, so that the command fails before the first run and not after the
 * last.
 * @param defaultName the file name to suggest if the path is a directory
 * @returns the file's stats, or undefined if it does not exist yet
 */
export function checkWritable(option: string, path: string, defaultName: string): Stats | undefined {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isDirectory() === true) {
    throw new ChaosError('usage', `${option}: ${path} is a directory`, {
      hint: `give a file name, for example: ${option} ${join(path, defaultName)}`,
    });
  }
  if (stats === undefined) makeDirectory(dirname(path));
  // No custom message is needed, because the error from `accessSync` includes the path.
  accessSync(stats === undefined ? dirname(path) : path, constants.W_OK);
  return stats;
}
