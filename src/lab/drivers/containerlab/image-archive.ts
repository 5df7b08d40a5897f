import { createHash } from 'node:crypto';
import { createReadStream, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { execa } from 'execa';
import { SYSTEM_PATH } from '../../../base/linux/paths/system-path.ts';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { MOUNT_FLAG } from '../../../base/linux/syscall/mount.ts';
import { formatLowerdirOption, createAttributeLayer } from '../../image/layers/attribute-layer.ts';
import { toOciConfig } from '../../image/transfer/oci-config.ts';
import { IDLE_COMMAND, type ContainerImageLayers } from './containers/container-images.ts';

const DEFAULT_ENVIRONMENT = [`PATH=${SYSTEM_PATH}`, 'LANG=C.UTF-8'];
const ARCHITECTURES: Readonly<Partial<Record<NodeJS.Architecture, string>>> = { x64: 'amd64' };

/** Owners are numeric. File capabilities are the only extended attributes in a layer. */
const TAR_OPTIONS = ['--numeric-owner', '--sort=name', '--xattrs', '--xattrs-include=security.capability'];

/** Writes an archive in `docker save` format (Docker image spec v1.2). Shared layers are stored once. */
export async function writeImageArchive(
  path: string,
  workDirectory: string,
  images: readonly ContainerImageLayers[],
): Promise<void> {
  const directory = join(workDirectory, 'archive');
  mkdirSync(directory);
  const digests = new Map<string, string>();
  for (const layer of new Set(images.flatMap(({ layers }) => layers))) {
    const file = join(directory, `${basename(layer)}.tar`);
    await writeLayer(file, layer, join(workDirectory, `gone-${basename(layer)}`));
    digests.set(layer, await hashArchiveFile(file));
  }
  const manifest = images.map(({ tag, config: imageConfig, layers }, index) => {
    const config = `image-${index}.json`;
    const text = JSON.stringify({
      architecture: ARCHITECTURES[process.arch] ?? process.arch,
      os: 'linux',
      config: imageConfig === undefined ? { Env: DEFAULT_ENVIRONMENT, Cmd: IDLE_COMMAND } : toOciConfig(imageConfig),
      rootfs: {
        type: 'layers',
        diff_ids: layers.map((layer) => `sha256:${digests.get(layer) ?? ''}`),
      },
    });
    writeFileSync(join(directory, config), text);
    return {
      Config: config,
      RepoTags: [tag],
      Layers: layers.map((layer) => `${basename(layer)}.tar`),
    };
  });
  writeFileSync(join(directory, 'manifest.json'), JSON.stringify(manifest));
  await execa('tar', ['--create', '--force-local', '--file', path, '-C', directory, '.']);
}

/**
 * Writes a layer as a tar file. A whiteout (the marker of a deleted file) is a character device in an overlayfs
 * directory, but must be a file named .wh.NAME in the archive.
 */
async function writeLayer(file: string, layer: string, whiteoutDirectory: string): Promise<void> {
  const { stdout } = await execa('find', [layer, '-type', 'c', '-print0']);
  const whiteouts = stdout
    .split('\0')
    .filter((path) => path !== '')
    .map((path) => relative(layer, path));
  const markers = whiteouts.map((path) => join(dirname(path), `.wh.${basename(path)}`));
  mkdirSync(whiteoutDirectory);
  for (const marker of markers) {
    mkdirSync(join(whiteoutDirectory, dirname(marker)), { recursive: true });
    writeFileSync(join(whiteoutDirectory, marker), '');
  }
  const files = mountWithImageAttributes(layer, `${whiteoutDirectory}-files`);
  const exclude = whiteouts.map((path) => `--exclude=./${path}`);
  const archiveOptions = ['--force-local', '--file', file];
  await execa('tar', [
    ...['--create', ...archiveOptions, ...TAR_OPTIONS, '--anchored', '--no-wildcards', ...exclude],
    ...['-C', files, '.'],
  ]);
  if (markers.length > 0) {
    await execa('tar', ['--append', ...archiveOptions, '--numeric-owner', '-C', whiteoutDirectory, ...markers]);
  }
}

/** Mounts a layer with its real owners and modes. On disk, all files belong to the owner of the image store. */
function mountWithImageAttributes(layer: string, workDirectory: string): string {
  const attributes = join(workDirectory, 'attributes');
  const files = join(workDirectory, 'files');
  mkdirSync(files, { recursive: true });
  if (!createAttributeLayer(layer, attributes, 'copy')) return layer;
  libc.mount('layer', files, 'overlay', MOUNT_FLAG.RDONLY, formatLowerdirOption([attributes, layer]));
  return files;
}

async function hashArchiveFile(file: string): Promise<string> {
  const digest = createHash('sha256');
  await pipeline(createReadStream(file), digest);
  return digest.digest('hex');
}
