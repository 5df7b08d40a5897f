import { getSignalValueAt, type SignalHistory } from '../../results/check/log/signal-history.ts';
import { hashText } from '../../base/collections/hash-text.ts';
import { sampleEvenly, unique } from '../../base/collections/lists.ts';
import type { SignalValue } from '../../model/signal/expression.ts';
import { NS_PER_MS } from '../../input/scenario/units.ts';
import type { RunSummary } from './run-summary.ts';

export interface RunLogs {
  /** The log files, such as `r1/zebra.log`, in the same order on every machine. */
  readonly logFiles: readonly string[];
  /** Returns one character per byte. */
  readonly readLog: (file: string) => string;
}

const MAX_VALUES_PER_SIGNAL = 32;
/** A changed signal is paired with this many other changed signals at most, so that large labs stay cheap. */
const MAX_PAIRED_SIGNALS = 16;
const MAX_FEATURES = 4000;
const MAX_CHANGES = 100;
/** A larger count is a total that grows all the time, not a state. */
const MAX_STATE_COUNT = 4;

/** Follows the signals from t = 0, and notes which values occur while which other signals differ from their start. */
export function traceSignals(
  histories: readonly SignalHistory[],
): Pick<RunSummary, 'values' | 'combinations' | 'changesMs'> {
  const initial = new Map(histories.map((history) => [history.name, getSignalValueAt(history, 0)]));
  const values = new Map([...initial].map(([name, value]) => [name, new Set(value === null ? [] : [String(value)])]));
  const timeline = histories
    .flatMap(({ name, fromNs, values }) => fromNs.map((atNs, i) => ({ name, atNs, value: values[i] ?? null })))
    .filter(({ atNs }) => atNs > 0)
    .sort((a, b) => a.atNs - b.atNs);
  const changed = new Map<string, number>();
  const combinations = new Set<number>();
  const firstTimesMs = new Map<number, number>();
  for (const { name, atNs, value } of timeline) {
    const seen = values.getOrInsertComputed(name, () => new Set());
    if (value !== null && seen.size < MAX_VALUES_PER_SIGNAL) seen.add(String(value));
    changed.delete(name);
    const isTotal = typeof value === 'number' && value > MAX_STATE_COUNT;
    const feature = hashText(`${name}=${toBucket(value)}`);
    if (combinations.size < MAX_FEATURES) {
      combinations.add(feature);
      for (const other of changed.values()) combinations.add((feature + other) >>> 0);
    }
    if (value !== initial.get(name) && changed.size < MAX_PAIRED_SIGNALS) changed.set(name, feature);
    if (!isTotal) firstTimesMs.getOrInsertComputed(feature, () => Math.ceil(atNs / NS_PER_MS));
  }
  return {
    values: [...values].map(([name, seen]) => [name, [...seen]]),
    combinations: [...combinations],
    changesMs: [...sampleEvenly(unique(firstTimesMs.values()), MAX_CHANGES)],
  };
}

/** Totals grow without limit, so only their order of magnitude can be new. */
function toBucket(value: SignalValue): string {
  return typeof value === 'number' && value > MAX_STATE_COUNT ? `2^${Math.ceil(Math.log2(value))}` : String(value);
}

/** Returns the first line of each different log message, by its hash. */
export function traceLogs({
  logFiles,
  readLog,
}: RunLogs): ReadonlyMap<number, { readonly file: string; readonly line: string }> {
  const messages = new Map<number, { file: string; line: string }>();
  for (const file of logFiles) {
    for (const line of readLog(file).split('\n')) {
      const hash = hashLogLine(file.slice(file.indexOf('/')), line);
      if (hash !== undefined && messages.size < MAX_FEATURES && !messages.has(hash)) messages.set(hash, { file, line });
    }
  }
  return messages;
}

/** Returns a hash of a message without its variable parts, or undefined if it has no other part. */
export function hashLogLine(source: string, line: string): number | undefined {
  // Words with a digit are times, addresses, counters and IDs.
  const words = line
    .slice(0, 300)
    .split(/[\s,=]+/u)
    .filter((word) => !/\d/u.test(word) && !/^(?:[A-Z][a-z]{2})?$/u.test(word));
  return words.length === 0 ? undefined : hashText(`${source} ${words.join(' ')}`);
}
