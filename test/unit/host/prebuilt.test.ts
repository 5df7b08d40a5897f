import { strict as assert } from 'node:assert';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { prebuilt } from '../../../src/host/prebuilt.ts';
import { scratch } from '../../scratch.ts';

describe('findPrebuiltDirectories', () => {
  const directory = scratch();
  const name = `chaos-orchestrator-kernel-${process.platform}-${process.arch}`;

  it('searches node_modules in the checkout and its ancestors, nearest first', () => {
    const checkout = join(directory.path(), 'work', 'checkout');
    const places = [checkout, directory.path()].map((at) => join(at, 'node_modules', name));
    for (const place of places) mkdirSync(place, { recursive: true });
    assert.deepEqual(prebuilt('kernel', checkout), places);
    assert.deepEqual(prebuilt('images', checkout), []);
  });
});
