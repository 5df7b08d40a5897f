import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { ChaosError } from '../../../../src/base/errors/chaos-error.ts';
import {
  listArchiveMembers,
  packArchiveMembers,
  receiveArchive,
  sendArchive,
  unpackArchive,
} from '../../../../src/orchestration/remote/tar-stream.ts';
import { useTempDirectory } from '../../../scratch.ts';
import { createChannelPair } from './channel-pair.ts';

describe('file transfer to and from a lab host', () => {
  const { path } = useTempDirectory();
  const tempPath = (...names) => join(path(), ...names);
  beforeEach(() => ['from', 'to'].forEach((name) => mkdirSync(tempPath(name))));

  function receive(bytes, options = {}) {
    return unpackArchive([bytes], tempPath('to'), options);
  }

  it('preserves files with any name and size', async () => {
    const deep = tempPath('from', 'ü'.repeat(100), 'a\nb');
    mkdirSync(deep, { recursive: true });
    for (const size of [0, 1, 512, 5_000_000])
      writeFileSync(join(deep, `-${size}`), randomBytes(size), { mode: 0o750 });
    symlinkSync(`/${'nowhere'.repeat(20)}`, tempPath('from', 'link'));
    symlinkSync('é'.repeat(60), tempPath('from', 'other'));
    const { client, server } = await createChannelPair();
    await Promise.all([
      sendArchive(client, listArchiveMembers(tempPath('from'), 'x')),
      receiveArchive(server, tempPath('to')),
    ]);
    execFileSync('diff', ['-r', '--no-dereference', tempPath('from'), tempPath('to', 'x')]);
    const modes = (root) => [...listArchiveMembers(root, '')].map(({ name, stats }) => [name, stats.mode]);
    assert.deepEqual(modes(tempPath('to', 'x')), modes(tempPath('from')));
  });

  it('rejects a truncated or modified archive', async () => {
    writeFileSync(tempPath('from', 'a'), randomBytes(100_000));
    const archive = (name) => buffer(packArchiveMembers(listArchiveMembers(tempPath('from'), name)));
    await assert.rejects(receive((await archive('x')).subarray(0, 50_000)), /damaged/);
    const changed = await archive('y');
    changed[50_000] ^= 1;
    await assert.rejects(receive(changed), /damaged/);
  });

  it('reports a lost connection as such, also in the middle of a file', async () => {
    writeFileSync(tempPath('from', 'a'), randomBytes(100_000));
    const archive = await buffer(packArchiveMembers(listArchiveMembers(tempPath('from'), 'x')));
    const chunks = [archive.toString('base64', 0, 50_000)];
    const lost = new ChaosError('cannot-run-here', 'the connection was lost');
    const next = () => (chunks.length > 0 ? Promise.resolve(chunks.shift()) : Promise.reject(lost));
    await assert.rejects(receiveArchive({ next }, tempPath('to')), lost);
  });

  it('fails when a file shrinks during the transfer', async () => {
    writeFileSync(tempPath('from', 'a'), 'long');
    const members = [...listArchiveMembers(tempPath('from'), 'x')];
    writeFileSync(tempPath('from', 'a'), 'l');
    await assert.rejects(buffer(packArchiveMembers(members)), /a changed while it was being read/);
  });

  for (const [description, headers] of Object.entries({
    'outside the target directory': () => [{ name: '../from/a' }],
    'that is a hard link': () => [{ name: 'a' }, { name: 'b', type: 'link', linkname: 'a' }],
    'with an unexpected name': () => [{ name: 'report.html' }],
  })) {
    it(`rejects an entry ${description}`, async () => {
      const archive = pack();
      for (const header of headers()) archive.entry(header, '');
      archive.finalize();
      await assert.rejects(
        receive(gzipSync(await buffer(archive)), { isExpected: (name) => name !== 'report.html' }),
        /damaged/,
      );
      assert.deepEqual(readdirSync(tempPath('from')), []);
    });
  }
});
