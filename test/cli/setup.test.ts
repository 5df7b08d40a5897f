import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { useTempDirectory } from '../scratch.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

describe('./setup', () => {
  const directory = useTempDirectory();
  const tempPath = (...names: string[]) => join(directory.path(), ...names);

  /** Writes a shell script and returns its directory. */
  function writeProgram(path: string, body: string): string {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, `#!/bin/sh\n${body}\n`, { mode: 0o755 });
    return dirname(path);
  }

  /** Always passes --check, so that a bug cannot change the machine. */
  function setup(path: readonly string[], ...args: string[]) {
    const env = { PATH: [...path, '/usr/bin', '/bin'].join(':') };
    return spawnSync(join(root, 'setup'), ['--check', ...args], { env, encoding: 'utf8' });
  }

  for (const version of ['v18.20.4', 'v20.18.3', 'v21.7.3', 'v22.11.0', 'garbage']) {
    it(`rejects Node ${version}`, () => {
      const { status, stderr } = setup([writeProgram(tempPath('old/node'), `echo ${version}`)]);
      assert.equal(status, 69);
      assert.match(stderr, /but chaos needs Node 20\.19, 22\.12 or later/);
    });
  }

  for (const version of ['v20.19.0', 'v22.12.0', 'v24.0.0']) {
    it(`accepts Node ${version}`, () => {
      const { status, stderr } = setup([writeProgram(tempPath('new/node'), `echo ${version}`)]);
      assert.equal(status, 0, stderr);
    });
  }

  it('does not offer a Node in /usr/local when the old one would hide it', () => {
    const oldNodeDirectory = writeProgram(tempPath('old/node'), 'echo v18.20.4');
    const { status, stderr } = setup([oldNodeDirectory, '/usr/local/bin'], '--install-node');
    assert.equal(status, 69);
    assert.match(stderr, /fix: upgrade that Node, or remove its directory from PATH/);
  });

  it('points a user of nvm to nvm', () => {
    const { stderr } = setup([writeProgram(tempPath('.nvm/bin/node'), 'echo v18.20.4')]);
    assert.match(stderr, /fix: nvm install 22 && \.\/setup/);
  });

  it('names the required Go version only with --tests', () => {
    writeProgram(tempPath('bin/go'), 'echo go1.19.8');
    const path = [writeProgram(tempPath('bin/node'), 'echo v22.12.0')];
    assert.match(setup(path, '--tests').stdout, /need Go 1\.26 or later/);
    assert.doesNotMatch(setup(path).stdout, /Go|docker|ssh|chromium/);
  });

  it('rejects an unknown option', () => {
    assert.equal(setup([], '--test').status, 64);
  });

  it('does not install a Node with a wrong checksum', () => {
    const bin = writeProgram(tempPath('bin/npm'), 'echo tampered >"$(echo "$2" | tr @ -).tgz"');
    const { status, stderr } = spawnSync(join(root, 'scripts/install-node.sh'), [tempPath('prefix')], {
      env: { PATH: `${bin}:/usr/bin:/bin` },
      encoding: 'utf8',
    });
    assert.equal(status, 69);
    assert.match(stderr, /wrong checksum/);
    assert(!existsSync(tempPath('prefix')));
  });
});
