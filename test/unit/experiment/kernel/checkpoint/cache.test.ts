import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { CheckpointCache } from '../../../../../src/experiment/kernel/checkpoint/cache.ts';
import { useTempDirectory } from '../../../../scratch.ts';

const [A, B, C] = ['a', 'b', 'c'].map((digit) => digit.repeat(64));
const record = { files: [{ name: 'logs/a', mode: 0o600, content: Buffer.from('text') }], lines: ['{}'] };

describe('CheckpointCache', () => {
  const temp = useTempDirectory();
  const locate = (...names: string[]): string => join(temp.path(), 'cache', ...names);

  /** The kernel's part is a sparse file of this size. */
  function save(cache: CheckpointCache, key: string, bytes = 4096): void {
    const staging = cache.createStaging();
    fs.writeFileSync(join(staging.path, 'memory'), '');
    fs.truncateSync(join(staging.path, 'memory'), bytes);
    cache.publish(key, staging, record);
    fs.closeSync(staging.fd);
  }

  it('returns the record of a checkpoint', () => {
    const cache = new CheckpointCache(locate());
    save(cache, A);
    const { fd, ...stored } = cache.open(A);
    fs.closeSync(fd);
    assert.deepEqual(stored, record);
  });

  it('rejects a file that is cut short, changed or renamed', () => {
    const cache = new CheckpointCache(locate());
    save(cache, A);
    const bytes = fs.readFileSync(locate(A));
    const changed = Buffer.from(bytes.toString('latin1').replace('text', 'test'), 'latin1');
    fs.writeFileSync(locate(B), bytes);
    assert.throws(() => cache.open(B), /damaged/u);
    for (const content of [bytes.subarray(0, -1), bytes.subarray(0, 4096), Buffer.alloc(0), changed]) {
      fs.writeFileSync(locate(A), content);
      assert.throws(() => cache.open(A));
    }
  });

  it('removes the least recently used checkpoint when it is full', () => {
    const cache = new CheckpointCache(locate());
    // The limit depends on the free space, which a sparse file does not use up.
    const { fd, maxBytes } = cache.lockForSaving();
    fs.closeSync(fd);
    for (const key of [A, B]) save(cache, key, Math.floor(maxBytes * 0.9));
    fs.utimesSync(locate(A), 1, 1);
    fs.utimesSync(locate(B), 2, 2);
    fs.closeSync(cache.open(A).fd);
    save(cache, C, 3 * 2 ** 30 - Math.floor(maxBytes * 0.9));
    assert.equal(cache.has(B), false);
    if (maxBytes === 2 ** 31) assert.deepEqual([cache.has(A), cache.has(C)], [true, true]);
  });

  it('removes the folder of a killed run, and keeps that of an active one', () => {
    const cache = new CheckpointCache(locate());
    const [killed, active] = [cache.createStaging(), cache.createStaging()];
    fs.closeSync(killed.fd);
    save(cache, A);
    assert.deepEqual([fs.existsSync(killed.path), fs.existsSync(active.path)], [false, true]);
    fs.closeSync(active.fd);
  });

  it('lets one run save at a time', () => {
    const cache = new CheckpointCache(locate());
    const { fd } = cache.lockForSaving();
    assert.equal(cache.lockForSaving(), undefined);
    fs.closeSync(fd);
  });

  it('knows the keys that an earlier run has marked', () => {
    const cache = new CheckpointCache(locate());
    assert.deepEqual([...cache.exchangeMarks([A, B], [A])], []);
    assert.deepEqual([...cache.exchangeMarks([A, B], [B])], [A]);
  });

  it('does not use a directory that other users can read, or a link', () => {
    fs.mkdirSync(locate());
    fs.chmodSync(locate(), 0o750);
    assert.throws(() => new CheckpointCache(locate()), /not private/u);
    fs.chmodSync(locate(), 0o700);
    fs.symlinkSync(locate(), join(temp.path(), 'link'));
    assert.throws(() => new CheckpointCache(join(temp.path(), 'link')), /not private/u);
  });
});
