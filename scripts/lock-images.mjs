#!/usr/bin/env node
// Writes src/image/<release>-<architecture>.lock.json: every package of every image of ours, as Debian's archive has it
// now. Run it when packages are to be newer, or after a change of src/image/recipes.ts. What an image with a lock of its own
// needs beside those is in <release>-<architecture>.<image>.lock.json; its name writes that one alone. 'keys' writes
// src/host/debian-archive.gpg alone: the keys by which these releases are signed.
//
//   npm run build && node scripts/lock-images.mjs [keys | [bookworm] [trixie] [etcd ...]]
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { runApt } from '../dist/image/apt.js';
import { snapshotTime } from '../dist/image/lock-times.js';
import { lockFile, preferencesOf } from '../dist/image/package-lock.js';
import { readArchive } from '../dist/image/read-archive.js';
import { BASE, RECIPES } from '../dist/image/recipes.js';
import { RELEASES } from '../dist/service/release.js';

const src = join(dirname(fileURLToPath(import.meta.url)), '..', 'src');
const images = join(src, 'image');

const { stdout: architecture } = await execa('dpkg', ['--print-architecture']);
const isAlone = (name) => RECIPES[name].lockedAlone === true;

async function startApt(directory, release, { packages }) {
  const apt = await readArchive(directory, release, { locks: [], times: [] }, console.error);
  const versions = Object.entries(packages).map(([name, { version }]) => [name, version]);
  writeFileSync(apt.preferences, preferencesOf(Object.fromEntries(versions)));
  return apt;
}

async function lockShared(release, directory) {
  const shared = Object.keys(RECIPES).filter((name) => !isAlone(name));
  const nothing = { release, architecture, packages: {} };
  return write(lockFile(release), await choose(release, directory, nothing, shared));
}

/** The versions that all images share stay as they are. */
async function lockAlone(release, directory, name) {
  const shared = JSON.parse(readFileSync(join(images, lockFile(release)), 'utf8'));
  const { packages, ...rest } = await choose(release, directory, shared, [BASE, name]);
  const own = Object.entries(packages).filter(([each]) => !Object.hasOwn(shared.packages, each));
  return write(lockFile(release, name), { ...rest, packages: Object.fromEntries(own) });
}

/** What these images need, with the versions that are locked already. */
async function choose(release, directory, locked, names) {
  const apt = await startApt(directory, release, locked);
  const asked = names.flatMap((name) => RECIPES[name].packages);
  const text = await runApt(apt, ['install', '--simulate', '?essential', ...new Set(asked)]);
  const chosen = [...text.matchAll(/^Inst (\S+) \((\S+) /gm)].map(
    ([, name, version]) => `${name}=${version}`,
  );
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

function write(file, lock) {
  const path = join(images, file);
  writeFileSync(path, `${JSON.stringify(lock, null, 2)}\n`);
  const timesFile = join(images, 'lock-times.json');
  const times = {
    ...JSON.parse(readFileSync(timesFile, 'utf8')),
    [file]: snapshotTime(Date.now()),
  };
  writeFileSync(timesFile, `${JSON.stringify(times, null, 2)}\n`);
  console.log(`${path}: ${Object.keys(lock.packages).length} packages`);
}

/** Out of Debian's own package, which the keys that are here now have signed. */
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
  const path = join(src, 'host', 'debian-archive.gpg');
  writeFileSync(path, Buffer.concat(files));
  console.log(`${path}: ${files.length} keys from ${deb}`);
}

async function inScratch(act) {
  const directory = mkdtempSync(join(tmpdir(), 'chaos-lock-'));
  try {
    await act(directory);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

const asked = process.argv.slice(2);
if (asked.length === 0 || asked[0] === 'keys') await inScratch(writeKeys);
if (asked[0] === 'keys') process.exit();
const wrong = asked.find((name) => !RELEASES.includes(name) && !RECIPES[name]?.lockedAlone);
if (wrong !== undefined)
  throw new Error(`'${wrong}' is neither a Debian release nor an image with its own lock file`);
const releases = asked.filter((name) => RELEASES.includes(name));
const alone = asked.filter((name) => !RELEASES.includes(name));
for (const release of releases.length === 0 ? RELEASES : releases) {
  if (alone.length === 0) await inScratch((directory) => lockShared(release, directory));
  for (const name of alone.length === 0 ? Object.keys(RECIPES).filter(isAlone) : alone) {
    await inScratch((directory) => lockAlone(release, directory, name));
  }
}
