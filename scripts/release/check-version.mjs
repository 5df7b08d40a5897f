#!/usr/bin/env node
// Checks that a tag, the version of the package and the changelog agree, and prints the release notes.
// Usage: check-version.mjs TAG, in the root of the repository
import { readFileSync } from 'node:fs';

function fail(message) {
  process.stderr.write(`check-version: ${message}\n`);
  process.exit(1);
}

const [tag = ''] = process.argv.slice(2);
const version = /^v(\d+\.\d+\.\d+)$/.exec(tag)?.[1] ?? fail(`the tag must look like v1.2.3, but it is '${tag}'`);

for (const file of ['package.json', 'package-lock.json']) {
  const found = JSON.parse(readFileSync(file, 'utf8')).version;
  if (found !== version) fail(`${file} has version ${found}; run npm version ${version} --no-git-tag-version`);
}

const sections = readFileSync('CHANGELOG.md', 'utf8').split(/^## /m).slice(1);
const [heading = '', ...lines] = (sections.find((text) => text.trim() !== '[Unreleased]') ?? '').split('\n');
if (/^\[(.+)\] - \d{4}-\d\d-\d\d$/.exec(heading)?.[1] !== version) {
  fail(`the newest section of CHANGELOG.md must be '[${version}] - YYYY-MM-DD', but it is '${heading}'`);
}
const notes = lines.join('\n').trim();
if (notes === '') fail(`the section ${version} of CHANGELOG.md is empty`);
process.stdout.write(`${notes}\n`);
