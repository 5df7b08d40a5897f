import { accessSync, constants, statSync, type Stats } from 'node:fs';
import { dirname, join } from 'node:path';
import { ChaosError } from '../../../errors/chaos-error.ts';
import { makeDirectory } from '../../../linux/fs/make-directory.ts';

/**
 * Whether the file of an option can be written, asked before the first run and not after the last.
 * @param usualName what it is called where only a directory was given
 * @returns what is there; undefined: nothing yet
 */
export function checkWritable(
  option: string,
  path: string,
  defaultName: string,
): Stats | undefined {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isDirectory() === true) {
    throw new ChaosError('usage', `${option}: ${path} is a directory`, {
      hint: `${option} ${join(path, defaultName)}`,
    });
  }
  if (stats === undefined) makeDirectory(dirname(path));
  // what it refuses names the path
  accessSync(stats === undefined ? dirname(path) : path, constants.W_OK);
  return stats;
}
