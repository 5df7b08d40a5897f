import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { globSync } from 'tinyglobby';
import { root } from './examples.ts';

const pages = ['*.md', 'docs/**/*.md', 'labs/README.md', 'scenarios/*.yml'];

describe('YAML examples', () => {
  for (const file of globSync(pages, { cwd: root })) {
    const text = readFileSync(root + file, 'utf8');
    const blocks = file.endsWith('.md')
      ? [...text.matchAll(/^```yaml\n([^]*?)^```/gm)].map(([, block = '']) => block)
      : [text];
    if (blocks.length === 0) continue;

    // Prettier splits flow maps that are too long for one line.
    it(`have no multi-line flow map: ${file}`, () => {
      const lines = blocks.join('').split('\n');
      assert.deepEqual(
        lines.filter((line) => /^ *(- )?\{$|: \{$|^ +\{ /.test(line)),
        [],
      );
    });
  }
});
