import assert from 'node:assert/strict';
import { runActionCommand } from '../../../../../src/experiment/engine/timeline/action-runner.ts';
import type { StartedLab } from '../../../../../src/lab/drivers/lab.ts';

describe('an action that is killed', () => {
  const action = { node: 'r1', argv: ['sleep', '9'], rc: 0, withinNs: 1e9 };
  const exec = () => Promise.resolve({ code: null, signal: 'SIGKILL', stdout: '', stderr: '' });
  const lab = { node: () => ({ exec }) } as unknown as StartedLab;
  const killAfter = (ns: number) => runActionCommand(action, lab, new AbortController().signal, () => ns);

  it('names the timeout if it has expired', async () => {
    const problem = "did not finish within 1s, so chaos killed it; increase 'within'";
    assert.deepEqual(await killAfter(1e9), { rc: null, output: '', problem });
  });

  it('names the signal if it was killed earlier', async () => {
    assert.deepEqual(await killAfter(0.5e9), { rc: null, output: '', problem: 'killed by SIGKILL' });
  });
});
