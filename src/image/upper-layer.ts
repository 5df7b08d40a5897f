import { existsSync, lstatSync, readdirSync, type Stats } from 'node:fs';
import { join, relative } from 'node:path';
import { execa } from 'execa';
import { listXattrs, getXattr, removeXattr } from '../linux/fs/extended-attributes.ts';
import { walkDirectory } from './layer-files.ts';

/**
 * What an overlay took, as files alone: overlayfs also notes in attributes what a directory hides of those below, and
 * attributes are lost in archives of other tools and are not seen through the embedded kernel's hostfs. A whiteout is a
 * device file and stays.
 */
export async function removeOverlayAttributes(
  upper: string,
  lower: readonly string[],
): Promise<void> {
  for (const [path, stats] of [...walkDirectory(upper)]) {
    const overlayAttributes = listXattrs(path).filter((name) =>
      /^(?:trusted|user)\.overlay\./.test(name),
    );
    const opaque = overlayAttributes.find((name) => name.endsWith('.opaque'));
    if (opaque !== undefined && getXattr(path, opaque)?.toString() === 'y') {
      for (const name of listHiddenNames(path, relative(upper, path), lower)) {
        await execa('mknod', [join(path, name), 'c', '0', '0']);
      }
    }
    if (stats.isDirectory() || stats.isFile())
      for (const name of overlayAttributes) removeXattr(path, name);
  }
}

/** Names in the same directory of the layers below that this one does not have. */
function listHiddenNames(path: string, name: string, lower: readonly string[]): readonly string[] {
  const below = lower.map((layer) => join(layer, name)).filter(isDirectory);
  const names = new Set(below.flatMap((directory) => readdirSync(directory)));
  return [...names].filter((entry) => !exists(join(path, entry)));
}

function isDirectory(path: string): boolean {
  return existsSync(path) && lstatSync(path).isDirectory();
}

/** Dangling links exist. */
function exists(path: string): boolean {
  const stats: Stats | undefined = lstatSync(path, { throwIfNoEntry: false });
  return stats !== undefined;
}
