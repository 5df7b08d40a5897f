#!/usr/bin/env node
// Downloads the exact Debian 12 sources of the packages in dpkg status files, and writes them to a tar archive.
// It fails if a source is missing. Set CHAOS_DEBIAN_SNAPSHOT=1 to find versions that have left Debian's mirrors.
// Usage: npm run build && download-sources.mjs ARCHIVE < STATUS
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { execa, ExecaError } from 'execa';
import { createApt, formatReleaseSources, runApt, writeSources } from '../../dist/lab/image/debian/apt.js';
import { readLockTimes } from '../../dist/lab/image/locks/lock-times.js';

const RELEASE = 'bookworm';

/** Returns NAME=VERSION for each source package, including those that are compiled into another package. */
function listSources(status) {
  const sources = status.split('\n\n').flatMap((paragraph) => {
    const field = (name) => new RegExp(`^${name}: (.*)$`, 'm').exec(paragraph)?.[1] ?? '';
    if (!field('Status').endsWith(' installed')) return [];
    const [, name, version = field('Version')] = /^(\S+)(?: \((.*)\))?/.exec(field('Source') || field('Package'));
    const embedded = `${field('Built-Using')}, ${field('Static-Built-Using')}`.matchAll(/([^\s,]+) \(= ([^)]+)\)/g);
    return [`${name}=${version}`, ...[...embedded].map((match) => `${match[1]}=${match[2]}`)];
  });
  return [...new Set(sources)].sort();
}

const archive = resolve(process.argv[2]);
const sources = listSources(await text(process.stdin));
if (sources.length === 0) throw new Error('download-sources: the input lists no installed package');

const work = mkdtempSync(join(tmpdir(), 'debian-sources-'));
try {
  const apt = await createApt(join(work, 'apt'), process.env);
  const times = [undefined, ...(apt.mirror.snapshot === undefined ? [] : readLockTimes(RELEASE, []))];
  const lines = times.flatMap((time) => formatReleaseSources(apt.mirror, RELEASE, time));
  writeSources(
    apt,
    lines.map((line) => line.replace(/^deb /, 'deb-src ')),
  );
  await runApt(apt, ['update', '--error-on=any']);
  const directory = join(work, 'sources');
  mkdirSync(directory);
  const options = { cwd: directory, env: { APT_CONFIG: apt.config } };
  await execa('apt-get', ['source', '--quiet=2', '--download-only', '--only-source', ...sources], options);
  writeFileSync(join(directory, 'SOURCES'), `${sources.join('\n')}\n`);
  await execa('tar', ['--force-local', '--sort=name', '-cf', archive, '-C', work, 'sources']);
  process.stdout.write(`${archive}: ${sources.length} source packages\n`);
} catch (error) {
  if (!(error instanceof ExecaError)) throw error;
  process.stderr.write(
    `${error.stderr}\ndownload-sources: the sources are incomplete, so ${archive} was not written\n`,
  );
  process.exitCode = 1;
} finally {
  rmSync(work, { recursive: true, force: true });
}
