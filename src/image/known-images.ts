import { packageLock } from './package-lock.ts';
import type { OwnName } from './recipes.ts';
import { canonicalReference } from '../service/reference.ts';
import { mainPackage, upstreamVersion } from './resolve.ts';
import { storedTrees } from './store.ts';
import type { ImageTree } from './tree.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Tells of an image of other people whether it is among these, whichever way its name is written. */
export function pulledImages(trees: readonly ImageTree[]): (image: string) => boolean {
  const pulled = trees.filter(({ release }) => release === '');
  const names = new Set(pulled.map(({ name }) => canonicalReference(name)));
  return (image) => names.has(canonicalReference(image));
}

/** One of other people that is here, whichever way its name is written. */
export function pulledTree(image: string, environment: Environment): ImageTree | undefined {
  const wanted = canonicalReference(image);
  return storedTrees(environment).find(
    ({ name, release }) => release === '' && canonicalReference(name) === wanted,
  );
}

/** The version of the program that an image of ours is there for, as the lock has it. */
export function ownVersion({ name, release }: OwnName): string | undefined {
  const program = mainPackage(name);
  const locked = program === undefined ? undefined : packageLock(release, name).packages[program];
  return locked && upstreamVersion(locked.version);
}
