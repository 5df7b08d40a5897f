import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Socket } from 'node:net';
import type { LabEvent, StartedNode } from '../../../../../src/lab/drivers/lab.ts';
import type { WatchContext } from '../../../../../src/plugins/observe/watch.ts';
import { ProbeSession } from '../../../../../src/plugins/probe/requests/session-runtime.ts';

/** Returns an open session from the node `client`, which is powered on during every request. */
function openSession(sendRequest = () => Promise.resolve('timeout')) {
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
  const send = session.serialize(sendRequest);
  return {
    values,
    socket,
    request: (signal = new AbortController().signal) => send(signal),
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

describe('a request that is due while another one is pending', () => {
  function openSlowSession() {
    const responders = [];
    return { responders, ...openSession(() => new Promise((resolve) => responders.push(resolve))) };
  }

  for (const result of [null, 'reset']) {
    it(`is not sent, and shares the result ${result}`, async () => {
      const { request, responders } = openSlowSession();
      const requests = [request(), request(), request()];
      assert.equal(responders.length, 1);
      responders[0](result);
      assert.deepEqual(await Promise.all(requests), [result, result, result]);
    });
  }

  it('is stalled from the timeout of that request until its late response', async () => {
    const { request, responders } = openSlowSession();
    const timeout = new AbortController();
    const [first, second] = [request(timeout.signal), request()];
    timeout.abort();
    assert.deepEqual([await second, await request()], ['stalled', 'stalled']);
    responders[0](null);
    await first;
    void request();
    assert.equal(responders.length, 2);
  });
});
