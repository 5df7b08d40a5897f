import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { userCacheDirectory } from '../../../../src/base/linux/paths/cache-directory.ts';

const here = dirname(fileURLToPath(import.meta.url));
const SOURCES = ['requirements.txt', 'go/main.go', 'go/go.sum', 'go/appending.sum'];

export function hasSdkTools(): boolean {
  return spawnSync('go', ['version']).status === 0 && spawnSync('python3', ['-m', 'pip', '--version']).status === 0;
}

/**
 * Returns a cached directory with the Python SDK, and with go/main.go built against two versions of the Go
 * SDK: 0.7.0 truncates its file, and 0.9.0 appends to sdk.jsonl. pip and Go verify the pinned checksums.
 */
export function prepareSdks(): string {
  const hash = createHash('sha256');
  for (const name of SOURCES) hash.update(readFileSync(join(here, name)));
  const directory = join(userCacheDirectory(process.env), 'test-sdks', hash.digest('hex').slice(0, 16));
  if (existsSync(directory)) return directory;
  mkdirSync(dirname(directory), { recursive: true });
  const staging = mkdtempSync(`${directory}-`);
  try {
    const install = [
      'install',
      '--quiet',
      '--no-compile',
      '--no-deps',
      '--require-hashes',
      '-r',
      join(here, 'requirements.txt'),
    ];
    execFileSync('python3', ['-m', 'pip', ...install, '--target', join(staging, 'python')], { stdio: 'pipe' });
    const env = { ...process.env, CGO_ENABLED: '0', GOFLAGS: '-buildvcs=false', GOWORK: 'off' };
    for (const [name, modfile] of Object.entries({ truncating: 'go.mod', appending: 'appending.mod' })) {
      const argv = ['build', '-trimpath', '-ldflags=-s', '-modfile', modfile, '-o', join(staging, name), '.'];
      execFileSync('go', argv, { cwd: join(here, 'go'), env, stdio: 'pipe' });
    }
    chmodSync(staging, 0o755);
    renameSync(staging, directory);
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
  return directory;
}
