import { strict as assert } from 'node:assert';
import { createHash } from 'node:crypto';
import {
  closeSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { resolveKernelMirror } from '../../../../src/base/linux/debian/debian-mirror.ts';
import { downloadKernelSource, SeriesUnavailableError } from '../../../../src/experiment/kernel/build/kernel-source.ts';

/**
 * A signed index of the suite trixie that expired in January 2025. It has Linux 6.12.9, 6.12.10, 7.4 and a release
 * candidate of 7.5. The content of each package is its version.
 */
const FIXTURE = fileURLToPath(new URL('expired-mirror', import.meta.url));
/** A mirror whose path ends with a time may have an expired index. */
const TIME = '20250102T000000Z';

const hash = (algorithm: string, text: string): string => createHash(algorithm).update(text).digest('hex');

describe('downloading the kernel source @slow', () => {
  let directory = '';
  let lock = -1;
  let url = '';
  let steps: string[] = [];

  const server = createServer((request, response) => {
    const path = join(directory, 'www', decodeURIComponent(request.url ?? ''));
    if (existsSync(path)) response.end(readFileSync(path));
    else response.writeHead(path.includes('/forbidden/') ? 403 : 404, { 'content-length': 0 }).end();
  });

  function publish(path: string, content: string | Buffer): void {
    const file = join(directory, 'www', path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
  }

  function addMirror(path: string): void {
    publish(`${path}/dists/trixie/InRelease`, readFileSync(join(FIXTURE, 'InRelease')));
    publish(`${path}/dists/trixie/main/binary-amd64/Packages`, readFileSync(join(FIXTURE, 'Packages')));
    for (const version of ['6.12.9-1', '6.12.10-1'])
      publish(`${path}/pool/linux-source-6.12_${version}_all.deb`, version);
  }

  function addToSnapshots(version: string, content = version): void {
    publish(`file/${hash('sha1', version)}`, content);
  }

  /** Downloads a series that was tested with `version`, and returns the version that arrived. */
  async function download(version: string, { mirror = `${url}/${TIME}`, snapshot = url } = {}): Promise<string> {
    const tested = { version, sha1: hash('sha1', version), sha256: hash('sha256', version), snapshot: TIME };
    const source = await downloadKernelSource(
      { name: version.split('.', 2).join('.'), suite: 'trixie', tested },
      resolveKernelMirror({ CHAOS_DEBIAN_MIRROR: mirror, CHAOS_DEBIAN_SNAPSHOT: snapshot }),
      { cwd: directory, log: join(directory, 'log'), lockFd: lock },
      (step) => steps.push(step),
    );
    assert.equal(readFileSync(source.path, 'utf8'), source.version);
    return source.version;
  }

  before(async () => {
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });

  after(() => {
    server.close();
  });

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'kernel-source-'));
    lock = openSync(directory, 'r');
    steps = [];
    addMirror(TIME);
    cpSync(join(FIXTURE, 'key.asc'), join(directory, 'mirror/keys/test.asc'));
  });

  afterEach(() => {
    closeSync(lock);
    rmSync(directory, { recursive: true, force: true });
  });

  it('prefers the tested version on the mirror to a newer one', async () => {
    assert.equal(await download('6.12.9-1'), '6.12.9-1');
    assert.doesNotMatch(steps.join('\n'), /snapshot|warning/);
  });

  for (const [condition, version, mirror] of [
    ['has only newer point releases', '6.12.8-1', TIME],
    ['lacks the series', '7.3.1-1~bpo13+1', TIME],
    ['lists the package but lacks its file', '7.4.1-1', TIME],
    ['lacks the suite', '6.12.9-1', 'empty'],
    ['denies access', '6.12.9-1', 'forbidden'],
  ] as const) {
    it(`takes the tested version from the snapshot archive if the mirror ${condition}`, async () => {
      addToSnapshots(version);
      assert.equal(await download(version, { mirror: `${url}/${mirror}` }), version);
    });
  }

  for (const scheme of ['http', 'file']) {
    it(`finds the tested version by its time in a copy of the snapshot archive (${scheme})`, async () => {
      const version = '7.3.1-1~bpo13+1';
      publish(`archive/debian/${TIME}/pool/main/l/linux/linux-source-7.3_${version}_all.deb`, version);
      assert.equal(await download(version, { snapshot: scheme === 'http' ? url : `file:${directory}/www` }), version);
    });
  }

  it('rejects a file from the snapshot archive that has another checksum', async () => {
    addToSnapshots('7.3.1-1', '7.3.2-1');
    await assert.rejects(download('7.3.1-1'), SeriesUnavailableError);
    assert.match(steps.join('\n'), /^warning: .*Hash Sum mismatch/m);
  });

  it('takes the newest point release with a warning if the tested version is not available', async () => {
    assert.equal(await download('6.12.8-1'), '6.12.10-1');
    assert.match(steps.at(-1) ?? '', /^warning: the tested version 6\.12\.8-1 is not available/);
  });

  it("uses Debian's snapshot archive unless the user has opted out", () => {
    assert.equal(resolveKernelMirror({}).snapshot, 'http://snapshot.debian.org');
    assert.equal(resolveKernelMirror({ CHAOS_DEBIAN_SNAPSHOT: '0' }).snapshot, undefined);
  });

  it('verifies the signature of a snapshot that is named as the mirror', async () => {
    rmSync(join(directory, 'mirror/keys/test.asc'));
    await assert.rejects(download('6.12.9-1'), { hint: /new signing keys/ });
  });

  it('rejects an ordinary mirror that has expired', async () => {
    addMirror('stale');
    await assert.rejects(download('6.12.9-1', { mirror: `${url}/stale` }), {
      message: /is expired/,
      hint: /out of date/,
    });
  });

  it('accepts neither another series nor a release candidate', async () => {
    for (const name of ['7.3', '7.5'])
      await assert.rejects(download(`${name}.1-1`), {
        message: new RegExp(`^the mirror has no linux-source-${name} in trixie\nthe snapshot archive: .*404`),
      });
  });

  it('tells a missing suite from a failed download', async () => {
    for (const mirror of [`${url}/empty`, `file:${directory}/empty`])
      await assert.rejects(download('7.3.1-1', { mirror }), SeriesUnavailableError);
    await assert.rejects(
      download('7.3.1-1', { mirror: `${url}/forbidden` }),
      (error: Error) => !(error instanceof SeriesUnavailableError) && error.message.includes('403'),
    );
  });
});
