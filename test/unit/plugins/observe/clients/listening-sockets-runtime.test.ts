import assert from 'node:assert/strict';
import {
  parseListeningPaths,
  parseRedisAddress,
} from '../../../../../src/plugins/observe/clients/listening-sockets-runtime.ts';

describe('listening sockets', () => {
  it('finds the paths of listening sockets', () => {
    const table = [
      'Num       RefCount Protocol Flags    Type St Inode Path',
      '0000000000000000: 00000002 00000000 00010000 0001 01  4242 /tmp/.s.PGSQL.5433',
      '0000000000000000: 00000003 00000000 00000000 0001 03  4243 /tmp/.s.PGSQL.5434',
      '0000000000000000: 00000002 00000000 00010000 0001 01  4244 @cmap',
      '0000000000000000: 00000003 00000000 00000000 0001 03 14245',
    ];
    assert.deepEqual(parseListeningPaths(table.join('\n')), ['/tmp/.s.PGSQL.5433']);
  });

  it('reads the port of a Redis server or sentinel from its process title', () => {
    assert.equal(parseRedisAddress('/usr/bin/redis-server *:6380', 'server').port, 6380);
    assert.equal(parseRedisAddress('redis-server 0.0.0.0:6380 [cluster]', 'server').port, 6380);
    assert.equal(parseRedisAddress('redis-server *:26379 [sentinel]', 'server'), null);
    assert.equal(parseRedisAddress('redis-server *:26379 [sentinel]', 'sentinel').port, 26379);
    assert.equal(parseRedisAddress('redis-cli -h a:6379', 'server'), null);
  });
});
