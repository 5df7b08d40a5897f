import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { packageRoot } from '../../../src/experiment/kernel/package-paths.ts';

/** After `./setup` has succeeded in a clone, npx finds the clone's own program. */
const AFTER_SETUP = './setup && npx chaos run flaky-wan.yml';
const PAGES_WITH_SETUP = ['README.md', 'docs/guides/install.md'];

describe('commands with npx', () => {
  it('cannot download the unrelated packages that have the names of our programs', () => {
    const patterns = ['*.{md,yml}', 'setup', '{.ci,.github,docs,labs,scenarios,scripts,src}/**'];
    const files = globSync(patterns, { cwd: packageRoot, dot: true, ignore: ['**/node_modules/**', '**/*.png'] });
    assert.ok(files.includes('docs/guides/install.md') && files.includes('src/index.ts'));
    const unsafe = files.flatMap((file) => {
      const text = readFileSync(join(packageRoot, file), 'utf8');
      const checked = PAGES_WITH_SETUP.includes(file) ? text.replaceAll(AFTER_SETUP, '') : text;
      const commands = checked.match(/\bnpx\s+(?:-[\w-]+\s+)*chaos(?:lab)?(?![\w-]).*/g) ?? [];
      return commands
        .filter((command) => !/^npx\s+--no-install\s/.test(command))
        .map((command) => `${file}: ${command}`);
    });
    assert.deepEqual(unsafe, []);
  });
});
