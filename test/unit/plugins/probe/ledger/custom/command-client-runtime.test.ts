import assert from 'node:assert/strict';
import { CommandClient } from '../../../../../../src/plugins/probe/ledger/custom/command-client-runtime.ts';

/** Returns the outcome of a read whose command prints `stdout`, and exits with a code in `not-applied`. */
async function readAndFail(stdout: string) {
  const launcher = {
    start(_argv, _env, onOutput: (chunk: Buffer) => void) {
      if (stdout !== '') onOutput(Buffer.from(stdout));
      const ended = Promise.resolve({ code: 7, signal: null, isInterrupted: false });
      return { ended, closeInput: () => undefined, getStderrTail: () => '' };
    },
  };
  const store = { append: ['push'], read: ['pop'], 'not-applied': [7], 'final-read': 'drain' } as const;
  const client = new CommandClient(launcher as never, store as never, 'orders');
  return (await client.request({ type: 'read' }, { member: 'db', address: '10.0.0.1' }, 1e9)).told;
}

describe('a ledger client made of commands', () => {
  it('acknowledges an append when it exits, even if a background process keeps the output open', async () => {
    const child = {
      exited: Promise.resolve({ code: 0, signal: null, isInterrupted: false }),
      ended: new Promise(() => undefined),
      closeInput: () => undefined,
      getStderrTail: () => '',
      kill: () => undefined,
    };
    const client = new CommandClient({ start: () => child } as never, { append: ['push'] } as never, 'orders');
    const reply = await client.request({ type: 'add', element: 'c-1' }, { member: 'db', address: '10.0.0.1' }, 1e8);
    assert.equal(reply.told, 'acked');
  });

  it('counts a failed read as unknown if it has printed records', async () => {
    assert.equal(await readAndFail(''), 'failed');
    assert.equal(await readAndFail('client-1\n'), 'unknown');
  });
});
