import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { runExecLines } from '../../../src/lab/exec-lines.ts';

describe('runExecLines', () => {
  afterEach(() => mock.restoreAll());

  it('kills a line that does not exit, and suggests running it in the background', async () => {
    let nowMs = 0;
    mock.method(performance, 'now', () => nowMs);
    const events = [];
    const exec = (argv, { timeoutMs }) => {
      if (argv[0] === 'tail') nowMs += timeoutMs;
      const ended = argv[0] === 'tail' ? { code: null, signal: 'SIGKILL' } : { code: 0, signal: null };
      return Promise.resolve({ argv, ...ended, stdout: '', stderr: '' });
    };
    const lines = [
      ['tail', '-f', '/dev/null'],
      ['sysctl', '-p'],
    ];
    const node = { name: 'a', topology: { exec: lines }, exec };
    await runExecLines(node, { onEvent: (event) => events.push(event) });
    assert.equal(events.length, 1);
    assert.match(events[0].message, /^tail -f \/dev\/null: did not exit within 6 min; .*&'$/);
  });
});
