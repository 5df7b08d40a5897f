import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { throwIfInterrupted } from './build-command.ts';

/** The part of a patch that changes or creates one file. */
export interface FileDiff {
  /** The path relative to the source tree. */
  readonly file: string;
  readonly text: string;
}

export function splitFileDiffs(patch: string): readonly FileDiff[] {
  return patch.split(/^(?=--- \S.*\n\+\+\+ b\/)/m).flatMap((text) => {
    const file = /^--- .*\n\+\+\+ b\/(\S+)/.exec(text)?.[1];
    return file === undefined ? [] : [{ file, text }];
  });
}

/**
 * Applies the patches in order.
 * Debian's point releases change nearby lines, so a hunk may ignore its outermost line of context (fuzz 1). It must
 * still match at least one line on each side of its change.
 * @returns the changes that needed fuzz, as 'PATCH (FILE)'
 * @throws ChaosError 'cannot-run-here' if a patch does not apply; the tree is then partly patched
 */
export function applyPatches(sourceTree: string, patches: readonly string[]): readonly string[] {
  const fuzzyChanges: string[] = [];
  for (const path of patches) {
    for (const { file, text } of splitFileDiffs(readFileSync(path, 'utf8'))) {
      const fuzz = hasSpareContext(text) ? 1 : 0;
      const options = ['-p1', '--force', `--fuzz=${fuzz}`, '--no-backup-if-mismatch', '-r', '-'];
      const { status, signal, stdout, stderr, error } = spawnSync('patch', options, {
        cwd: sourceTree,
        input: text,
        encoding: 'utf8',
        env: { ...process.env, LC_ALL: 'C' },
      });
      throwIfInterrupted(status, signal);
      if (status !== 0) {
        const output = error?.message ?? `${stdout}${stderr}`.trimEnd();
        throw new ChaosError('cannot-run-here', `${basename(path)} does not apply to ${file}\n${output}`);
      }
      if (stdout.includes(' with fuzz ')) fuzzyChanges.push(`${basename(path)} (${file})`);
    }
  }
  return fuzzyChanges;
}

/** Returns whether every hunk starts and ends with at least two lines of context. */
function hasSpareContext(diff: string): boolean {
  const [, ...hunks] = diff.replace(/\n$/, '').split(/\n@@ .*\n/);
  return hunks.every((hunk) => {
    const lines = hunk.split('\n');
    return [...lines.slice(0, 2), ...lines.slice(-2)].every((line) => !/^[-+]/.test(line));
  });
}
