import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatExt4 } from '../../../../../src/base/linux/block/format-ext4.ts';

const MIB = 2 ** 20;
const E2FSCK = '/sbin/e2fsck';

describe('formatExt4', () => {
  let directory: string;
  beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'chaos-ext4-'))));
  afterEach(() => rmSync(directory, { recursive: true }));

  function format(name: string, bytes: number): string {
    const path = join(directory, name);
    const fd = openSync(path, 'w');
    formatExt4(fd, bytes);
    closeSync(fd);
    return path;
  }

  // The limits, a size that is not a whole block, and last groups that are just too short and just long enough.
  for (const bytes of [16 * MIB, 20e6 + 1, 128 * MIB, 132 * MIB - 1, 132 * MIB, 1e9, 16384 * MIB]) {
    it(`writes a sparse file system of ${bytes} bytes that e2fsck accepts`, function () {
      if (!existsSync(E2FSCK)) this.skip();
      const path = format('image', bytes);
      const { size, blocks } = statSync(path);
      assert.ok(size <= bytes && size > bytes - 4 * MIB && blocks * 512 < 4 * MIB);
      const { stdout, status } = spawnSync(E2FSCK, ['-fn', path], { encoding: 'utf8', env: { LC_ALL: 'C' } });
      assert.equal(status, 0, stdout);
      // Wrong totals of free blocks and inodes do not change the exit code.
      const findings = stdout
        .split('\n')
        .filter((line) => line !== '' && !/^Pass \d/.test(line) && !line.startsWith(path));
      assert.deepEqual(findings, []);
    });
  }

  it('writes the same bytes every time', () => {
    assert.ok(readFileSync(format('a', 16 * MIB)).equals(readFileSync(format('b', 16 * MIB))));
  });
});
