import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Socket } from 'node:net';
import type { LabEvent, StartedNode } from '../../../../src/lab/lab.ts';
import type { WatchContext } from '../../../../src/observe/watch.ts';
import { ProbeSession } from '../../../../src/probe/requests/session-runtime.ts';

/** Returns an open session from the node `client`, which is powered on during every request. */
function openSession() {
  const values = new Map<string, unknown>();
  const listeners: ((event: LabEvent) => void)[] = [];
  const context = {
    id: 'ssh',
    linkNamespace: { now: () => 0 },
    set: (path: string, value: unknown) => values.set(path, value),
    onLabEvent: (listener: (event: LabEvent) => void) => listeners.push(listener),
  } as unknown as WatchContext;
  const client = { name: 'client', power: { isOn: true } } as unknown as StartedNode;
  const session = new ProbeSession(context, client, () => new Socket());
  const { socket } = session;
  socket.emit('connect');
  const send = session.serialize(() => Promise.resolve('timeout'));
  return {
    values,
    socket,
    request: () => send(new AbortController().signal),
    powerCycle(node: string) {
      for (const listener of listeners) listener({ type: 'node-down', node });
    },
  };
}

describe('a session and node-stop', () => {
  it('is lost if its client was off between two requests', async () => {
    const session = openSession();
    const closed = once(session.socket, 'close');
    session.powerCycle('client');
    assert.equal(await session.request(), 'closed');
    await closed;
    assert.equal(session.values.get('ssh.lost'), 1);
    assert.equal(await session.request(), 'timeout');
  });

  it('stays open if another node was off', async () => {
    const session = openSession();
    session.powerCycle('router');
    assert.equal(await session.request(), 'timeout');
    assert.equal(session.socket.destroyed, false);
  });
});
