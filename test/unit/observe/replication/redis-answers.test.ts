import assert from 'node:assert/strict';
import { infoOf, serverOf, WriteCount } from '../../../../src/observe/replication/redis-answers.ts';

describe('Redis INFO parsing', () => {
  it('reads the branch position of a master that was a replica before', () => {
    const text =
      '# Replication\r\nrole:master\r\nmaster_replid:bb\r\nmaster_replid2:aa\r\n' +
      'master_repl_offset:900\r\nsecond_repl_offset:501\r\n';
    assert.deepEqual(serverOf(infoOf(text)), {
      ...{ role: 'primary', history: 'bb', position: 900 },
      branches: new Map([['aa', 500]]),
    });
  });

  it('reads a replica', () => {
    const text = 'role:slave\nmaster_replid:aa\nslave_repl_offset:70\nsecond_repl_offset:-1\n';
    const seen = serverOf(infoOf(text));
    assert.deepEqual([seen?.role, seen?.position, seen?.branches.size], ['replica', 70, 0]);
  });

  it('returns null for an empty response', () => {
    assert.equal(serverOf(infoOf('')), null);
  });

  it('detects writes since the last poll, and ignores no-op commands and saves', () => {
    const count = new WriteCount();
    const look = (calls: number, changes: number, saves = 0, run = 'a'): number => {
      const text = `run_id:${run}\ncmdstat_set:calls=${String(calls)},usec=1\ncmdstat_publish:calls=${String(calls * 7)}\n`;
      const saved = `rdb_changes_since_last_save:${String(changes)}\nrdb_saves:${String(saves)}`;
      return count.read(infoOf(text + saved), new Set(['set', 'del']));
    };
    const first = look(3, 2);
    assert.equal(look(3, 2), first);
    // one that found nothing to do; then a save
    assert.equal(look(4, 2), first);
    assert.equal(look(4, 0, 1), first);
    const second = look(5, 1, 1);
    assert.notEqual(second, first);
    // as many changes as before, after another save
    const third = look(6, 1, 2);
    assert.notEqual(third, second);
    // started again, and as far as before
    assert.notEqual(look(6, 1, 2, 'b'), third);
  });
});
