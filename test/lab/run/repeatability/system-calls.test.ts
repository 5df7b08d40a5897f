import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { runOnLinuxNodes } from './inline-lab.ts';

const PROGRAM = readFileSync(new URL('system-calls.pl', import.meta.url)).toString('base64');

describe('system calls that are answered without a switch to the embedded kernel', function () {
  this.timeout(300_000);

  it('return what Linux returns, and let lab time pass', () => {
    const act = { as: 'a', argv: ['sh', '-c', `echo ${PROGRAM} | base64 -d | perl`] };
    const timeline = [{ id: 'calls', at: '0s', act }];
    const run = runOnLinuxNodes({}, { name: 'system-calls', timeline, recovery: '1s' });
    run.assertCompleted();
    assert.deepEqual(run.actionOutput('calls').trim().split('\n'), [
      'masks 0 200 a00 800',
      'kernel a00',
      'delivered 0 1',
      'errors 14 22 22',
      'ready 0 0 error14 error22 1 1 0 0 1',
      'loop 9',
    ]);
  });
});
