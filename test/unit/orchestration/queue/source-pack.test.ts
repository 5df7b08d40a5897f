import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { digestEntries, digestSource } from '../../../../src/orchestration/batch/source-digest.ts';
import { FileBudget, packSource, unpackSource } from '../../../../src/orchestration/queue/source-pack.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('the mounted files of a job', () => {
  const { path } = useTempDirectory();
  const unpack = (pack, digest) =>
    unpackSource(pack, { name: 'lab/0/x', digest }, join(path(), 'job'), new FileBudget());

  it('arrive with their content and modes, and with links as data', () => {
    const source = join(path(), 'source');
    mkdirSync(join(source, 'empty'), { recursive: true });
    writeFileSync(join(source, 'run.sh'), Buffer.from([0, 255, 10]));
    chmodSync(join(source, 'run.sh'), 0o750);
    symlinkSync('/in/the/node', join(source, 'link'));
    const file = { name: 'lab/0/x', path: source, digest: digestSource(source) };
    assert.deepEqual(unpack(packSource(file), file.digest), [{ name: 'lab/0/x/link', target: '/in/the/node' }]);
    const copy = join(path(), 'job/lab/0/x');
    assert.deepEqual(readdirSync(copy), ['empty', 'run.sh']);
    assert.deepEqual(
      [[...readFileSync(join(copy, 'run.sh'))], statSync(join(copy, 'run.sh')).mode & 0o777],
      [[0, 255, 10], 0o750],
    );
    assert.throws(() => unpack(packSource(file), '0'.repeat(64)), /does not match its digest/);
    writeFileSync(join(source, 'run.sh'), 'edited');
    assert.throws(() => packSource(file), /was changed or removed after the run was planned/);
  });

  it('are rejected before anything is written if they lie behind a source that is a link', () => {
    const entries = [
      { name: '', type: 'link', mode: 0o700, content: path() },
      { name: 'escaped', type: 'directory', mode: 0o700, content: '' },
    ];
    assert.throws(
      () => unpack(gzipSync(JSON.stringify(entries)), digestEntries(entries)),
      /has an invalid entry "escaped"/,
    );
    assert.deepEqual(readdirSync(path()), []);
  });

  it('are rejected if they unpack to more than the limit @slow', () =>
    assert.throws(() => unpack(gzipSync(Buffer.alloc(100 * 2 ** 20), { level: 1 }), ''), /damaged or too large/));
});
