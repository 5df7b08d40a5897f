import assert from 'node:assert/strict';
import { closeSync, mkdirSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { tryLock } from '../../../src/host/file-lock.ts';
import { inStore } from '../../../src/image/in-store.ts';
import { ownStore } from '../../../src/image/store.ts';
import { scratch } from '../../scratch.ts';

describe('updateStore', () => {
  const directory = scratch();

  it("stops waiting for another process's lock once the image exists", async () => {
    const environment = { XDG_CACHE_HOME: join(directory.path(), 'cache') };
    const store = ownStore(environment);
    mkdirSync(store, { recursive: true });
    const other = openSync(join(store, 'lock'), 'a+', 0o600);
    assert.equal(tryLock(other), 'ours');
    const said: string[] = [];
    let looks = 0;
    await inStore(
      { environment, progress: (line) => said.push(line) },
      () => assert.fail('the lock must not be acquired'),
      () => (looks += 1) === 2,
    );
    closeSync(other);
    assert.equal(looks, 2);
    assert.deepEqual(said, ['waiting for another process that is building images']);
  });
});
