import assert from 'node:assert/strict';
import { parseRedirect, parseShardView } from '../../../../src/lab/database/redis-cluster.ts';

describe('Redis Cluster responses', () => {
  it('parses redirects to IPv4 and IPv6 addresses, and to the same host', () => {
    assert.deepEqual(parseRedirect('MOVED 1 10.0.0.2:6379'), { host: '10.0.0.2', port: 6379, isTemporary: false });
    assert.deepEqual(parseRedirect('ASK 1 2001:db8::2:7000'), { host: '2001:db8::2', port: 7000, isTemporary: true });
    assert.equal(parseRedirect('MOVED 1 :6380')?.host, '');
    for (const text of ['MOVED 1 a:0', 'MOVED 1 a:70000', 'MOVED', 'ERR MOVED 1 a:1']) {
      assert.equal(parseRedirect(text), undefined, text);
    }
  });

  const view = (self: string, slot: number) => {
    const lines = [
      'a 10.0.0.1:6379@16379 master - 0 0 1 connected 0-99 200 [7->-b]',
      'b 10.0.0.2:6379@16379 master - 0 0 2 connected 100-199',
      'c 10.0.0.3:6379@16379 slave a 0 0 1 connected',
    ].map((line) => (line.startsWith(self) ? line.replace(/master|slave/u, 'myself,$&') : line));
    const { owner, hasCopy, isMoving } = parseShardView(`${lines.join('\n')}\n`, slot);
    return [owner, hasCopy, isMoving];
  };

  it('finds the owner of a slot and its replicas', () => {
    assert.deepEqual(view('a', 99), ['a', true, false]);
    assert.deepEqual(view('c', 200), ['a', true, false]);
    assert.deepEqual(view('c', 100), ['b', false, false]);
    assert.deepEqual(view('a', 201), [null, false, false]);
  });

  it('notices a migration only for the slot itself', () => {
    assert.deepEqual(view('a', 7), ['a', true, true]);
    assert.deepEqual(view('a', 70), ['a', true, false]);
  });

  it('rejects a list without the member itself', () => {
    assert.throws(() => view('z', 1), /does not list the member itself/);
  });
});
