import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { globSync } from 'tinyglobby';
import { root } from './examples.ts';

describe('docs/gallery.md', () => {
  it('has one row for each bundled scenario', () => {
    const page = readFileSync(`${root}docs/gallery.md`, 'utf8');
    const listed = [...page.matchAll(/^\| \[`([\w-]+)`\]\(\.\.\/(scenarios\/\1\.yml)\)/gm)].map(([, , file]) => file);
    assert.deepEqual(listed.sort(), globSync('scenarios/*.yml', { cwd: root }).sort());
  });
});
