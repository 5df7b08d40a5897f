import assert from 'node:assert/strict';
import type { ShardView } from '../../../../../src/lab/database/database.ts';
import { selectShardMembers } from '../../../../../src/plugins/probe/ledger/shard-members.ts';

/** Returns 'read' or the problem for each selected member. By default, a member has a copy and sees 'a' as the owner. */
function select(views: Record<string, Partial<ShardView> | 'silent'>) {
  const readings = Object.entries(views).map(([member, view]) => {
    const base = { type: 'store-content', ledger: 'orders', member, since: 0 } as const;
    if (view === 'silent') return { content: { ...base, records: null, problem: 'refused' } };
    const defaults = { shard: 'slot 1', self: member, owner: 'a', hasCopy: true, isMoving: false };
    return { content: { ...base, records: {} }, view: { ...defaults, ...view } };
  });
  return selectShardMembers(readings).map(({ member, records, problem }) => `${member}: ${records ? 'read' : problem}`);
}

describe('the members of a sharded database', () => {
  it('drops other shards, but keeps a member that did not answer', () => {
    assert.deepEqual(select({ a: {}, b: {}, c: { hasCopy: false }, d: 'silent' }), [
      'a: read',
      'b: read',
      'd: refused',
    ]);
  });

  const uncertain = {
    'disagree on the owner': { a: {}, b: { owner: 'c', hasCopy: false } },
    'b knows no owner': { a: {}, b: { owner: null, hasCopy: false } },
    'still being migrated': { a: {}, b: { isMoving: true, hasCopy: false } },
    "is not in 'members'": { b: {}, c: { hasCopy: false } },
  };
  for (const [reason, views] of Object.entries(uncertain)) {
    it(`counts all members as unread with the reason "${reason}"`, () => {
      assert.deepEqual(
        select(views).map((text) => text.includes(reason)),
        [true, true],
      );
    });
  }
});
