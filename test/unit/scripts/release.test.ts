import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { packageRoot } from '../../../src/kernel/package-paths.ts';
import { useTempDirectory } from '../../scratch.ts';

describe('scripts/release', () => {
  const directory = useTempDirectory();
  const path = (name) => join(directory.path(), name);

  function runScript(name, ...argv) {
    const env = { ...process.env, PATH: `${directory.path()}${delimiter}${process.env.PATH}` };
    return spawnSync(join(packageRoot, 'scripts/release', name), argv, {
      cwd: directory.path(),
      env,
      encoding: 'utf8',
    });
  }

  /** Puts a shell script on the PATH. The returned function lists its calls. */
  function mockProgram(name, script) {
    writeFileSync(path(name), `#!/bin/sh\necho "$*" >>calls\n${script}\n`, { mode: 0o755 });
    return () => (existsSync(path('calls')) ? readFileSync(path('calls'), 'utf8').trim().split('\n') : []);
  }

  const RELEASED = '## [1.2.3] - 2026-01-02\n\n- New.\n\n## [1.2.2] - 2026-01-01\n\n- Old.\n';

  function writeProject(changelog = RELEASED, lockVersion = '1.2.3') {
    writeFileSync(path('package.json'), '{ "version": "1.2.3" }');
    writeFileSync(path('package-lock.json'), JSON.stringify({ version: lockVersion }));
    writeFileSync(path('CHANGELOG.md'), `# Changelog\n\n${changelog}`);
  }

  describe('check-version.mjs', () => {
    it('prints the notes of the tagged version', () => {
      writeProject(`## [Unreleased]\n\n${RELEASED}`);
      const { status, stdout } = runScript('check-version.mjs', 'v1.2.3');
      assert.deepEqual([status, stdout], [0, '- New.\n']);
    });

    for (const [problem, tag, project, message] of [
      ['another tag', 'v1.2.2', [], /package\.json has version 1\.2\.3/],
      ['a stale lock file', 'v1.2.3', [RELEASED, '1.2.2'], /package-lock\.json has version 1\.2\.2/],
      ['unreleased changes', 'v1.2.3', [`## [Unreleased]\n\n- More.\n\n${RELEASED}`], /it is '\[Unreleased\]'/],
    ]) {
      it(`rejects ${problem}`, () => {
        writeProject(...project);
        const { status, stderr } = runScript('check-version.mjs', tag);
        assert.equal(status, 1);
        assert.match(stderr, message);
      });
    }
  });

  describe('publish-npm.mjs', () => {
    const { version } = JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8'));
    const SUFFIXES = ['-kernel-source', '-kernel-linux-x64', '-images-linux-x64', ''];
    const tarball = (suffix) => path(`chaos-orchestrator${suffix}-${version}.tgz`);
    const published = (content) =>
      `echo '{"integrity":"sha512-${createHash('sha512').update(content).digest('base64')}"}'`;
    const failure = (code) => `echo '{"error":{"code":"${code}"}}'; exit 1`;

    /** The registry has none of the packages, except for the given answer about one of them. */
    function publish(suffix, answer) {
      for (const each of SUFFIXES) writeFileSync(tarball(each), 'built');
      const cases = `"view chaos-orchestrator${suffix}@"*) ${answer};; view*) ${failure('E404')};;`;
      const listCalls = mockProgram('npm', `case "$*" in ${cases} esac`);
      const { status } = runScript('publish-npm.mjs', '.', 'http://registry.invalid');
      return { status, files: listCalls().flatMap((call) => /^publish (\S+)/.exec(call)?.[1] ?? []) };
    }

    it('publishes the source first and chaos last', () => {
      assert.deepEqual(publish('', failure('E404')), { status: 0, files: SUFFIXES.map(tarball) });
    });

    it('continues after the packages that are already published', () => {
      assert.deepEqual(publish('-kernel-source', published('built')), {
        status: 0,
        files: SUFFIXES.slice(1).map(tarball),
      });
    });

    it('publishes nothing if one package exists with different content', () => {
      assert.deepEqual(publish('-images-linux-x64', published('other')), { status: 1, files: [] });
    });

    it('publishes nothing if the registry fails', () => {
      assert.deepEqual(publish('', failure('E503')), { status: 1, files: [] });
    });
  });

  describe('publish-sources.sh', () => {
    function publish(cases) {
      writeProject();
      for (const name of ['chaos.tgz', 'debian-sources.tar', 'container-sources.tar']) writeFileSync(path(name), name);
      const listCalls = mockProgram('gh', `case "$2" in ${cases} esac`);
      const { status } = runScript('publish-sources.sh', 'v1.2.3', '.');
      return [status, ...listCalls().map((call) => call.split(' ')[1])].join(' ');
    }

    for (const [behavior, cases, expected] of [
      ['publishes a new release after its files', 'view) exit 1;;', '0 view create upload edit'],
      ['keeps the draft if an upload fails', 'view) echo true;; upload) exit 1;;', '1 view upload'],
      ['accepts a release with the same files', 'view) echo false;; download) cat SHA256SUMS;;', '0 view download'],
      ['rejects a release with other files', 'view) echo false;; download) echo other;;', '1 view download'],
    ]) {
      it(behavior, () => assert.equal(publish(cases), expected));
    }
  });
});
