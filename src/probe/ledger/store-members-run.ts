import { setTimeout as sleep } from 'node:timers/promises';
import { groupBy } from '../../group-by.ts';
import { socketAddress, type SocketAddress } from '../../host/socket-address.ts';
import { isOff, type StartedLab } from '../../lab/lab.ts';
import { runsText } from '../../ledger/runs.ts';
import type { WatchContext } from '../../observe/watch.ts';
import type { StoreContent } from '../../record/ledger-events.ts';
import type { StoreAdapter, StoredRecord } from '../../store/store.ts';
import { targetAddress } from '../ends-run.ts';
import { StoreConnection } from './store-connection-run.ts';

export interface Members {
  readonly members: readonly string[];
  readonly port: number;
  /** ns; how long they may take to hold the same */
  readonly settle: number;
  readonly adapter: StoreAdapter;
  /** what the records stand under in the store */
  readonly ledger: string;
  readonly context: WatchContext;
}

const AGAIN_EVERY_MS = 500;
const MOST_MS = 10_000;
/** IPv4 last: the last problem is the one that is told, and a node may have no IPv6. */
const LOOPBACKS = [socketAddress('::1'), socketAddress('127.0.0.1')];

/** What each member holds, asked in its own node, until all hold the same or their time is over. */
export async function readMembers(options: Members): Promise<readonly StoreContent[]> {
  const { members, settle, context } = options;
  const untilNs = context.room.now() + settle;
  for (;;) {
    const contents = await Promise.all(members.map((member) => readMember(member, options)));
    const isOver = context.room.now() >= untilNs || context.signal.aborted;
    if (isOver || isSettled(contents)) return contents;
    await sleep(AGAIN_EVERY_MS);
  }
}

/** Where a member may listen for those in its own node. */
export function memberAddresses(lab: StartedLab, member: string): readonly SocketAddress[] {
  return [targetAddress(lab, { from: member, to: member }), ...LOOPBACKS];
}

function isSettled(contents: readonly StoreContent[]): boolean {
  const texts = new Set(contents.map(({ records }) => JSON.stringify(records)));
  return texts.size <= 1 && !texts.has('null');
}

async function readMember(member: string, options: Members): Promise<StoreContent> {
  const { port, adapter, ledger, context } = options;
  const { id, lab, room } = context;
  const node = lab.node(member);
  const base = { type: 'store-content', ledger: id, member, since: room.now() } as const;
  if (isOff(node)) return { ...base, records: null, problem: 'the node is powered off' };
  let problem = '';
  for (const target of memberAddresses(lab, member)) {
    const connection = new StoreConnection(node, adapter, ledger);
    const giveUp = setTimeout(() => {
      connection.close();
    }, MOST_MS);
    try {
      const session = await connection.session([{ target, port }]);
      return { ...base, records: recordsByClient(await session.records()) };
    } catch (error) {
      problem = connection.answerOf(error).problem;
    } finally {
      clearTimeout(giveUp);
      connection.close();
    }
  }
  return { ...base, records: null, problem };
}

function recordsByClient(records: readonly StoredRecord[]): Readonly<Record<string, string>> {
  const clients = [...groupBy(records, ({ client }) => client)].sort(([a], [b]) =>
    a < b ? -1 : 1,
  );
  return Object.fromEntries(
    clients.map(([client, own]) => [client, runsText(own.map(({ record }) => record))]),
  );
}
