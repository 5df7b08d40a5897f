import assert from 'node:assert/strict';
import {
  parseRedisInfo,
  toRedisServerStatus,
  RedisWriteDetector,
} from '../../../../../src/plugins/observe/replication/redis-info.ts';

describe('Redis INFO parsing', () => {
  it('reads the branch position of a master that was a replica before', () => {
    const text =
      '# Replication\r\nrole:master\r\nmaster_replid:bb\r\nmaster_replid2:aa\r\n' +
      'master_repl_offset:900\r\nsecond_repl_offset:501\r\n';
    assert.deepEqual(toRedisServerStatus(parseRedisInfo(text)), {
      role: 'primary',
      historyId: 'bb',
      position: 900,
      branchPositions: new Map([['aa', 500]]),
    });
  });

  it('reads a replica', () => {
    const text = 'role:slave\nmaster_replid:aa\nslave_repl_offset:70\nsecond_repl_offset:-1\n';
    const status = toRedisServerStatus(parseRedisInfo(text));
    assert.deepEqual([status?.role, status?.position, status?.branchPositions.size], ['replica', 70, 0]);
  });

  it('reads whether a replica is writable', () => {
    const read = (flag) =>
      toRedisServerStatus(parseRedisInfo(`role:slave\nmaster_replid:aa\nslave_repl_offset:7\nslave_read_only:${flag}`));
    assert.deepEqual([read(0).isWritableReplica, read(1).isWritableReplica], [true, undefined]);
  });

  it('returns null for an empty response', () => {
    assert.equal(toRedisServerStatus(parseRedisInfo('')), null);
  });

  it('detects writes since the last poll, and ignores no-op commands and saves', () => {
    const detector = new RedisWriteDetector();
    const poll = (calls: number, changes: number, saves = 0, run = 'a'): number => {
      const text = `run_id:${run}\ncmdstat_set:calls=${String(calls)},usec=1\ncmdstat_publish:calls=${String(calls * 7)}\n`;
      const saved = `rdb_changes_since_last_save:${String(changes)}\nrdb_saves:${String(saves)}`;
      return detector.read(parseRedisInfo(text + saved), new Set(['set', 'del']));
    };
    const first = poll(3, 2);
    assert.equal(poll(3, 2), first);
    // A command that changed nothing, and then a save.
    assert.equal(poll(4, 2), first);
    assert.equal(poll(4, 0, 1), first);
    const second = poll(5, 1, 1);
    assert.notEqual(second, first);
    // The same number of changes as before, but after another save.
    const third = poll(6, 1, 2);
    assert.notEqual(third, second);
    // The same counters as before, but after a restart.
    assert.notEqual(poll(6, 1, 2, 'b'), third);
  });
});
