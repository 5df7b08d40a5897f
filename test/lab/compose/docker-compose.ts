import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { createApt, runApt, writeSources } from '../../../src/lab/image/debian/apt.ts';
import { formatAptSource } from '../../../src/base/linux/debian/debian-mirror.ts';
import { userCacheDirectory } from '../../../src/base/linux/paths/cache-directory.ts';

const RELEASE = 'trixie';

/**
 * Returns the path of a real Docker Compose program. CHAOS_TEST_DOCKER_COMPOSE names one. Otherwise, the first call
 * downloads the package of Debian 13, because Debian 12 has only Compose 1. It installs nothing.
 */
export async function ensureDockerCompose(): Promise<string> {
  const chosen = process.env['CHAOS_TEST_DOCKER_COMPOSE'];
  if (chosen) return resolve(chosen);
  const program = join(userCacheDirectory(process.env), 'test-compose', RELEASE, 'docker-compose');
  if (existsSync(program)) return program;
  mkdirSync(dirname(program), { recursive: true });
  const staging = mkdtempSync(`${dirname(program)}-`);
  try {
    const apt = await createApt(staging, process.env);
    writeSources(apt, [formatAptSource(apt.mirror, RELEASE)]);
    await runApt(apt, ['update', '--error-on=any']);
    execFileSync('apt-get', ['download', '-qq', 'docker-compose'], {
      cwd: staging,
      env: { ...process.env, APT_CONFIG: apt.config },
    });
    const [deb] = readdirSync(staging).filter((name) => name.endsWith('.deb'));
    execFileSync('dpkg-deb', ['--extract', deb, 'files'], { cwd: staging });
    renameSync(join(staging, 'files/usr/libexec/docker/cli-plugins/docker-compose'), program);
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
  return program;
}
