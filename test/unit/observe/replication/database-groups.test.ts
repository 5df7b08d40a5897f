import assert from 'node:assert/strict';
import { DatabaseGroups } from '../../../../src/observe/replication/database-groups.ts';
import { parseRedisInfo, toRedisServerStatus } from '../../../../src/observe/replication/redis-info.ts';

/** Records the 'replication' section of INFO, abbreviated as 'master aa 900', 'master bb 900 aa' or 'slave aa 900'. */
function recordInfo(databases: DatabaseGroups, server: string, text: string): void {
  const [role = '', history = '', offset = '', before = ''] = text.split(' ');
  const branchOffset = before === '' ? -1 : Number(offset) - 100;
  const info =
    `role:${role}\nmaster_replid:${history}\nmaster_replid2:${before || '0'.repeat(40)}\n` +
    `master_repl_offset:${offset}\nslave_repl_offset:${offset}\nsecond_repl_offset:${String(branchOffset)}\n`;
  const status = toRedisServerStatus(parseRedisInfo(info));
  assert.ok(status !== null);
  databases.record(server, status);
}

function createGroups(...responses: readonly (readonly [server: string, text: string])[]): DatabaseGroups {
  const databases = new DatabaseGroups(false);
  for (const [server, text] of responses) recordInfo(databases, server, text);
  return databases;
}

describe('DatabaseGroups with Redis', () => {
  it('separates masters that share no history', () => {
    const two = createGroups(
      ['a-1', 'master aa 900'],
      ['a-2', 'slave aa 900'],
      ['b-1', 'master bb 10'],
      ['b-2', 'slave bb 10'],
    );
    assert.deepEqual(two.serverGroups, [
      ['a-1', 'a-2'],
      ['b-1', 'b-2'],
    ]);
  });

  it('groups a promoted replica with its old master, in either order', () => {
    const old = ['a-1', 'master aa 900'] as const;
    const promoted = ['a-2', 'master bb 950 aa'] as const;
    assert.deepEqual(createGroups(old, promoted).serverGroups, [['a-1', 'a-2']]);
    assert.deepEqual(createGroups(promoted, old).serverGroups, [['a-2', 'a-1']]);
    // Two promotions happened before the first poll, and another server has the history between them.
    const twice = createGroups(['a-3', 'master cc 990 bb'], old, promoted);
    assert.deepEqual(twice.serverGroups, [['a-3', 'a-1', 'a-2']]);
  });

  it('keeps the database of a master that restarts with an empty history', () => {
    const groups = createGroups(['a-1', 'master aa 900'], ['a-2', 'slave aa 900'], ['a-1', 'master cc 0']);
    recordInfo(groups, 'a-2', 'master bb 950 aa');
    assert.deepEqual(groups.serverGroups, [['a-1', 'a-2']]);
  });

  it('waits for a replica that has copied nothing yet, and follows a replica that changes its master', () => {
    const groups = createGroups(['a-1', 'master aa 900'], ['a-2', 'slave xx 1'], ['b-1', 'master bb 9']);
    assert.deepEqual(groups.serverGroups, [['a-1'], ['b-1']]);
    recordInfo(groups, 'a-2', 'slave bb 9');
    assert.deepEqual(groups.serverGroups, [['a-1'], ['b-1', 'a-2']]);
  });

  it('does not group by history if the scenario lists the servers', () => {
    const named = new DatabaseGroups(true);
    recordInfo(named, 'a-1', 'master aa 900');
    recordInfo(named, 'b-1', 'master bb 10');
    assert.deepEqual(named.serverGroups, []);
  });
});
