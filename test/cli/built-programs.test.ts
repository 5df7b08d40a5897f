import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join } from 'node:path';
import { distDirectory, packageRoot } from '../../src/experiment/kernel/package-paths.ts';

const read = (file) => readFileSync(join(distDirectory(), file), 'utf8');
const listPackedFiles = () => [...read('.npmignore').matchAll(/^!\/(.+)$/gm)].map(([, file]) => file);

/** pg and fdir work without the first two packages. An error message of mysql2 quotes the other two. */
const UNUSED_PACKAGES = ['pg-native', 'picomatch', 'mysql2/promise', 'bluebird'];

describe('the built programs', () => {
  it('import only files and dependencies of the npm package', () => {
    const files = listPackedFiles();
    const { dependencies } = JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8'));
    const available = new Set([...files, ...Object.keys(dependencies), ...UNUSED_PACKAGES]);
    const imported = new Set();
    for (const file of files.filter((name) => name.endsWith('.js') && !name.endsWith('page.js'))) {
      const imports = /(?:\bimport[\w\s{},*$]*from\s*|\b(?:import|IMPORT|(?:__)?require\d*)\(\s*)["']([\w@.:/-]+)["']/g;
      // The bundler wraps long lines, even inside a string.
      const text = read(file).replaceAll('\\\n', '');
      for (const [, name] of text.matchAll(imports)) {
        // The table of commands is bundled for --help, but its loaders run only in commands.js.
        if (file === 'cli/main.js' && name.startsWith('.') && name !== './dispatch.js') continue;
        if (!isBuiltin(name)) imported.add(name.startsWith('.') ? join(dirname(file), name) : name);
      }
    }
    for (const name of ['koffi', 'cli/dispatch.js', 'experiment/engine/store-etcd.js'])
      assert.ok(imported.has(name), name);
    assert.deepEqual(
      [...imported].filter((name) => !available.has(name)),
      [],
    );
  });

  it('come with the licenses of the bundled packages', () => {
    assert.ok(listPackedFiles().includes('THIRD-PARTY-LICENSES'));
    for (const name of ['mysql2', 'pg-types', 'preact']) {
      assert.match(
        read('THIRD-PARTY-LICENSES'),
        new RegExp(`^${name} [\\d.]+ \\(MIT\\)\\n\\n(?:.*\\n){0,5}Copyright`, 'm'),
      );
    }
  });

  it('export the whole library, also to CommonJS', async () => {
    const program = `console.log(Object.keys(require('chaos-orchestrator')).join())`;
    const { stdout, stderr } = spawnSync(process.execPath, ['-e', program], { cwd: packageRoot, encoding: 'utf8' });
    assert.equal(
      stdout.trim(),
      Object.keys(await import('../../src/index.ts'))
        .sort()
        .join(),
      stderr,
    );
  });

  it('load the commands from the code cache', () => {
    // The cache is valid only with the default flags of V8, which this process does not have.
    const program = `import { compileBundle } from './base/linux/process/load-bundle.js';
      console.log(compileBundle('commands.js').cachedDataRejected);`;
    const argv = ['--input-type=module', '-e', program];
    const { stdout, stderr } = spawnSync(process.execPath, argv, { cwd: distDirectory(), encoding: 'utf8' });
    assert.equal(stdout, 'false\n', stderr);
  });
});
