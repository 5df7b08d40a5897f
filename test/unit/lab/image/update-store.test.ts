import assert from 'node:assert/strict';
import { closeSync, mkdirSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { tryLock } from '../../../../src/base/linux/fs/file-lock.ts';
import { updateStore } from '../../../../src/lab/image/store/update-store.ts';
import { userStorePath } from '../../../../src/lab/image/store/store.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('updateStore', () => {
  const directory = useTempDirectory();

  it("stops waiting for another process's lock once the image exists", async () => {
    const environment = { XDG_CACHE_HOME: join(directory.path(), 'cache') };
    const store = userStorePath(environment);
    mkdirSync(store, { recursive: true });
    const otherProcessLock = openSync(join(store, 'lock'), 'a+', 0o600);
    assert.equal(tryLock(otherProcessLock), 'acquired');
    const messages: string[] = [];
    let polls = 0;
    await updateStore(
      { environment, progress: (line) => messages.push(line) },
      () => assert.fail('the lock must not be acquired'),
      () => (polls += 1) === 2,
    );
    closeSync(otherProcessLock);
    assert.equal(polls, 2);
    assert.deepEqual(messages, ['waiting for another process that is building images']);
  });
});
