import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { userCacheDirectory } from '../../../../src/base/linux/paths/cache-directory.ts';

const sources = fileURLToPath(new URL('vm-lab/image/', import.meta.url));

/** Returns a directory with QEMU, a kernel and an initramfs. The first call downloads their Debian packages. */
export function prepareVmFiles(): string {
  const hash = createHash('sha256');
  for (const name of ['collect.sh', 'init']) hash.update(readFileSync(join(sources, name)));
  const directory = join(userCacheDirectory(process.env), 'test-vm', hash.digest('hex').slice(0, 16));
  if (existsSync(directory)) return directory;
  mkdirSync(dirname(directory), { recursive: true });
  const staging = mkdtempSync(`${directory}-`);
  try {
    const { status, stderr } = spawnSync('sh', [join(sources, 'collect.sh')], { cwd: staging, encoding: 'utf8' });
    assert.equal(status, 0, stderr);
    renameSync(join(staging, 'vm'), directory);
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
  return directory;
}
