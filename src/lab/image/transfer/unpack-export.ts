import { constants } from 'node:fs';
import { SafeExtractor } from '../../../base/linux/fs/safe-extractor.ts';
import {
  ATTRIBUTES_FILE,
  FILE_TYPE_MASK,
  formatAttributes,
  getFileType,
  type FileAttributes,
} from '../layers/layer-files.ts';
import { listTarEntries, readContent, type TarEntry } from './tar-entries.ts';

/** Matches a layer's digest, and the path in that layer. */
const LAYER_PATH = /^([0-9a-f]{16})(?:\/(.+))?$/su;

/**
 * Unpacks an uncompressed archive of `chaos images export` into `directory`. A layer from an earlier version has its
 * owners, modes, capabilities and devices in the tar headers. They go into a new `ATTRIBUTES_FILE`, never onto the disk.
 */
export function unpackExportedImages(archive: string, directory: string): void {
  const entries = [...listTarEntries(archive)]
    .map((entry) => ({ ...entry, name: toMemberName(entry.name) }))
    .filter(({ name }) => name !== '');
  const legacyLayers = findLayersWithoutAttributes(entries);
  const attributesByLayer = new Map<string, Map<string, FileAttributes>>();
  const originals = new Map<string, TarEntry>();
  using extractor = new SafeExtractor(directory);
  for (const entry of entries) {
    const { name } = entry;
    const [, layer = '', pathInLayer = ''] = LAYER_PATH.exec(name) ?? [];
    const original = entry.isHardLink ? (originals.get(toMemberName(entry.linkTarget)) ?? entry) : entry;
    originals.set(name, original);
    const { attributes, linkTarget, modifiedS } = original;
    const isLegacy = legacyLayers.has(layer);
    const type = getMemberType(attributes, layer !== '');
    // A hard link to a whiteout or to a symbolic link becomes a copy.
    if (entry.isHardLink && type !== 'whiteout' && type !== 'symlink') {
      extractor.add({ name, type: 'link', linkname: toMemberName(entry.linkTarget) });
    } else {
      const mode = isLegacy ? 0o700 : attributes.mode & 0o777;
      extractor.addWithContent({ name, type, mode, linkname: linkTarget, mtime: modifiedS }, readContent(original));
    }
    if (isLegacy) {
      attributesByLayer
        .getOrInsertComputed(layer, () => new Map<string, FileAttributes>())
        .set(pathInLayer, attributes);
    }
  }
  for (const [layer, attributesByPath] of attributesByLayer) {
    const content = Buffer.from(formatAttributes(attributesByPath));
    extractor.addWithContent({ name: `${layer}/${ATTRIBUTES_FILE}`, type: 'file', mode: 0o644 }, [content]);
  }
  extractor.finish();
}

/** Returns 'a/b' for '/./a/b/'. */
function toMemberName(name: string): string {
  return name.replace(/^\/?(?:\.\/|\.$)?/u, '').replace(/\/$/u, '');
}

function findLayersWithoutAttributes(entries: readonly TarEntry[]): ReadonlySet<string> {
  const layers = new Set<string>();
  for (const { name, attributes } of entries) {
    const [, layer, pathInLayer] = LAYER_PATH.exec(name) ?? [];
    if (layer === undefined) continue;
    if (pathInLayer === undefined && getFileType(attributes) === 'directory') layers.add(layer);
    if (pathInLayer === ATTRIBUTES_FILE) layers.delete(layer);
  }
  return layers;
}

/** The extractor rejects the type 'special'. In the plain layer format, an empty file stands for a special file. */
function getMemberType(attributes: FileAttributes, isInLayer: boolean): string {
  const type = getFileType(attributes);
  if (type === 'link') return 'symlink';
  if (type !== 'special' || !isInLayer) return type;
  if ((attributes.mode & FILE_TYPE_MASK) === constants.S_IFCHR && attributes.device === 0) return 'whiteout';
  return 'file';
}
