import { strict as assert } from 'node:assert';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { findPrebuiltDirectories } from '../../../../../src/base/linux/paths/prebuilt.ts';
import { useTempDirectory } from '../../../../scratch.ts';

describe('findPrebuiltDirectories', () => {
  const directory = useTempDirectory();
  const name = `chaos-orchestrator-kernel-${process.platform}-${process.arch}`;

  it('searches node_modules in the checkout and its ancestors, nearest first', () => {
    const checkout = join(directory.path(), 'work', 'checkout');
    const directories = [checkout, directory.path()].map((parent) => join(parent, 'node_modules', name));
    for (const path of directories) mkdirSync(path, { recursive: true });
    assert.deepEqual(findPrebuiltDirectories('kernel', checkout), directories);
    assert.deepEqual(findPrebuiltDirectories('images', checkout), []);
  });
});
