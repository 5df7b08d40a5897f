import { execFileSync } from 'node:child_process';

/** Unpacks a stored .tar.xz file. The files belong to the current user, even if that is root. */
export function unpackFixture(file: string, directory: string): void {
  execFileSync('tar', ['--no-same-owner', '-xJf', file, '-C', directory]);
}
