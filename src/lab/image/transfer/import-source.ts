import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { z } from 'zod';
import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { isImageReference } from '../../../model/service/image-reference.ts';
import { damagedImageError } from './damaged-image.ts';
import type { ImportImagesCommand } from './export-import.ts';
import type { ImageOrigin } from '../../../model/topology/image-manifest.ts';
import type { ImageFileSource, ImageToPull, PullImagesCommand } from './pull.ts';
import { parseBuiltInName } from '../recipes.ts';
import { ARCHIVE_INDEX_FILE } from '../store/store.ts';

/** The manifest.json of `docker save`. */
const dockerSaveSchema = z.array(z.object({ RepoTags: z.array(z.string()).nullish() }));

const ociIndexSchema = z.object({
  manifests: z.array(z.object({ annotations: z.record(z.string(), z.string()).nullish() })).nullish(),
});

const REFERENCE_ANNOTATION = 'org.opencontainers.image.ref.name';
/** containerd and Docker store the full name here, and only the tag in the OCI annotation. */
const FULL_NAME_ANNOTATION = 'io.containerd.image.name';

/**
 * Returns the command that imports an archive from `chaos images export` or `docker save`, or an OCI layout.
 * @param name The local name for the image. Default: its name in the source.
 * @throws ChaosError 'not-found', 'invalid', or 'usage' if the name cannot be used
 */
export async function createImportCommand(
  path: string,
  name: string | undefined,
  origin?: ImageOrigin,
): Promise<ImportImagesCommand | PullImagesCommand> {
  const images = await listImagesInFile(path);
  if (name === undefined) {
    return images === 'exported' ? { action: 'import', file: path } : { action: 'pull', images };
  }
  if (!isImageReference(name) || parseBuiltInName(name) !== undefined) {
    throw new ChaosError('usage', `--as: '${name}' is not a valid name for a third-party image`, {
      hint: 'for example: --as acme/router:7',
    });
  }
  // An image may have several tags.
  const [first, ...others] = images === 'exported' ? [] : images;
  if (first !== undefined && others.every(({ source }) => source === first.source)) {
    return { action: 'pull', images: [{ ...first, name, ...(origin && { origin }) }] };
  }
  const contents = images === 'exported' ? 'images exported by chaos' : images.map((image) => image.name).join(', ');
  throw new ChaosError('usage', `--as needs a single image, but ${path} contains ${contents}`, {
    hint: `run: chaos images import ${path}`,
  });
}

async function listImagesInFile(path: string): Promise<readonly ImageToPull[] | 'exported'> {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new ChaosError('not-found', `${path} does not exist`);
  if (stats.isDirectory()) {
    const index = join(path, 'index.json');
    if (!existsSync(index)) throw noImagesError(path);
    return parseOciLayout({ transport: 'oci', path }, readFileSync(index, 'utf8'));
  }
  // Without --force-local, a colon in the name would mean a remote file.
  const archive = ['--force-local', '--file', path];
  const { stdout, exitCode } = await execa('tar', ['--list', ...archive], { reject: false });
  const members = new Map(stdout.split('\n').map((member) => [member.replace(/^\.\//, ''), member] as const));
  if (exitCode !== 0)
    throw stdout === '' ? noImagesError(path) : damagedImageError(path, 'the archive ends early or is corrupt');
  if (members.has(ARCHIVE_INDEX_FILE)) return 'exported';
  const read = async (member: string): Promise<string> => {
    const argv = ['--extract', '--to-stdout', ...archive, members.get(member) ?? member];
    return (await execa('tar', argv)).stdout;
  };
  if (members.has('manifest.json')) {
    return parseDockerArchive(path, await read('manifest.json'));
  }
  if (!members.has('index.json')) throw noImagesError(path);
  return parseOciLayout({ transport: 'oci-archive', path }, await read('index.json'));
}

function parseDockerArchive(path: string, text: string): readonly ImageToPull[] {
  const saved = parseIndex(dockerSaveSchema, text, 'manifest.json', path);
  if (saved.length === 0) throw noImagesError(path);
  return saved.flatMap(({ RepoTags }, index) => {
    const source: ImageFileSource = { transport: 'docker-archive', path, selector: `@${index}` };
    const tags = RepoTags ?? [];
    return (tags.length === 0 ? [imageNameFromPath(path)] : tags).map((name) => ({ name, source }));
  });
}

function parseOciLayout(source: ImageFileSource, text: string): readonly ImageToPull[] {
  const manifests = parseIndex(ociIndexSchema, text, 'index.json', source.path).manifests ?? [];
  if (manifests.length === 0) throw noImagesError(source.path);
  return manifests.map(({ annotations }) => {
    const reference = annotations?.[REFERENCE_ANNOTATION];
    const fullName = annotations?.[FULL_NAME_ANNOTATION] ?? (reference?.includes('/') ? reference : undefined);
    return {
      name: fullName ?? `${imageNameFromPath(source.path)}:${reference ?? 'latest'}`,
      source: { ...source, ...(reference !== undefined && { selector: reference }) },
    };
  });
}

function parseIndex<Index>(schema: z.ZodType<Index>, text: string, member: string, path: string): Index {
  const { data } = schema.safeParse(tryParseJson(text));
  if (data !== undefined) return data;
  throw damagedImageError(path, `its ${member} is not a list of images`);
}

/** Returns 'my-router' for `My router.tar.gz`. */
function imageNameFromPath(path: string): string {
  const name = basename(path).replace(/\.(?:tar|tgz|txz)\b.*$/, '');
  const words = name.toLowerCase().match(/[a-z\d]+/g) ?? ['image'];
  return words.join('-');
}

function noImagesError(path: string): ChaosError {
  return new ChaosError('invalid', `${path} contains no images`, {
    hint: 'pass an archive from chaos images export or docker save, or an OCI layout',
  });
}
