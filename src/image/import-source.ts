import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { ChaosError } from '../errors.ts';
import { isReference } from '../service/reference.ts';
import type { ImportOrder } from './exchange.ts';
import type { FileSource, PulledImage, PullOrder } from './pull.ts';
import { ownNameOf } from './recipes.ts';
import { CONTENTS } from './store.ts';

/** What `docker save` writes for each image. */
interface SavedImage {
  readonly RepoTags?: readonly string[] | null;
}

interface LayoutIndex {
  readonly manifests?: readonly { readonly annotations?: Readonly<Record<string, string>> }[];
}

const REFERENCE = 'org.opencontainers.image.ref.name';
/** containerd's and Docker's: the whole name, where the other one is a tag */
const FULL_NAME = 'io.containerd.image.name';

/**
 * What there is to take from a file or directory: an archive of `chaos images export`, of `docker save`, or an OCI layout.
 * @param name what the image is called here; default: as it is called there
 * @throws ChaosError 'not-found', 'invalid', or 'usage' for a name that cannot be given
 */
export async function importOrder(
  path: string,
  name: string | undefined,
): Promise<ImportOrder | PullOrder> {
  const images = await imagesIn(path);
  if (name === undefined) {
    return images === 'ours' ? { act: 'import', file: path } : { act: 'pull', images };
  }
  if (!isReference(name) || ownNameOf(name) !== undefined) {
    throw new ChaosError('usage', `--as: '${name}' is not a valid name for a third-party image`, {
      hint: 'for example: --as acme/router:7',
    });
  }
  // an image may have several tags
  const [first, ...others] = images === 'ours' ? [] : images;
  if (first !== undefined && others.every(({ source }) => source === first.source)) {
    return { act: 'pull', images: [{ ...first, name }] };
  }
  const there =
    images === 'ours' ? 'images exported by chaos' : images.map((image) => image.name).join(', ');
  throw new ChaosError('usage', `--as needs a single image, but ${path} contains ${there}`, {
    hint: `chaos images import ${path}`,
  });
}

async function imagesIn(path: string): Promise<readonly PulledImage[] | 'ours'> {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new ChaosError('not-found', `${path} does not exist`);
  if (stats.isDirectory()) {
    const index = join(path, 'index.json');
    if (!existsSync(index)) throw noImages(path);
    return ofLayout({ transport: 'oci', path }, readFileSync(index, 'utf8'));
  }
  // a colon in its name would make it a file of another machine
  const archive = ['--force-local', '--file', path];
  const { stdout, exitCode } = await execa('tar', ['--list', ...archive], { reject: false });
  const members = new Map(
    stdout.split('\n').map((member) => [member.replace(/^\.\//, ''), member] as const),
  );
  if (exitCode !== 0) throw noImages(path);
  if (members.has(CONTENTS)) return 'ours';
  const read = async (member: string): Promise<string> => {
    const argv = ['--extract', '--to-stdout', ...archive, members.get(member) ?? member];
    return (await execa('tar', argv)).stdout;
  };
  if (members.has('manifest.json')) {
    return ofDockerArchive(path, JSON.parse(await read('manifest.json')) as readonly SavedImage[]);
  }
  if (!members.has('index.json')) throw noImages(path);
  return ofLayout({ transport: 'oci-archive', path }, await read('index.json'));
}

function ofDockerArchive(path: string, saved: readonly SavedImage[]): readonly PulledImage[] {
  return saved.flatMap(({ RepoTags }, index) => {
    const source: FileSource = { transport: 'docker-archive', path, which: `@${String(index)}` };
    const tags = RepoTags ?? [];
    return (tags.length === 0 ? [nameOfFile(path)] : tags).map((name) => ({ name, source }));
  });
}

function ofLayout(source: FileSource, text: string): readonly PulledImage[] {
  const { manifests = [] } = JSON.parse(text) as LayoutIndex;
  if (manifests.length === 0) throw noImages(source.path);
  return manifests.map(({ annotations = {} }) => {
    const reference = annotations[REFERENCE];
    const own = annotations[FULL_NAME] ?? (reference?.includes('/') ? reference : undefined);
    return {
      name: own ?? `${nameOfFile(source.path)}:${reference ?? 'latest'}`,
      source: { ...source, ...(reference !== undefined && { which: reference }) },
    };
  });
}

/** 'my-router' of `My router.tar.gz` */
function nameOfFile(path: string): string {
  const name = basename(path).replace(/\.(?:tar|tgz|txz)\b.*$/, '');
  const words = name.toLowerCase().match(/[a-z\d]+/g) ?? ['image'];
  return words.join('-');
}

function noImages(path: string): ChaosError {
  return new ChaosError('invalid', `${path} contains no images`, {
    hint: 'pass an archive from chaos images export or docker save, or an OCI layout',
  });
}
