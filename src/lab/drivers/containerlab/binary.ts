import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, mkdtempDisposableSync, readFileSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { once } from 'node:events';
import { toShortHex } from '../../../base/linux/hash/short-checksum.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { userCacheDirectory } from '../../../base/linux/paths/cache-directory.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';

const PACKAGE = 'github.com/srl-labs/containerlab';
const MODULE_FILES = ['go.mod', 'go.sum'];

/** The depth of this file is the same under src/ and dist/. */
const moduleDirectory = join(dirname(fileURLToPath(import.meta.url)), '../../../../labs/containerlab');

/**
 * Returns the path of the containerlab binary that chaos builds from a pinned version, or undefined if it has not been
 * built.
 */
export function findContainerlab(environment: Environment): string | undefined {
  const path = binaryPath(environment);
  return existsSync(path) ? path : undefined;
}

/** @throws ChaosError 'cannot-run-here' if containerlab has not been built */
export function requireContainerlab(environment: Environment): string {
  const path = findContainerlab(environment);
  if (path !== undefined) return path;
  throw new ChaosError('cannot-run-here', 'containerlab has not been built on this machine', {
    hint: 'run: chaos lab containerlab',
  });
}

/** Checks for the Go version that go.mod requires. */
function hasGo(env: Environment): boolean {
  const { stdout, status } = spawnSync('go', ['env', 'GOVERSION'], { encoding: 'utf8', env });
  return status === 0 && Number(/^go1\.(\d+)/.exec(stdout)?.[1]) >= 26;
}

/**
 * Builds containerlab from the Go module proxy. go.sum pins every module, so the same source gives the same binary. The
 * 43 MB result is cached in ${XDG_CACHE_HOME:-~/.cache}/chaos/containerlab/<digest of go.mod and go.sum>. A clean build
 * takes about 1 minute on 2 cores.
 * @throws ChaosError 'cannot-run-here' if Go is missing or the build fails
 */
export async function buildContainerlab(environment: Environment, onProgress: (line: string) => void): Promise<string> {
  const path = binaryPath(environment);
  if (existsSync(path)) return path;
  if (!hasGo(environment)) {
    throw new ChaosError('cannot-run-here', 'cannot build containerlab: Go 1.27 was not found', {
      hint: "install Go from https://go.dev/dl/ and add it to PATH (Debian's version is too old)",
    });
  }
  const cache = dirname(dirname(path));
  mkdirSync(cache, { recursive: true });
  using work = mkdtempDisposableSync(join(cache, 'build-'));
  for (const file of MODULE_FILES) copyFileSync(join(moduleDirectory, file), join(work.path, file));
  await runGoBuild(work.path, environment, onProgress);
  mkdirSync(dirname(path), { recursive: true });
  // The rename is atomic, so concurrent builds are safe.
  renameSync(join(work.path, 'containerlab'), path);
  return path;
}

function binaryPath(environment: Environment): string {
  const digest = createHash('sha256');
  for (const file of MODULE_FILES) digest.update(readFileSync(join(moduleDirectory, file)));
  return join(userCacheDirectory(environment), 'containerlab', toShortHex(digest), 'containerlab');
}

async function runGoBuild(
  workDirectory: string,
  environment: Environment,
  onProgress: (line: string) => void,
): Promise<void> {
  const argv = ['build', '-trimpath', '-mod=readonly', '-o', 'containerlab', PACKAGE];
  const child = spawn('go', argv, {
    cwd: workDirectory,
    stdio: ['ignore', 'ignore', 'pipe'],
    env: { ...environment, CGO_ENABLED: '0', GOFLAGS: '-buildvcs=false', GOWORK: 'off' },
  });
  let stderr = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
    for (const line of text.split('\n')) if (line !== '') onProgress(line);
  });
  await once(child, 'exit');
  if (child.exitCode === 0) return;
  const hint = stderr.trim().split('\n').slice(-3).join('\n');
  throw new ChaosError('cannot-run-here', 'containerlab could not be built', { hint });
}
