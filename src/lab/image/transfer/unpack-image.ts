import { basename, dirname, join } from 'node:path';
import { SafeExtractor } from '../../../base/linux/fs/safe-extractor.ts';
import { ATTRIBUTES_FILE, formatAttributes, getFileType, type FileAttributes } from '../layers/layer-files.ts';
import { mergeLayers, type MergedFile } from './merge-layers.ts';
import { listTarEntries, readContent, type TarEntry } from './tar-entries.ts';

/** The mount points of every container. A minimal image may lack them, so a runtime creates them. */
const MOUNT_POINTS = ['dev', 'etc', 'proc', 'run', 'sys', 'tmp'];
const DEFAULT_DIRECTORY: FileAttributes = { mode: 0o040755, uid: 0, gid: 0 };

/**
 * Unpacks an image into the new directory `root`. Owners, modes, capabilities and devices are only listed in
 * `ATTRIBUTES_FILE`, so this needs no privileges, and every user gets the same result.
 * @param archives The uncompressed layers, lowest first.
 */
export function unpackImage(archives: readonly string[], root: string): void {
  const tree = mergeLayers(archives.map(listTarEntries));
  for (const name of MOUNT_POINTS) if (!tree.children.has(name)) tree.children.set(name, { children: new Map() });
  // An image has this file if it was made from a chaos layer. The attributes in the archives apply instead.
  tree.children.delete(ATTRIBUTES_FILE);
  const attributesByPath = new Map<string, FileAttributes>();
  const writtenMembers = new Map<TarEntry, string>();
  using extractor = new SafeExtractor(dirname(root));
  const write = (name: string, { entry, children }: MergedFile): void => {
    if (`${name}${entry?.linkTarget ?? ''}`.includes('\uFFFD')) {
      throw new Error(`the name or link target of /${name} in the image is not valid UTF-8`);
    }
    const member = { name: join(basename(root), name), mtime: entry?.modifiedS ?? 0 };
    attributesByPath.set(name, entry?.attributes ?? DEFAULT_DIRECTORY);
    if (entry === undefined || children !== undefined) {
      extractor.add({ ...member, type: 'directory', mode: 0o755 });
    } else if (getFileType(entry.attributes) === 'link') {
      extractor.add({ ...member, type: 'symlink', linkname: entry.linkTarget });
    } else if (writtenMembers.has(entry)) {
      extractor.add({ ...member, type: 'link', linkname: writtenMembers.get(entry) });
    } else {
      extractor.addWithContent({ ...member, type: 'file', mode: 0o644 }, readContent(entry));
      writtenMembers.set(entry, member.name);
    }
    for (const [childName, child] of children ?? []) write(join(name, childName), child);
  };
  write('', tree);
  const content = Buffer.from(formatAttributes(attributesByPath));
  extractor.addWithContent({ name: join(basename(root), ATTRIBUTES_FILE), type: 'file', mode: 0o644 }, [content]);
  extractor.finish();
}
