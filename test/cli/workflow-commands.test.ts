import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { useTempDirectory } from '../scratch.ts';
import { chaos } from './chaos.ts';

describe('user text in a GitHub Actions log @slow', () => {
  const directory = useTempDirectory();
  const env = { GITHUB_ACTIONS: 'true' };
  const userText = 'one\n  ::error::two ##[warning]three';
  const commands = [/^\s*::error::/mu, /##\[warning\]/u];

  it('escapes workflow commands only on GitHub Actions', () => {
    const onGithub = chaos(['check', userText], directory.path(), { env }).stderr;
    const elsewhere = chaos(['check', userText], directory.path()).stderr;
    assert.match(onGithub, /error::two .*warning\]three/u);
    for (const command of commands) {
      assert.match(elsewhere, command);
      assert.doesNotMatch(onGithub, command);
    }
  });

  it('keeps the meaning of JSON output', () => {
    const text = readFileSync('scenarios/two-nodes.yml', 'utf8')
      .replace('../labs', resolve('labs'))
      .replace(/^about: .*/mu, `about: ${JSON.stringify(userText)}`);
    writeFileSync(join(directory.path(), 's.yml'), text);
    const { stdout } = chaos(['plan', 's.yml', '--json'], directory.path(), { env });
    for (const command of commands) assert.doesNotMatch(stdout, command);
    assert.equal(JSON.parse(stdout).about, userText);
  });
});
