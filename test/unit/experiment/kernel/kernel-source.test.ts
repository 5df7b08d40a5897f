import { strict as assert } from 'node:assert';
import { closeSync, cpSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { resolveDebianMirror } from '../../../../src/base/linux/debian/debian-mirror.ts';
import { findKernelSource, SeriesUnavailableError } from '../../../../src/experiment/kernel/build/kernel-source.ts';
import type { KernelSource } from '../../../../src/experiment/kernel/build/kernel-source.ts';

/** A signed index of the suite trixie that expired in January 2025. It has Linux 6.12 (twice), 7.4 and a release candidate of 7.5. */
const FIXTURE = fileURLToPath(new URL('expired-mirror', import.meta.url));
const SNAPSHOT_TIME = '20250102T000000Z';

describe('finding the kernel source with apt', () => {
  let directory = '';
  let lock = -1;
  let snapshotUrl = '';

  /** Creates a mirror from the fixture, and returns its URL. */
  function addMirror(path: string): string {
    const suite = join(directory, path, 'dists', 'trixie');
    cpSync(join(FIXTURE, 'InRelease'), join(suite, 'InRelease'));
    cpSync(join(FIXTURE, 'Packages'), join(suite, 'main', 'binary-amd64', 'Packages'));
    return `file:${join(directory, path)}`;
  }

  function trustFixture(): void {
    for (const apt of ['mirror', 'snapshot'])
      cpSync(join(FIXTURE, 'key.asc'), join(directory, apt, 'keys', 'test.asc'));
  }

  function find(environment: Record<string, string>, name = '6.12', suite = 'trixie'): Promise<KernelSource> {
    const command = { cwd: directory, log: join(directory, 'log'), lockFd: lock };
    return findKernelSource({ name, suite, snapshot: SNAPSHOT_TIME }, resolveDebianMirror(environment), command);
  }

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'kernel-source-'));
    lock = openSync(directory, 'r');
    snapshotUrl = addMirror(`server/archive/debian/${SNAPSHOT_TIME}`);
  });

  afterEach(() => {
    closeSync(lock);
    rmSync(directory, { recursive: true, force: true });
  });

  it('takes the newest version of the series from an expired snapshot that is named as the mirror', async () => {
    trustFixture();
    const source = await find({ CHAOS_DEBIAN_MIRROR: snapshotUrl });
    assert.deepEqual([source.package, source.version], ['linux-source-6.12', '6.12.10-1']);
  });

  it('still verifies the signature of a snapshot', async () => {
    await assert.rejects(find({ CHAOS_DEBIAN_MIRROR: snapshotUrl }), { hint: /new signing keys/ });
  });

  it('rejects an ordinary mirror that has expired', async () => {
    trustFixture();
    await assert.rejects(find({ CHAOS_DEBIAN_MIRROR: addMirror('stale') }), {
      message: /is expired/,
      hint: /out of date/,
    });
  });

  it('accepts neither another series nor a release candidate', async () => {
    trustFixture();
    for (const name of ['7.3', '7.5']) {
      const message = `trixie has no package linux-source-${name}`;
      await assert.rejects(find({ CHAOS_DEBIAN_MIRROR: snapshotUrl }, name), { message });
    }
  });

  it('uses the snapshot server after the mirror has failed, if the user has opted in', async () => {
    trustFixture();
    const environment = { CHAOS_DEBIAN_MIRROR: `file:${directory}/empty` };
    await assert.rejects(find(environment), SeriesUnavailableError);
    const source = await find({
      ...environment,
      CHAOS_DEBIAN_SNAPSHOT: `file:${directory}/server`,
    });
    assert.equal(source.version, '6.12.10-1');
  });

  for (const [status, isMissing] of [
    [404, true],
    [403, false],
  ] as const) {
    it(`reports HTTP ${status} as ${isMissing ? 'a missing suite' : 'a failed download'}`, async () => {
      const server = createServer((_, response) => response.writeHead(status).end());
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/debian`;
      try {
        await assert.rejects(find({ CHAOS_DEBIAN_MIRROR: url }, '7.3', 'trixie-backports'), (error: Error) => {
          assert.equal(error instanceof SeriesUnavailableError, isMissing);
          assert.match(error.message, isMissing ? /has no suite trixie-backports/ : /403/);
          return true;
        });
      } finally {
        server.close();
      }
    });
  }
});
