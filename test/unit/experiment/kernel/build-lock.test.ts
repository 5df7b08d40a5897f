import { strict as assert } from 'node:assert';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { lockDirectory } from '../../../../src/experiment/kernel/build/build-lock.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('kernel build lock', () => {
  const directory = useTempDirectory();

  it('makes the second caller wait, and reports the holder', async () => {
    const first = await lockDirectory(directory.path(), () => assert.fail('the lock should be free'));
    let holderPid = '';
    let notify = (): void => undefined;
    const waiting = new Promise<void>((resolve) => (notify = resolve));
    const second = lockDirectory(directory.path(), (holder) => {
      holderPid = holder;
      notify();
    });
    await waiting;
    assert.equal(holderPid, String(process.pid));
    first.release();
    (await second).release();
  });

  it('is held until the last process that inherited it exits', async () => {
    const lock = await lockDirectory(directory.path(), () => assert.fail('the lock should be free'));
    const step = spawn('sleep', ['1000'], { stdio: ['ignore', 'ignore', 'ignore', lock.fd] });
    lock.release();
    let notify = (): void => undefined;
    const waiting = new Promise<void>((resolve) => (notify = resolve));
    const next = lockDirectory(directory.path(), () => notify());
    await waiting;
    step.kill('SIGKILL');
    await once(step, 'exit');
    (await next).release();
  });
});
