import { readFileSync } from 'node:fs';
import type { DebianRelease } from '../../../model/service/release.ts';
import { lockFileName } from './package-lock.ts';

/** The time in the format of a snapshot URL: '20250520T000000Z'. */
export function formatSnapshotTime(epochMs: number): string {
  return new Date(epochMs).toISOString().replaceAll(/[-:]|\.\d+/g, '');
}

/** The inverse of `formatSnapshotTime`. Returns NaN for any other text. */
export function parseSnapshotTime(time: string): number {
  const parts = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/;
  return parts.test(time) ? Date.parse(time.replace(parts, '$1-$2-$3T$4:$5:$6Z')) : NaN;
}

/**
 * Returns when the built-in locks of these images were written, the shared lock first. The times are in a separate
 * file, because the content of a lock is part of the recipe digest.
 */
export function readLockTimes(release: DebianRelease, images: readonly string[]): readonly string[] {
  const text = readFileSync(new URL('lock-times.json', import.meta.url), 'utf8');
  const times = JSON.parse(text) as Readonly<Record<string, string>>;
  return [undefined, ...images].flatMap((image) => times[lockFileName(release, image)] ?? []);
}
