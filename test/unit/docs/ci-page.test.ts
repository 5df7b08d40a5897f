import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { parseArgv } from '../../../src/cli/parse-argv.ts';
import { commands } from '../../../src/cli/commands.ts';
import { root } from './examples.ts';

const GUIDES = ['ci', 'ci-variants', 'gate', 'reports', 'debugging', 'review', 'hunt', 'many-machines', 'queue'];
const readGuide = (name) => readFileSync(`${root}docs/guides/${name}.md`, 'utf8');

/** Loads the command that the first words name. Returns it with the remaining arguments. */
async function loadCommand(words) {
  const [name, ...rest] = words;
  const entry = commands.find((item) => item.name === name);
  assert.ok(entry !== undefined, `chaos ${name}`);
  if ('load' in entry) return [await entry.load(), rest];
  const leaf = entry.commands.find((item) => item.name === rest[0]);
  assert.ok(leaf !== undefined, `chaos ${name} ${rest[0]}`);
  return [await leaf.load(), rest.slice(1)];
}

/** Returns the arguments of each chaos command in the shell, YAML and systemd blocks. A shell expansion becomes 1. */
function findCommands(page) {
  const code = [...page.matchAll(/^```(?:sh|yaml|ini)\n([^]*?)^```/gmu)].map(([, block]) => block).join('');
  return [
    ...code
      .replaceAll(/"\$[^"]*"/gu, '1')
      .matchAll(/(?:^|^ *- |run: |exec |ExecStart=\S+\/|\|\| )chaos ([^#|&\n]+)/gmu),
  ].map(([, line]) => line.trim().split(/ +/u));
}

describe('the guides to CI and investigation', () => {
  for (const name of GUIDES) {
    it(`use only existing commands and options: ${name}.md`, async () => {
      const lines = findCommands(readGuide(name));
      assert.notEqual(lines.length, 0);
      for (const words of lines) parseArgv(...(await loadCommand(words)));
    });
  }

  it('install the current version', () => {
    const { version } = JSON.parse(readFileSync(`${root}package.json`, 'utf8'));
    const pins = [...GUIDES.map(readGuide), readFileSync(`${root}docs/contributing/releasing.md`, 'utf8')]
      .join('')
      .matchAll(/(?:chaos-orchestrator@|REPOSITORY@v| version: )(\S+)/gu);
    assert.deepEqual([...new Set([...pins].map(([, pinned]) => pinned))], [version]);
  });
});
