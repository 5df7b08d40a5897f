import { existsSync, lstatSync, readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { execa } from 'execa';
import { listXattrs, getXattr, removeXattr } from '../../../base/linux/fs/extended-attributes.ts';
import { walkDirectory } from './layer-files.ts';

/**
 * Replaces the overlayfs attributes in an upper directory with plain whiteouts. Overlayfs marks opaque directories with
 * extended attributes, which other tools' archives lose and the embedded kernel's hostfs does not show. Whiteouts are
 * device files, so they survive.
 */
export async function removeOverlayAttributes(upper: string, lower: readonly string[]): Promise<void> {
  for (const [path, stats] of [...walkDirectory(upper)]) {
    const overlayAttributes = listXattrs(path).filter((name) => /^(?:trusted|user)\.overlay\./.test(name));
    const opaque = overlayAttributes.find((name) => name.endsWith('.opaque'));
    if (opaque !== undefined && getXattr(path, opaque)?.toString() === 'y') {
      for (const name of listHiddenNames(path, relative(upper, path), lower)) {
        await execa('mknod', [join(path, name), 'c', '0', '0']);
      }
    }
    if (stats.isDirectory() || stats.isFile()) for (const name of overlayAttributes) removeXattr(path, name);
  }
}

/**
 * Returns the entries that an opaque directory hides: those that exist in the lower layers but not in the upper layer.
 */
function listHiddenNames(path: string, name: string, lower: readonly string[]): readonly string[] {
  const lowerDirectories = lower.map((layer) => join(layer, name)).filter(isDirectory);
  const names = new Set(lowerDirectories.flatMap((directory) => readdirSync(directory)));
  return [...names].filter((entry) => !lstatSync(join(path, entry), { throwIfNoEntry: false }));
}

function isDirectory(path: string): boolean {
  return existsSync(path) && lstatSync(path).isDirectory();
}
