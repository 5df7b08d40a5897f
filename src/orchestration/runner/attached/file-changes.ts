import { existsSync, lstatSync, readdirSync, type Stats } from 'node:fs';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { attempt } from '../../../base/errors/catch-error.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';

/** A difference between a container and its image (GET /containers/{id}/changes). */
export interface DockerFileChange {
  readonly Path: string;
  readonly Kind: number;
}

/** Docker's kinds of change. The third is deleted (2). */
export const CHANGE_KIND = { MODIFIED: 0, ADDED: 1 } as const;

/**
 * Lists the files of a container that differ from its image. Docker compares every file of the image, which takes
 * seconds. With overlay2, it is enough to read the container's own layer.
 * @param isIgnored selects the directories whose content is not needed
 */
export async function listFileChanges(
  container: Docker.Container,
  { GraphDriver }: Docker.ContainerInspectInfo,
  isIgnored: (path: string) => boolean,
): Promise<readonly DockerFileChange[]> {
  const data = (GraphDriver as { readonly Data?: Readonly<Record<string, string>> | null } | undefined)?.Data;
  const { UpperDir: upper = '', LowerDir: lower = '' } = data ?? {};
  if (existsSync(upper)) return compareLayers(upper, lower.split(':'), isIgnored);
  // If no file differs from the image, Docker responds with 'null', and dockerode returns that as raw bytes.
  const response: unknown = await container.changes();
  return Array.isArray(response) ? (response as readonly DockerFileChange[]) : [];
}

export function compareLayers(
  upper: string,
  lowers: readonly string[],
  isIgnored: (path: string) => boolean,
  directory = '/',
): readonly DockerFileChange[] {
  return readOrDefault([], () => readdirSync(join(upper, directory))).flatMap((name) => {
    const path = join(directory, name);
    const [stats, ...originals] = [upper, ...lowers].map((layer) =>
      attempt(() => lstatSync(join(layer, path), { throwIfNoEntry: false })),
    );
    if (stats === undefined) return [];
    const original = originals.find((each) => each !== undefined);
    const children = stats.isDirectory() && !isIgnored(path) ? compareLayers(upper, lowers, isIgnored, path) : [];
    if (original !== undefined && isSameFile(stats, original)) return children;
    return [{ Path: path, Kind: original === undefined ? CHANGE_KIND.ADDED : CHANGE_KIND.MODIFIED }, ...children];
  });
}

/** As in Docker, the size and time of a directory do not count. */
function isSameFile(a: Stats, b: Stats): boolean {
  const keys = ['mode', 'uid', 'gid', 'rdev', ...(a.isDirectory() ? [] : (['size', 'mtimeMs'] as const))] as const;
  return keys.every((key) => a[key] === b[key]);
}
