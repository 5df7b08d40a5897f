import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { findDeadLinks } from '../../../scripts/site/dead-links.mjs';
import { arrangePages } from '../../../scripts/site/sidebar.mjs';
import { root } from './examples.ts';

describe('the links of the site', () => {
  it('are dead if the file or heading is missing, the base path is left out, or a picture is on another site', () => {
    const site = mkdtempSync(join(tmpdir(), 'site-links-'));
    try {
      mkdirSync(join(site, 'docs'));
      writeFileSync(join(site, 'docs/index.html'), '<h2 id="run">Run</h2>');
      const links = [
        './docs/#run',
        '/base/docs/index.html',
        'https://example.com/',
        './gone.html',
        'docs/#stop',
        '/docs/',
      ];
      const page = links.map((link) => `<a class="x" href="${link}">`).join('');
      writeFileSync(join(site, 'index.html'), `${page}<img src="https://example.com/a.png">`);
      assert.deepEqual(findDeadLinks(site, '/base/', ['index.html']), [
        'index.html: ./gone.html does not exist',
        'index.html: docs/#stop has no such heading',
        'index.html: /docs/ does not exist',
        'index.html: https://example.com/a.png is not on this site',
      ]);
    } finally {
      rmSync(site, { recursive: true });
    }
  });

  it('reach every page of docs/ from the sidebar', () => {
    const pages = [...globSync('docs/**/*.md', { cwd: root }), 'docs/guides/not-listed.md'];
    assert.deepEqual(arrangePages(pages).unlisted, ['docs/guides/not-listed.md']);
  });
});
