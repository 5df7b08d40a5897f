import { unique } from '../../../base/collections/lists.ts';
import type { ShardView } from '../../../lab/database/database.ts';
import type { DatabaseContentEvent } from '../../../model/events/ledger-events.ts';

export interface MemberReading {
  readonly content: DatabaseContentEvent;
  /** Absent if the database has no shards, or if the member did not answer. */
  readonly view?: ShardView | undefined;
}

/**
 * Drops the members that belong to other shards. A member that did not answer is kept, because it may hold the ledger.
 * If it is uncertain which members must have the records, all members count as unread.
 */
export function selectShardMembers(readings: readonly MemberReading[]): readonly DatabaseContentEvent[] {
  const problem = findOwnershipProblem(readings);
  if (problem === undefined)
    return readings.filter(({ view }) => view?.hasCopy !== false).map(({ content }) => content);
  return readings.map(({ content, view }) => (view === undefined ? content : { ...content, records: null, problem }));
}

function findOwnershipProblem(readings: readonly MemberReading[]): string | undefined {
  const views = readings.flatMap(({ content: { member }, view }) => (view === undefined ? [] : [{ member, ...view }]));
  if (views[0] === undefined) return undefined;
  const { shard, owner } = views[0];
  const ownerless = views.find((view) => view.owner === null);
  if (ownerless !== undefined) return `${ownerless.member} knows no owner of ${shard}`;
  if (views.some(({ isMoving }) => isMoving)) return `${shard} is still being migrated`;
  if (unique(views.map((view) => view.owner)).length > 1) return `the members disagree on the owner of ${shard}`;
  if (views.some(({ self }) => self === owner)) return undefined;
  return views.length < readings.length
    ? `the owner of ${shard} did not answer, or is not in 'members'`
    : `the owner of ${shard} is not in 'members'`;
}
