#!/usr/bin/env node
// Writes src/lab/image/locks/<release>-<architecture>.lock.json with the current Debian version of every package in
// the built-in images. Run it to update the packages, or after a change to src/lab/image/recipes.ts.
// An image with a separate lock has its extra packages in <release>-<architecture>.<image>.lock.json. Pass its name to
// write only that file. Pass 'keys' to write only debian-archive.gpg, which has the signing keys of these releases.
// Usage: npm run build && node scripts/lock-images.mjs [keys | [bookworm] [trixie] [etcd ...]]
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { runApt } from '../dist/lab/image/debian/apt.js';
import { formatSnapshotTime } from '../dist/lab/image/locks/lock-times.js';
import { lockFileName, formatAptPreferences } from '../dist/lab/image/locks/package-lock.js';
import { loadPackageLists } from '../dist/lab/image/debian/load-package-lists.js';
import { BASE_IMAGE, RECIPES } from '../dist/lab/image/recipes.js';
import { RELEASES } from '../dist/model/service/release.js';

const src = join(dirname(fileURLToPath(import.meta.url)), '..', 'src');
const images = join(src, 'lab', 'image', 'locks');

const { stdout: architecture } = await execa('dpkg', ['--print-architecture']);
const hasSeparateLock = (name) => RECIPES[name].hasOwnLockFile === true;

async function startApt(directory, release, { packages }) {
  const apt = await loadPackageLists(directory, release, { locks: [], times: [] }, console.error);
  const versions = Object.entries(packages).map(([name, { version }]) => [name, version]);
  writeFileSync(apt.preferencesFile, formatAptPreferences(Object.fromEntries(versions)));
  return apt;
}

async function lockShared(release, directory) {
  const shared = Object.keys(RECIPES).filter((name) => !hasSeparateLock(name));
  const emptyLock = { release, architecture, packages: {} };
  return writeLock(lockFileName(release), await resolvePackages(release, directory, emptyLock, shared));
}

/** Writes the lock of one image. The shared versions do not change. */
async function lockSeparately(release, directory, name) {
  const shared = JSON.parse(readFileSync(join(images, lockFileName(release)), 'utf8'));
  const { packages, ...rest } = await resolvePackages(release, directory, shared, [BASE_IMAGE, name]);
  const extraPackages = Object.entries(packages).filter(
    ([packageName]) => !Object.hasOwn(shared.packages, packageName),
  );
  return writeLock(lockFileName(release, name), {
    ...rest,
    packages: Object.fromEntries(extraPackages),
  });
}

/** Resolves the packages that these images need, keeping the versions that are already locked. */
async function resolvePackages(release, directory, locked, names) {
  const apt = await startApt(directory, release, locked);
  const requested = names.flatMap((name) => RECIPES[name].packages);
  const text = await runApt(apt, ['install', '--simulate', '?essential', ...new Set(requested)]);
  const chosen = [...text.matchAll(/^Inst (\S+) \((\S+) /gm)].map(([, name, version]) => `${name}=${version}`);
  const { stdout } = await execa('apt-cache', ['show', ...chosen], {
    env: { APT_CONFIG: apt.config },
  });
  const packages = {};
  for (const paragraph of stdout.split('\n\n').filter((text) => text.trim() !== '')) {
    const field = (name) => new RegExp(`^${name}: (.*)$`, 'm').exec(paragraph)[1];
    packages[field('Package')] = { version: field('Version'), sha256: field('SHA256') };
  }
  const sorted = Object.fromEntries(Object.entries(packages).sort(([a], [b]) => (a < b ? -1 : 1)));
  return { release, architecture, packages: sorted };
}

function writeLock(file, lock) {
  const path = join(images, file);
  writeFileSync(path, `${JSON.stringify(lock, null, 2)}\n`);
  const timesFile = join(images, 'lock-times.json');
  const times = {
    ...JSON.parse(readFileSync(timesFile, 'utf8')),
    [file]: formatSnapshotTime(Date.now()),
  };
  writeFileSync(timesFile, `${JSON.stringify(times, null, 2)}\n`);
  console.log(`${path}: ${Object.keys(lock.packages).length} packages`);
}

/** Takes the keys from Debian's keyring package, which is verified with the current keys. */
async function writeKeys(directory) {
  const newest = RELEASES.at(-1);
  const apt = await startApt(directory, newest, { release: newest, architecture, packages: {} });
  const options = { cwd: directory, env: { APT_CONFIG: apt.config } };
  await execa('apt-get', ['download', 'debian-archive-keyring'], options);
  const deb = readdirSync(directory).find((name) => name.endsWith('.deb'));
  await execa('dpkg-deb', ['--extract', deb, 'package'], options);
  const keyrings = join(directory, 'package', 'usr', 'share', 'keyrings');
  const files = RELEASES.flatMap((release) =>
    ['automatic', 'security-automatic', 'stable'].map((key) => `${release}-${key}`),
  ).map((name) => readFileSync(join(keyrings, `debian-archive-${name}.gpg`)));
  const path = join(src, 'base', 'linux', 'debian', 'debian-archive.gpg');
  writeFileSync(path, Buffer.concat(files));
  console.log(`${path}: ${files.length} keys from ${deb}`);
}

async function inTempDirectory(action) {
  const directory = mkdtempSync(join(tmpdir(), 'chaos-lock-'));
  try {
    await action(directory);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

const requested = process.argv.slice(2);
if (requested.length === 0 || requested[0] === 'keys') await inTempDirectory(writeKeys);
if (requested[0] === 'keys') process.exit();
const invalid = requested.find((name) => !RELEASES.includes(name) && !RECIPES[name]?.hasOwnLockFile);
if (invalid !== undefined)
  throw new Error(`'${invalid}' is neither a Debian release nor an image with its own lock file`);
const releases = requested.filter((name) => RELEASES.includes(name));
const separateImages = requested.filter((name) => !RELEASES.includes(name));
for (const release of releases.length === 0 ? RELEASES : releases) {
  if (separateImages.length === 0) await inTempDirectory((directory) => lockShared(release, directory));
  for (const name of separateImages.length === 0 ? Object.keys(RECIPES).filter(hasSeparateLock) : separateImages) {
    await inTempDirectory((directory) => lockSeparately(release, directory, name));
  }
}
