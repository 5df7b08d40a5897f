import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unique } from '../../../base/collections/lists.ts';
import type { AptSetup } from './apt.ts';
import type { PackageLock } from '../locks/package-lock.ts';

type AptLists = Pick<AptSetup, 'lists'>;

/** Versions by package name. */
export type PackageVersions = Readonly<Record<string, string>>;

/** Yields apt's package lists as deb822(5) paragraphs, each starting with the package name. */
function* readPackageLists({ lists }: AptLists): Generator<readonly [file: string, paragraphs: string[]]> {
  for (const name of readdirSync(lists).filter((entry) => entry.endsWith('_Packages'))) {
    const file = join(lists, name);
    const paragraphs = readFileSync(file, 'utf8').split('\n\n');
    yield [file, paragraphs.filter((paragraph) => paragraph.trim() !== '')];
  }
}

function readParagraphs(apt: AptLists): readonly string[] {
  return [...readPackageLists(apt)].flatMap(([, paragraphs]) => paragraphs);
}

function parseName(paragraph: string): string {
  return paragraph.slice('Package: '.length, paragraph.indexOf('\n'));
}

function parseVersion(paragraph: string): string {
  return /\nVersion: (\S+)/.exec(paragraph)?.[1] ?? '';
}

/** Returns 'name version'. */
function parseId(paragraph: string): string {
  return `${parseName(paragraph)} ${parseVersion(paragraph)}`;
}

/** Returns the names of all packages in the archive. */
export function listPackageNames(apt: AptLists): ReadonlySet<string> {
  return new Set(readParagraphs(apt).map(parseName));
}

/** Returns each package of these locks as 'name version'. */
export function listLockedPackageIds(locks: readonly Pick<PackageLock, 'packages'>[]): readonly string[] {
  const ids = locks.flatMap(({ packages }) =>
    Object.entries(packages).map(([name, { version }]) => `${name} ${version}`),
  );
  return unique(ids);
}

/** Returns the IDs ('name version') that are in none of the lists. */
export function findUnavailablePackages(apt: AptLists, ids: readonly string[]): readonly string[] {
  const listed = new Set(readParagraphs(apt).map(parseId));
  return ids.filter((id) => !listed.has(id));
}

/**
 * Returns `versions` plus the packages that were built from the same Debian source package at the same version. Such
 * packages often depend on each other's exact version, as python3.11-venv does on python3.11.
 */
export function addSameSourcePackages(apt: AptLists, versions: PackageVersions): PackageVersions {
  if (Object.keys(versions).length === 0) return versions;
  const sourceId = (paragraph: string): string =>
    `${/\nSource: (\S+)/.exec(paragraph)?.[1] ?? parseName(paragraph)} ${parseVersion(paragraph)}`;
  const all = readParagraphs(apt);
  const sourceIds = new Set(all.filter((entry) => versions[parseName(entry)] === parseVersion(entry)).map(sourceId));
  const related = all.filter((entry) => sourceIds.has(sourceId(entry)));
  return {
    ...Object.fromEntries(related.map((entry) => [parseName(entry), parseVersion(entry)])),
    ...versions,
  };
}

/**
 * Removes everything but the locked packages from the lists, which makes each call of apt a second faster. If a locked
 * version is missing, the lists stay complete because another version must replace it.
 */
export function pruneListsToLocked(apt: AptLists, locks: readonly PackageLock[]): void {
  const locked = new Set(listLockedPackageIds(locks));
  const kept = [...readPackageLists(apt)].map(
    ([file, paragraphs]) => [file, paragraphs.filter((entry) => locked.has(parseId(entry)))] as const,
  );
  const found = new Set(kept.flatMap(([, paragraphs]) => paragraphs.map(parseId)));
  if (locked.size === 0 || found.size < locked.size) return;
  for (const [file, paragraphs] of kept) {
    writeFileSync(file, paragraphs.map((paragraph) => `${paragraph}\n\n`).join(''));
  }
}
