import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../errors/chaos-error.ts';
import { toSocketAddress } from '../linux/socket/socket-address.ts';
import { waitUntilConnected, connectTcpFrom } from '../linux/socket/tcp-socket.ts';
import { databaseKinds } from '../database/registry.ts';
import type { DatabaseAdapter, DatabaseSession } from '../database/database.ts';
import type { UndoActionOf } from './undo-action.ts';
import type { UndoNode, UndoContext } from './undo-context.ts';

/** Replication takes some time. This stays below the 20 s timeout of a journal step. */
const TOTAL_TIMEOUT_MS = 15_000;
const RESPONSE_TIMEOUT_MS = 4000;
const RETRY_INTERVAL_MS = 500;

type RemoveRecordsUndo = UndoActionOf<'remove-records'>;

/** 'held' means that the member still has records. `problem` is the reason why it could not be queried. */
type RecordRemovalStatus = 'none' | 'held' | { readonly problem: string };

/**
 * Removes a ledger's records on every database member, until none has any left. Writable members delete them, and the
 * others replicate the deletion.
 * @throws if records remain, or no member could be queried
 */
export async function removeRecords(
  action: RemoveRecordsUndo,
  context: UndoContext,
): Promise<string> {
  const adapter = await databaseKinds[action.store].load();
  const deadlineMs = performance.now() + TOTAL_TIMEOUT_MS;
  for (;;) {
    const statuses = new Map<string, RecordRemovalStatus>();
    // Run sequentially, because concurrent deletions on Galera members would conflict.
    for (const { node: nodeRef, addresses } of action.members) {
      const node = await context.node(nodeRef);
      statuses.set(
        nodeRef.name,
        node.absent === true
          ? { problem: node.reason }
          : await removeFromNode(node, addresses, action, adapter),
      );
    }
    const all = [...statuses.values()];
    const isGone = all.includes('none') && !all.includes('held');
    if (isGone) return `${[...statuses.keys()].join(', ')}: records of ${action.ledger} removed`;
    if (performance.now() > deadlineMs)
      throw new Error(
        `could not remove the records of ${action.ledger}: ${formatStatuses(statuses)}`,
      );
    await sleep(RETRY_INTERVAL_MS);
  }
}

function formatStatuses(statuses: ReadonlyMap<string, RecordRemovalStatus>): string {
  return [...statuses]
    .map(([name, each]) => {
      if (typeof each === 'object') return `${name}: ${each.problem}`;
      return each === 'held' ? `${name} still has them` : `${name} has none`;
    })
    .join(', ');
}

async function removeFromNode(
  node: UndoNode,
  addresses: readonly string[],
  { ledger, port }: RemoveRecordsUndo,
  adapter: DatabaseAdapter,
): Promise<RecordRemovalStatus> {
  let problem = 'it has no address';
  for (const address of addresses) {
    let socket: Socket | undefined;
    const timeout = setTimeout(
      () => socket?.destroy(new Error('no response')),
      RESPONSE_TIMEOUT_MS,
    );
    try {
      socket = connectTcpFrom(node, { target: toSocketAddress(address), port });
      await waitUntilConnected(socket);
      const session = await adapter.open(socket, ledger);
      return await removeInSession(session, adapter);
    } catch (error) {
      problem = adapter.classifyError(error)?.problem ?? errorMessage(error);
    } finally {
      clearTimeout(timeout);
      socket?.destroy();
    }
  }
  return { problem };
}

async function removeInSession(
  session: DatabaseSession,
  adapter: DatabaseAdapter,
): Promise<RecordRemovalStatus> {
  try {
    await session.removeData();
  } catch (error) {
    // A replica rejects writes. Another member deletes the records.
    if (adapter.classifyError(error) === undefined) throw error;
  }
  try {
    return (await session.records()).length === 0 ? 'none' : 'held';
  } finally {
    session.close();
  }
}
