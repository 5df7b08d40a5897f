import { getSignalValueAt, type SignalHistory } from '../check/log/signal-history.ts';
import { groupBy } from '../collections/group-by.ts';
import { hashText } from '../collections/hash-text.ts';
import { unique } from '../collections/lists.ts';
import { getOrCreate } from '../collections/maps.ts';
import type { Topology } from '../lab/topology.ts';
import type { DaemonLogChunk } from '../report/sections/daemon-logs.ts';
import type { SignalValue } from '../scenario/expression/ast.ts';
import { NS_PER_MS } from '../scenario/units.ts';
import type { Moment, RunSummary } from './run-summary.ts';

export interface RunLogs {
  /** The log files, such as `r1/zebra.log`, in the same order on every machine. */
  readonly logFiles: readonly string[];
  readonly logChunks: readonly DaemonLogChunk[];
  /** Returns one character per byte. */
  readonly readLog: (file: string) => string;
}

const MAX_VALUES_PER_SIGNAL = 32;
/** A changed signal is paired with this many other changed signals at most, so that large labs stay cheap. */
const MAX_PAIRED_SIGNALS = 16;
const MAX_FEATURES = 4000;
const MAX_MOMENTS = 200;
/** A larger count is a total that grows all the time, not a state. */
const MAX_STATE_COUNT = 4;

/** Reduces the discrete signals and the logs of a run to the states that it has reached, and their times. */
export function traceRun(
  histories: readonly SignalHistory[],
  logs: RunLogs,
  topology: Topology,
): Pick<RunSummary, 'values' | 'combinations' | 'logMessages' | 'moments'> {
  const { values, combinations, changes } = traceSignals(histories, new Set(topology.nodes.map(({ name }) => name)));
  const { logMessages, firstLines } = traceLogs(logs);
  const moments = [...groupBy([...changes, ...firstLines], ({ atMs }) => atMs)].map(([atMs, group]): Moment => {
    const state = group.findLast((each) => each.state !== undefined)?.state;
    const nodes = unique(group.flatMap((each) => each.nodes));
    return { atMs, nodes, events: group.flatMap(({ events }) => events), ...(state !== undefined && { state }) };
  });
  const spacing = Math.ceil(moments.length / MAX_MOMENTS);
  return {
    values,
    combinations,
    logMessages,
    moments: moments.sort((a, b) => a.atMs - b.atMs).filter((_, index) => index % spacing === 0),
  };
}

/** Follows the signals from t = 0, and notes which values occur while which other signals differ from their start. */
function traceSignals(
  histories: readonly SignalHistory[],
  nodeNames: ReadonlySet<string>,
): Pick<RunSummary, 'values' | 'combinations'> & { readonly changes: readonly Moment[] } {
  const initial = new Map(histories.map((history) => [history.name, getSignalValueAt(history, 0)]));
  const values = new Map([...initial].map(([name, value]) => [name, new Set(value === null ? [] : [String(value)])]));
  const timeline = histories
    .flatMap(({ name, fromNs, values }) => fromNs.map((atNs, i) => ({ name, atNs, value: values[i] ?? null })))
    .filter(({ atNs }) => atNs > 0)
    .sort((a, b) => a.atNs - b.atNs);
  const changed = new Map<string, number>();
  const combinations = new Set<number>();
  const changes = new Map<string, Moment>();
  for (const { name, atNs, value } of timeline) {
    const seen = getOrCreate(values, name, () => new Set());
    if (value !== null && seen.size < MAX_VALUES_PER_SIGNAL) seen.add(String(value));
    changed.delete(name);
    const isTotal = typeof value === 'number' && value > MAX_STATE_COUNT;
    const feature = hashText(`${name}=${toBucket(value)}`);
    if (combinations.size < MAX_FEATURES) {
      combinations.add(feature);
      for (const other of changed.values()) combinations.add((feature + other) | 0);
    }
    if (value !== initial.get(name) && changed.size < MAX_PAIRED_SIGNALS) changed.set(name, feature);
    const state = [...changed.values()].reduce((sum, other) => (sum + other) | 0, 0);
    if (isTotal || changes.size >= MAX_FEATURES) continue;
    getOrCreate(changes, `${feature} ${state}`, () => ({
      atMs: Math.ceil(atNs / NS_PER_MS),
      nodes: [...name.split(/[."[\]:,]/u), String(value)].filter((word) => nodeNames.has(word)),
      events: [feature],
      state,
    }));
  }
  return {
    values: [...values].map(([name, seen]) => [name, [...seen]]),
    combinations: [...combinations],
    changes: [...changes.values()],
  };
}

/** Totals grow without limit, so only their order of magnitude can be new. */
function toBucket(value: SignalValue): string {
  return typeof value === 'number' && value > MAX_STATE_COUNT ? `2^${Math.ceil(Math.log2(value))}` : String(value);
}

/** Returns the hashes of all log messages, and the first time at which each one appears after t = 0. */
function traceLogs({ logFiles, logChunks, readLog }: RunLogs): { logMessages: number[]; firstLines: Moment[] } {
  const hashes = new Set<number>();
  const firstLines = new Map<number, Moment>();
  const chunksByFile = groupBy(logChunks, ({ log }) => log);
  for (const file of logFiles) {
    const slash = file.indexOf('/');
    const chunks = chunksByFile.get(file) ?? [];
    let [endByte, chunkIndex] = [0, 0];
    for (const line of readLog(file).split('\n')) {
      endByte += line.length + 1;
      while ((chunks[chunkIndex]?.toByte ?? Infinity) < endByte) chunkIndex += 1;
      const hash = hashLogLine(file.slice(slash), line);
      if (hash === undefined || hashes.size >= MAX_FEATURES) continue;
      hashes.add(hash);
      const atMs = Math.ceil(chunks[chunkIndex]?.tMs ?? 0);
      if (atMs > 0 && atMs < (firstLines.get(hash)?.atMs ?? Infinity)) {
        firstLines.set(hash, { atMs, nodes: [file.slice(0, slash)], events: [hash] });
      }
    }
  }
  return { logMessages: [...hashes], firstLines: [...firstLines.values()] };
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
