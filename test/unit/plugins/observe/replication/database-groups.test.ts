import assert from 'node:assert/strict';
import { DatabaseGroups } from '../../../../../src/plugins/observe/replication/database-groups.ts';
import { parseRedisInfo, toRedisServerStatus } from '../../../../../src/plugins/observe/replication/redis-info.ts';

/**
 * Records the 'replication' section of INFO. `text` has the role, the replication ID, the offset, and optionally the
 * previous replication ID, for example 'master bb 900 aa'.
 */
function recordInfo(databases: DatabaseGroups, server: string, text: string): void {
  const [role = '', history = '', offset = '', previousHistory = ''] = text.split(' ');
  const branchOffset = previousHistory === '' ? -1 : Number(offset) - 100;
  const info =
    `role:${role}\nmaster_replid:${history}\nmaster_replid2:${previousHistory || '0'.repeat(40)}\n` +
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
    const groups = createGroups(
      ['a-1', 'master aa 900'],
      ['a-2', 'slave aa 900'],
      ['b-1', 'master bb 10'],
      ['b-2', 'slave bb 10'],
    );
    assert.deepEqual(groups.serverGroups, [
      ['a-1', 'a-2'],
      ['b-1', 'b-2'],
    ]);
  });

  it('groups a promoted replica with its old master, in either order', () => {
    const oldMaster = ['a-1', 'master aa 900'] as const;
    const promoted = ['a-2', 'master bb 950 aa'] as const;
    assert.deepEqual(createGroups(oldMaster, promoted).serverGroups, [['a-1', 'a-2']]);
    assert.deepEqual(createGroups(promoted, oldMaster).serverGroups, [['a-2', 'a-1']]);
    // Two promotions happened before the first poll, and another server has the history between them.
    const promotedTwice = createGroups(['a-3', 'master cc 990 bb'], oldMaster, promoted);
    assert.deepEqual(promotedTwice.serverGroups, [['a-3', 'a-1', 'a-2']]);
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
    const groups = new DatabaseGroups(true);
    recordInfo(groups, 'a-1', 'master aa 900');
    recordInfo(groups, 'b-1', 'master bb 10');
    assert.deepEqual(groups.serverGroups, []);
  });
});
