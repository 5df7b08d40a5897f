import { existsSync, mkdirSync, readdirSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';

const MAN_DIRECTORY = 'usr/share/man';
const MAN_SECTIONS = [1, 2, 3, 4, 5, 6, 7, 8, 9].map((section) => `${MAN_DIRECTORY}/man${section}`);

/**
 * Images leave out everything in /usr/share/man, including its directories. Some package scripts, such as those of OpenJDK,
 * create links there with update-alternatives and fail if the directory is missing.
 */
export function makeManDirectories(root: string): void {
  for (const section of MAN_SECTIONS) mkdirSync(join(root, section), { recursive: true });
}

/** Removes the man directories that are still empty from a layer, so that they do not change its digest. */
export function removeEmptyManDirectories(layer: string): void {
  for (const path of [...MAN_SECTIONS, MAN_DIRECTORY].map((directory) => join(layer, directory))) {
    if (existsSync(path) && readdirSync(path).length === 0) rmdirSync(path);
  }
}
