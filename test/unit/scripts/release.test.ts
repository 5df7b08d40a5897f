import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { packageRoot } from '../../../src/experiment/kernel/package-paths.ts';
import { useTempDirectory } from '../../scratch.ts';

describe('scripts/release @slow', () => {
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
    const listed = (content) =>
      `echo '{"integrity":"sha512-${createHash('sha512').update(content).digest('base64')}"}'`;
    const failure = (code) => `echo '{"error":{"code":"${code}"}}'; exit 1`;
    const IMAGES = 'chaos-orchestrator-images-linux-x64';
    const [SOURCE_STEPS, KERNEL_STEPS, IMAGES_STEPS, CHAOS_STEPS] = SUFFIXES.map((suffix) => [
      `upload chaos-orchestrator${suffix}`,
      `download chaos-orchestrator${suffix}`,
    ]);

    /**
     * Runs the script against a registry that lists a package one request after its upload, and serves its tarball one
     * request later. `cases` are shell patterns that override its answers. Returns the completed uploads and downloads.
     */
    function publish(cases = '', ...options) {
      for (const each of SUFFIXES) writeFileSync(tarball(each), 'built');
      writeFileSync(path('steps'), '');
      mockProgram(
        'npm',
        `name=$(echo "$*" | sed -E 's/.*(chaos-orchestrator.*)[@-]${version}.*/\\1/')
        was_asked() { [ -e "$name.$1" ] || ! touch "$name.$1"; }
        case "$*" in
          ${cases}
          *--dry-run*) ;;
          publish*) touch "$name"; echo "upload $name" >>steps;;
          view*) if [ -e "$name" ] && was_asked view; then ${listed('built')}; else ${failure('E404')}; fi;;
          cache*) was_asked cache && echo "download $name" >>steps;;
        esac`,
      );
      const { status, stderr } = runScript('publish-npm.mjs', ...options, '.');
      return { status, stderr, steps: readFileSync(path('steps'), 'utf8').split('\n').slice(0, -1) };
    }

    function assertFails({ status, stderr, steps }, message, expectedSteps = []) {
      assert.deepEqual({ status, steps }, { status: 1, steps: expectedSteps });
      assert.match(stderr, message);
    }

    it('publishes each package only when the earlier ones can be downloaded, and chaos last', () => {
      const steps = [...SOURCE_STEPS, ...KERNEL_STEPS, ...IMAGES_STEPS, ...CHAOS_STEPS];
      assert.deepEqual(publish(), { status: 0, stderr: '', steps });
    });

    it('continues after a package that is listed, and waits for a package that the registry is still scanning', () => {
      const { status, steps } = publish(`view*-kernel-source*) ${listed('built')};;
        *--dry-run*) ;;
        publish*-kernel-linux*) touch "$name"; echo 'Cannot publish over previously staged version' >&2; exit 1;;`);
      assert.deepEqual(steps, [SOURCE_STEPS[1], KERNEL_STEPS[1], ...IMAGES_STEPS, ...CHAOS_STEPS]);
      assert.equal(status, 0);
    });

    it('does not publish chaos if the images never become available', () => {
      const result = publish(`view*-kernel-*) ${listed('built')};; cache*-kernel-*) ;;`, '--wait-minutes', '0');
      assertFails(result, /images-linux-x64@\S+ is not available after 0 minutes/, [IMAGES_STEPS[0]]);
    });

    it('does not wait for a version that was unpublished', () => {
      const rejection = `*--dry-run*) ;; publish*) echo 'Cannot publish over previously published version' >&2; exit 1;;`;
      assertFails(publish(rejection, '--wait-minutes', '0'), /cannot publish \S+\nCannot publish over/);
    });

    it('rejects an unknown option and a missing tarball', () => {
      assert.match(runScript('publish-npm.mjs', '--dry-run', '.').stderr, /^publish-npm: usage: .*\n$/);
      assert.match(runScript('publish-npm.mjs', 'nowhere').stderr, /^publish-npm: \S+ does not exist\n$/);
    });

    it('stops if a scanned package turns out to have different content', () => {
      const result = publish(`view*) if [ -e "$name" ]; then ${listed('other')}; else ${failure('E404')}; fi;;`);
      assertFails(result, /different content/, [SOURCE_STEPS[0]]);
    });

    for (const [problem, cases, message] of [
      ['one package exists with different content', `view*${IMAGES}*) ${listed('other')};;`, /different content/],
      ['the registry fails', `view*${IMAGES}*) ${failure('E503')};;`, /cannot look up/],
      [
        'npm has no token for one package',
        `*${IMAGES}*--dry-run*) printf 'npm verbose oidc Failed: expired\\nThis command requires you to be logged in' >&2;;`,
        /not logged in for chaos-orchestrator-images.*\nnpm verbose oidc Failed: expired/,
      ],
    ]) {
      it(`publishes nothing if ${problem}, which --check also reports`, () => {
        assertFails(publish(cases), message);
        assertFails(publish(cases, '--check'), message);
      });
    }

    it('publishes nothing with --check', () => {
      assert.deepEqual(publish('', '--check'), { status: 0, stderr: '', steps: [] });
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
