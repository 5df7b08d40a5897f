import type { SignalValue } from '../../scenario/expression/ast.ts';
import { toIncompleteCount, type ReportedValue } from '../../scenario/expression/incomplete-value.ts';
import { getSignalOwner, getSignalValueAt, toSignalHistory, type SignalHistory } from '../log/signal-history.ts';
import type { SignalLog } from './signal-log.ts';

const TOTAL = /\.(?:acked|lost|lost-span|recovered|duplicated|reordered|stale|linearizable)$/u;
const OUTAGE = /\.outage\[/u;

/**
 * A ledger computes its totals at the end of the run, and logs them for the whole run, so that any check sees a bad
 * total. A pass needs more, because the total may have been lower at the time. Returns the log in which each of these
 * totals is a range until the end, or undefined if no path is a total.
 */
export function withOpenTotals<Log extends SignalLog>(paths: readonly string[], log: Log): Log | undefined {
  const totals = findLedgerSignals(paths, TOTAL, log);
  return withHistories(
    log,
    totals.map((history) => openTotal(history, log.times.endNs - 1)),
  );
}

/**
 * A ledger logs an outage that outlasts the run with its length so far. Returns the log in which each such outage lasts
 * practically forever, or undefined if there is none.
 */
export function withEndlessOutages<Log extends SignalLog>(paths: readonly string[], log: Log): Log | undefined {
  const endless = findLedgerSignals(paths, OUTAGE, log).flatMap((history) => {
    const last = history.values.findLastIndex((value) => value !== null);
    const isUnfinished = Number(history.values[last]) > 0;
    return isUnfinished ? { ...history, values: history.values.with(last, Number.MAX_SAFE_INTEGER) } : [];
  });
  return withHistories(log, endless);
}

function findLedgerSignals(paths: readonly string[], pattern: RegExp, log: SignalLog): readonly SignalHistory[] {
  return paths
    .filter((path) => pattern.test(path) && log.sources.get(getSignalOwner(path))?.kind === 'ledger')
    .flatMap((path) => log.histories.get(path) ?? []);
}

function withHistories<Log extends SignalLog>(log: Log, changed: readonly SignalHistory[]): Log | undefined {
  if (changed.length === 0) return undefined;
  return { ...log, histories: new Map([...log.histories, ...changed.map((each) => [each.name, each] as const)]) };
}

function openTotal(history: SignalHistory, finalNs: number): SignalHistory {
  const fromNs = history.fromNs.filter((ns) => ns < finalNs);
  const values = history.values.slice(0, fromNs.length).map((value) => toEarlierValue(history.name, value));
  const final = getSignalValueAt(history, finalNs);
  if (values.at(-1) === final) return history;
  return toSignalHistory({ ...history, fromNs: [...fromNs, finalNs], values: [...values, final] });
}

function toEarlierValue(path: string, total: SignalValue): ReportedValue {
  // A history that is linearizable was so at every earlier time.
  if (typeof total !== 'number') return total === true ? total : null;
  // `lost` is dated from the first lost record.
  return toIncompleteCount([], path.endsWith('.lost') ? Math.min(1, total) : 0, total);
}
