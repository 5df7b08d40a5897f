import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { useTempDirectory } from '../../scratch.ts';

const program = fileURLToPath(new URL('../../../scripts/release/pack.mjs', import.meta.url));

/** Expressions that convert the local npm's output to the format before npm 12, and to the format of npm 12. */
const FORMS = {
  'an array': 'Object.values(output)',
  'an object keyed by name': 'Object.fromEntries(Object.values(output).map((entry) => [entry.name, entry]))',
};

describe('scripts/release/pack.mjs @slow', () => {
  const directory = useTempDirectory();

  for (const [form, conversion] of Object.entries(FORMS)) {
    it(`finds the tarball when npm pack --json prints ${form}`, () => {
      const tempPath = (...names) => join(directory.path(), form, ...names);
      mkdirSync(tempPath('bin'), { recursive: true });
      writeFileSync(tempPath('chaos-images.json'), '[]\n');
      execFileSync('tar', ['-cf', tempPath('images.tar'), '-C', tempPath(), 'chaos-images.json']);
      const npm = execFileSync('sh', ['-c', 'command -v npm'], { encoding: 'utf8' }).trim();
      const wrapper = `#!${process.execPath}
const { execFileSync } = require('node:child_process');
const text = execFileSync(${JSON.stringify(npm)}, process.argv.slice(2), { encoding: 'utf8' });
const output = JSON.parse(text);
console.log(JSON.stringify(${conversion}));
`;
      writeFileSync(tempPath('bin', 'npm'), wrapper, { mode: 0o755 });
      const env = { ...process.env, PATH: `${tempPath('bin')}${delimiter}${process.env.PATH}` };
      const argv = [program, 'images', tempPath('images.tar'), tempPath('out')];
      const { status, stdout, stderr } = spawnSync(process.execPath, argv, {
        env,
        encoding: 'utf8',
      });
      assert.equal(status, 0, stderr);
      const tarball = stdout.trim();
      assert.match(tarball, /chaos-orchestrator-images-.*\.tgz$/);
      assert(existsSync(tarball));
    });
  }
});
