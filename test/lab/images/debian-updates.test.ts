import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { downloadPackages } from '../../../src/lab/image/debian/download.ts';
import { readInstalledVersions, DPKG_STATUS_PATH } from '../../../src/lab/image/debian/dpkg-status.ts';
import { ensureImageWithPackages } from '../../../src/lab/image/debian/ensure-packages.ts';
import { ensureBuiltInImages } from '../../../src/lab/image/ensure-images.ts';
import { loadPackageLists } from '../../../src/lab/image/debian/load-package-lists.ts';
import { layerDirectory } from '../../../src/lab/image/store/store.ts';
import { tryImageBuild } from '../../../src/lab/image/build/try-build.ts';
import { useTempDirectory } from '../../scratch.ts';
import { startDebianServer, type TestDebPackage, type DebianServer } from './debian-server.ts';

const TIME = '20240102T030405Z';

const toLock = (...debs: TestDebPackage[]) =>
  Object.fromEntries(debs.map(({ name, version, sha256 }) => [name, { version, sha256 }]));

describe('packages from a Debian mirror that changes', function () {
  this.timeout(600_000);
  const { path } = useTempDirectory();
  let server: DebianServer;
  let messages: string[];
  /** Versions 0 to 3 of a library, and of a tool from the same source that needs exactly that version. */
  let lib: TestDebPackage[];
  let tool: TestDebPackage[];

  before(async () => {
    server = await startDebianServer();
    const versions = ['0', '1', '2', '3'];
    lib = versions.map((version) => server.buildPackage('lib', version));
    tool = versions.map((version) =>
      server.buildPackage('tool', version, { Source: 'lib', Depends: `lib (= ${version})` }),
    );
  });
  after(() => server.close());
  beforeEach(() => {
    server.clear();
    messages = [];
  });

  /** Downloads packages for an image that has `installed`, and returns the chosen versions. */
  async function add(packages, { installed = [], builtIn = [], lab = [], env = {} }) {
    const directory = mkdtempSync(join(path(), 'with space-'));
    const layer = join(directory, 'layer');
    mkdirSync(dirname(join(layer, DPKG_STATUS_PATH)), { recursive: true });
    const status = installed.map(({ control }) => `${control}Status: install ok installed\n`);
    writeFileSync(join(layer, DPKG_STATUS_PATH), status.join('\n'));
    const [builtInLock, labLock] = [toLock(...builtIn), toLock(...lab)];
    const request = { locks: [{ packages: builtInLock }, { packages: labLock }], times: [TIME] };
    const report = (line: string) => messages.push(line);
    const environment = { ...server.environment, ...env };
    const apt = await loadPackageLists(join(directory, 'apt'), 'bookworm', request, report, environment);
    const added = await downloadPackages(apt, { packages, layers: [layer], builtInLock, labLock }, report);
    return Object.entries(added).map(([name, { version }]) => `${name} ${version}`);
  }

  /** Returns the variable that enables snapshot mode. */
  const snapshotMode = () => ({ CHAOS_DEBIAN_SNAPSHOT: server.url });

  it('upgrades a package of the image only if a new package needs it', async () => {
    const other = server.buildPackage('other', '1', { Depends: 'lib' });
    server.publish({ main: [other], security: [lib[2], tool[2]] });
    const image = { installed: [lib[1]], builtIn: [lib[1], tool[1]] };
    assert.deepEqual(await add(['other'], image), ['other 1']);
    assert.deepEqual(await add(['tool'], image), ['lib 2', 'tool 2']);
    assert.match(messages.join(), /lib 2 instead of 1, tool 2 instead of 1.*CHAOS_DEBIAN_SNAPSHOT=1/);
  });

  it('replaces a locked dependency that is still in the archive but too old', async () => {
    server.publish({ main: [lib[1]], security: [lib[2], tool[2]] });
    assert.deepEqual(await add(['tool'], { builtIn: [lib[1]] }), ['lib 2', 'tool 2']);
  });

  it("follows a lab's lock on an image that was built after the update", async () => {
    server.publish({ main: [lib[1], tool[1]], security: [lib[2], tool[2]] });
    const image = { installed: [lib[2]], lab: [tool[1]] };
    assert.deepEqual(await add(['tool'], image), ['lib 1', 'tool 1']);
  });

  it('names the unmet dependency when apt finds no solution @extended', async () => {
    server.publish({ main: [lib[1]], security: [tool[2]] });
    await assert.rejects(add(['tool'], { installed: [lib[1]] }), {
      message: /apt cannot install tool:\n.*tool : Depends: lib \(= 2\)/,
      hint: /CHAOS_DEBIAN_SECURITY_MIRROR/,
    });
  });

  it('rejects a different file with a locked version', async () => {
    server.publish({ main: [lib[1]] });
    const lab = [{ ...lib[1], sha256: 'a'.repeat(64) }];
    await assert.rejects(add(['lib'], { lab }), /do not match their locked checksums/);
  });

  describe('in snapshot mode', () => {
    it('requests no snapshot while the mirror has the locked versions @extended', async () => {
      server.publish({ main: [lib[1]], security: [lib[2]] });
      assert.deepEqual(await add(['lib'], { builtIn: [lib[1]], env: snapshotMode() }), ['lib 1']);
      assert.ok(!server.requests.some((request) => request.startsWith('/archive')));
    });

    it('takes locked versions, and versions that fit them, from an expired snapshot', async () => {
      server.publish({ security: [lib[3], tool[3]] });
      server.publish({ time: TIME, security: [lib[1], tool[1]] });
      assert.deepEqual(await add(['tool'], { builtIn: [lib[1]], env: snapshotMode() }), ['lib 1', 'tool 1']);
    });

    it('works without the mirror, and tries the snapshot of the next day @extended', async () => {
      server.publish({ time: TIME, main: [lib[0]] });
      server.publish({ time: '20240103T030405Z', main: [lib[1]] });
      assert.deepEqual(await add(['lib'], { lab: [lib[1]], env: snapshotMode() }), ['lib 1']);
    });

    it('fails and names the versions that no snapshot has', async () => {
      server.publish({ security: [lib[3], tool[3]] });
      server.publish({ time: TIME, security: [lib[2], tool[2]] });
      await assert.rejects(
        add(['tool'], { builtIn: [lib[1], tool[1]], env: snapshotMode() }),
        /locked versions: lib 1, tool 1$/,
      );
    });

    it('does not use a snapshot that is signed with an unknown key', async () => {
      server.publish({ time: TIME, main: [lib[1]] });
      const env = { ...snapshotMode(), CHAOS_DEBIAN_KEYRING: '' };
      await assert.rejects(add(['lib'], { lab: [lib[1]], env }), /locked versions: lib 1$/);
      assert.match(messages.join('\n'), /cannot read the snapshot of 20240102T030405Z/);
    });
  });

  it("builds images across an update, for a user's PATH, TMPDIR and proxy @extended", async () => {
    const [base] = await ensureBuiltInImages(['base'], {
      environment: process.env,
      progress: () => {},
    });
    // Only root can build on a layer of the shared store without rebuilding it.
    if (process.getuid?.() !== 0) return assert.equal(await tryImageBuild(process.env), undefined);
    const environment = {
      ...server.environment,
      XDG_CACHE_HOME: path(),
      PATH: `${dirname(process.execPath)}:/usr/bin:/bin`,
      TMPDIR: path(),
      ftp_proxy: 'x',
    };
    assert.equal(await tryImageBuild(environment), undefined);
    assert.equal(existsSync(join(path(), 'chaos')), false);
    const options = { environment, progress: (line: string) => messages.push(line) };
    const request = { baseImage: base, packages: ['jq-extra'] };
    const script = '#!/bin/sh\nset -e\nmktemp\nenv >/etc/postinst-env\n';
    const old = server.buildPackage('jq-extra', '1', { Depends: `jq (= ${base.packages.jq})` }, script);
    const update = [server.buildPackage('jq', '99'), server.buildPackage('jq-extra', '2', { Depends: 'jq (= 99)' })];
    const topLayerFile = ({ layers }, name: string) => join(layerDirectory(layers.at(-1), environment), name);

    server.publish({ security: update });
    const upgraded = await ensureImageWithPackages(request, {}, options);
    assert.deepEqual(upgraded.added, toLock(...update));
    assert.equal(upgraded.packages.jq, '99');
    assert.equal(readInstalledVersions(topLayerFile(upgraded, DPKG_STATUS_PATH)).get('jq'), '99');

    const locked = { 'jq-extra': { ...toLock(old)['jq-extra'], lockedAt: TIME } };
    await assert.rejects(ensureImageWithPackages(request, locked, options), {
      hint: /CHAOS_DEBIAN_SNAPSHOT=1/,
    });
    const bundled = { 'jq-extra': { ...locked['jq-extra'], isReplaceable: true } };
    assert.deepEqual(await ensureImageWithPackages(request, bundled, options), upgraded);

    server.publish({ time: TIME, security: [old] });
    const snapshotOptions = { ...options, environment: { ...environment, ...snapshotMode() } };
    const exact = await ensureImageWithPackages(request, bundled, snapshotOptions);
    assert.deepEqual(exact.added, toLock(old));
    assert.equal(exact.packages.jq, base.packages.jq);
    assert.doesNotMatch(readFileSync(topLayerFile(exact, 'etc/postinst-env'), 'utf8'), /TMPDIR|proxy|CHAOS/);
  });
});
