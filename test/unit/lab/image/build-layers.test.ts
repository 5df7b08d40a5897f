import assert from 'node:assert/strict';
import { readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { makeManDirectories, removeEmptyManDirectories } from '../../../../src/lab/image/build/man-directories.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('man directories for added packages', () => {
  const directory = useTempDirectory();

  it('keeps a directory in which a package script created a link', () => {
    const root = directory.path();
    makeManDirectories(root);
    symlinkSync('/etc/alternatives/java.1.gz', join(root, 'usr/share/man/man1/java.1.gz'));
    removeEmptyManDirectories(root);
    assert.deepEqual(readdirSync(join(root, 'usr/share/man')), ['man1']);
  });

  it('leaves no directory in a layer whose packages used none', () => {
    const root = directory.path();
    makeManDirectories(root);
    removeEmptyManDirectories(root);
    assert.deepEqual(readdirSync(join(root, 'usr/share')), []);
  });
});
