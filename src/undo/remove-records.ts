import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../errors.ts';
import { socketAddress } from '../host/socket-address.ts';
import { connected, connectFrom } from '../host/stream-socket.ts';
import { stores } from '../store/registry.ts';
import type { StoreAdapter, StoreSession } from '../store/store.ts';
import type { UndoActOf } from './undo-act.ts';
import type { UndoNode, UndoPlace } from './undo-place.ts';

/** Replicas need a while to hear of it. A step of the journal has 20 s. */
const WITHIN_MS = 15_000;
const ANSWERS_WITHIN_MS = 4000;
const AGAIN_EVERY_MS = 500;

type Records = UndoActOf<'remove-records'>;

/** 'held': it still has some; else why it could not be asked */
type Found = 'none' | 'held' | { readonly problem: string };

/**
 * Have every member of a store remove the records of a ledger, until none of them holds any: whoever takes writes does it, and
 * the others copy it.
 * @throws when some are left, or no member could be asked
 */
export async function removeRecords(act: Records, place: UndoPlace): Promise<string> {
  const adapter = await stores[act.store].load();
  const untilMs = performance.now() + WITHIN_MS;
  for (;;) {
    const found = new Map<string, Found>();
    // one after the other: members of a Galera cluster would get in each other's way
    for (const { node: mark, addresses } of act.members) {
      const node = await place.node(mark);
      found.set(
        mark.name,
        node.absent === true
          ? { problem: node.why }
          : await removeIn(node, addresses, act, adapter),
      );
    }
    const all = [...found.values()];
    const isGone = all.includes('none') && !all.includes('held');
    if (isGone) return `${[...found.keys()].join(', ')}: records of ${act.ledger} removed`;
    if (performance.now() > untilMs)
      throw new Error(`could not remove the records of ${act.ledger}: ${textOf(found)}`);
    await sleep(AGAIN_EVERY_MS);
  }
}

function textOf(found: ReadonlyMap<string, Found>): string {
  return [...found]
    .map(([name, each]) => {
      if (typeof each === 'object') return `${name}: ${each.problem}`;
      return each === 'held' ? `${name} still has them` : `${name} has none`;
    })
    .join(', ');
}

async function removeIn(
  node: UndoNode,
  addresses: readonly string[],
  { ledger, port }: Records,
  adapter: StoreAdapter,
): Promise<Found> {
  let problem = 'it has no address';
  for (const address of addresses) {
    let socket: Socket | undefined;
    const giveUp = setTimeout(() => socket?.destroy(new Error('no response')), ANSWERS_WITHIN_MS);
    try {
      socket = connectFrom(node, { target: socketAddress(address), port });
      await connected(socket);
      const session = await adapter.open(socket, ledger);
      return await removeBy(session, adapter);
    } catch (error) {
      problem = adapter.answerOf(error)?.problem ?? messageOf(error);
    } finally {
      clearTimeout(giveUp);
      socket?.destroy();
    }
  }
  return { problem };
}

async function removeBy(session: StoreSession, adapter: StoreAdapter): Promise<Found> {
  try {
    await session.forget();
  } catch (error) {
    // a replica takes no writes: another member does it
    if (adapter.answerOf(error) === undefined) throw error;
  }
  try {
    return (await session.records()).length === 0 ? 'none' : 'held';
  } finally {
    session.close();
  }
}
