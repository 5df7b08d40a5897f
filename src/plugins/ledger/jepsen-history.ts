import { maxOf, minOf } from '../../base/collections/lists.ts';
import type { LedgerLog, LedgerRequestEvent } from './ledger-log.ts';
import { parseMemberContents } from './record-outcomes.ts';

/** An entry of a Jepsen history. `client`, `member` and `record` are additions, which Jepsen's checkers ignore. */
export interface JepsenOperation {
  readonly index: number;
  /** Nanoseconds since the start of the run. */
  readonly time: number;
  readonly process: number;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly f: 'add' | 'read' | 'write';
  readonly value: number | string | null | readonly number[];
  readonly client?: string;
  readonly member?: string;
  readonly record?: number;
}

type UnnumberedOperation = Omit<JepsenOperation, 'index'>;

/** Clients write and read only strings, so a number cannot be one of their values. */
const EMPTY_REGISTER = 0;

const COMPLETION_TYPES = { acked: 'ok', failed: 'fail', unknown: 'info' } as const;

/**
 * Returns a function for each history of a ledger that builds it: 'set' for the records, and one history per register,
 * because Jepsen's checkers take one object at a time.
 * @param startNs the start of the run, on the clock of the events
 */
export function listJepsenHistories(
  log: LedgerLog,
  startNs: number,
): ReadonlyMap<string, () => readonly JepsenOperation[]> {
  const histories = new Map([['set', () => numberOperations(buildSetHistory(log), startNs)]]);
  // An incomplete log may lack the write of a value that was read, and the answers of a broken client prove nothing.
  if (log.closedNs === null || log.problem?.scope === 'run') return histories;
  const accesses = log.requests.filter((request) => request.does !== 'append');
  for (const [register, requests] of Map.groupBy(accesses, (request) => request.register)) {
    histories.set(register, () => numberOperations(buildRegisterHistory(requests, startNs), startNs));
  }
  return histories;
}

/** For Knossos, a read of null has an unknown value and fits every state. So an empty register needs its own value. */
function buildRegisterHistory(
  requests: readonly Exclude<LedgerRequestEvent, { readonly does: 'append' }>[],
  startNs: number,
): readonly UnnumberedOperation[] {
  const operations = interleave(requests, ({ does, value }, isOk) => ({
    f: does,
    value: does === 'write' || isOk ? (value ?? EMPTY_REGISTER) : null,
  }));
  const process = maxOf(operations.map((operation) => operation.process)) + 1;
  const first = { time: startNs, process, f: 'write', value: EMPTY_REGISTER } as const;
  return [{ ...first, type: 'invoke' }, { ...first, type: 'ok' }, ...operations];
}

/** Formats a history as a JSON array with one operation per line. */
export function formatJepsenHistory(history: readonly JepsenOperation[]): string {
  return `[\n${history.map((operation) => JSON.stringify(operation)).join(',\n')}\n]\n`;
}

function numberOperations(operations: readonly UnnumberedOperation[], startNs: number): readonly JepsenOperation[] {
  return operations.map(({ time, ...rest }, index) => ({ index, time: Math.round(time - startNs), ...rest }));
}

/**
 * The set checker needs integers, and looks only at the last read. The records therefore get consecutive numbers, and
 * one final read stands for all members.
 */
function buildSetHistory(log: LedgerLog): readonly UnnumberedOperation[] {
  const elements = new Map<string, number>();
  const toElement = (client: string, record: number): number =>
    elements.getOrInsertComputed(`${record} ${client}`, () => elements.size);
  const appends = log.requests.filter((request) => request.does === 'append');
  const adds = interleave(appends, ({ client, record }) => ({ f: 'add', value: toElement(client, record), record }));
  if (log.contents.length === 0) return adds;
  const read = { process: maxOf([-1, ...adds.map(({ process }) => process)]) + 1, f: 'read' } as const;
  const value = mergeMemberContents(log, toElement);
  return [
    ...adds,
    { time: minOf(log.contents.map(({ since }) => since)), ...read, type: 'invoke', value: null },
    { time: maxOf(log.contents.map(({ t }) => t)), ...read, type: value === null ? 'info' : 'ok', value },
  ];
}

/**
 * Returns the records that every member has, each as often as the member with the most copies of it. Returns null if
 * the stored records are unknown.
 */
function mergeMemberContents(
  log: LedgerLog,
  toElement: (client: string, record: number) => number,
): readonly number[] | null {
  const contents = parseMemberContents(log);
  if (contents.length < log.contents.length || log.problem !== undefined) return null;
  return [...contents[0]!.counts].flatMap(([client, records]) =>
    [...records.keys()].flatMap((record) => {
      const counts = contents.map((content) => content.counts.get(client)?.get(record) ?? 0);
      return counts.includes(0) ? [] : new Array<number>(maxOf(counts)).fill(toElement(client, record));
    }),
  );
}

/**
 * Returns the invocation and the completion of each request in time order. Events in the same nanosecond count as
 * concurrent, as in chaos's own check, so invocations come first.
 */
function interleave<R extends LedgerRequestEvent>(
  requests: readonly R[],
  describe: (request: R, isOk: boolean) => Pick<JepsenOperation, 'f' | 'value' | 'record'>,
): readonly UnnumberedOperation[] {
  const previousByClient = new Map<string, { readonly request: R; readonly process: number }>();
  let processCount = 0;
  const operations = requests.flatMap((request): UnnumberedOperation[] => {
    const { client, member, since, t, told } = request;
    const previous = previousByClient.get(client);
    // A process has one open operation at a time, and an operation with unknown outcome stays open forever.
    const isIdle = previous !== undefined && previous.request.told !== 'unknown' && previous.request.t < since;
    const process = isIdle ? previous.process : processCount++;
    previousByClient.set(client, { request, process });
    return [
      { time: since, process, type: 'invoke', ...describe(request, false), client, member },
      { time: t, process, type: COMPLETION_TYPES[told], ...describe(request, told === 'acked'), client, member },
    ];
  });
  return operations.sort((a, b) => a.time - b.time || Number(a.type !== 'invoke') - Number(b.type !== 'invoke'));
}
