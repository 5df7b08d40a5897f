#!/usr/bin/env node
// Publishes the npm packages in OUT. It is safe to run again: it skips a package that is published with the same content.
// Usage: publish-npm.mjs OUT REGISTRY
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';

/** A binary must never be available without its source, and chaos never without its prebuilt parts. */
const SUFFIXES = ['-kernel-source', '-kernel-linux-x64', '-images-linux-x64', ''];

function fail(message) {
  process.stderr.write(`publish-npm: ${message}\n`);
  process.exit(1);
}

/** Returns the checksum of a published version, or undefined if the registry does not have that version. */
function fetchIntegrity(spec) {
  const argv = ['view', spec, 'dist', '--json', '--prefer-online', '--registry', registry];
  const { status, stdout, stderr } = spawnSync('npm', argv, { encoding: 'utf8' });
  // Depending on its version, npm prints an object or an array with one object.
  const [answer] = [JSON.parse(stdout || '{}')].flat();
  if (status !== 0 && answer?.error?.code !== 'E404') fail(`cannot look up ${spec}:\n${stderr}`);
  return answer?.integrity;
}

const [out, registry] = process.argv.slice(2);
if (registry === undefined) fail('usage: publish-npm.mjs OUT REGISTRY');
const { name, version } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));

// Check every package before the first one is published.
const unpublished = SUFFIXES.flatMap((suffix) => {
  const spec = `${name}${suffix}@${version}`;
  const tarball = resolve(out, `${name}${suffix}-${version}.tgz`);
  const integrity = `sha512-${createHash('sha512').update(readFileSync(tarball)).digest('base64')}`;
  const published = fetchIntegrity(spec);
  if (published === undefined) return [tarball];
  if (published !== integrity) fail(`${spec} is already published with different content; release a new version`);
  process.stdout.write(`${spec} is already published\n`);
  return [];
});
for (const tarball of unpublished) {
  execFileSync('npm', ['publish', tarball, '--loglevel=warn', '--registry', registry], { stdio: 'inherit' });
}
