import type { HostEvent, RunEvent } from '../record/events.ts';
import type { RunFile } from '../record/run-file.ts';
import { promises, type LogState } from './log-state.ts';

interface Logs {
  readonly run: RunFile;
  readonly events: readonly RunEvent[];
  readonly host: readonly HostEvent[];
  readonly state: LogState;
}

/** A question that a good verdict needs an answer to, and what it takes to have one. */
interface Question {
  readonly axis: 'host' | 'clean' | 'log';
  readonly text: string;
  /** why there is no answer; undefined: there is one */
  readonly missing: (logs: Logs) => string | undefined;
}

const HOST_FILE = {
  missing: 'host.ndjson is missing',
  empty: 'host.ndjson is empty',
  cut: 'host.ndjson is truncated',
  changed: 'host.ndjson does not match its checksum',
} as const;

function hostFile({ state: { hostFile: state } }: Logs): string | undefined {
  return state === 'whole' ? undefined : HOST_FILE[state];
}

/**
 * What must have been written for the absence of a problem to mean that there was none. Records that only newer versions
 * write count where run.json promises them.
 */
const QUESTIONS: readonly Question[] = [
  {
    axis: 'log',
    text: 'whether the event log is complete',
    missing({ run, events, host, state }) {
      const count = (type: RunEvent['type']): number =>
        events.filter((event) => event.type === type).length;
      // a log without an end says so itself
      if (count('run-ended') === 0) return undefined;
      if (state.damage !== undefined) return state.damage;
      if (count('run-started') > 1 || count('run-ended') > 1) {
        return 'events.ndjson differs from what the engine wrote';
      }
      if (!promises(run, 'seal') || state.digest === null || state.hostFile !== 'whole') {
        return undefined;
      }
      const ended = host.find((event) => event.type === 'ended');
      if (ended?.events === state.digest) return undefined;
      return typeof ended?.events === 'string'
        ? 'events.ndjson differs from what the engine wrote'
        : 'the engine exited before it recorded the checksum';
    },
  },
  {
    axis: 'host',
    text: 'whether the host was fast enough',
    missing(logs) {
      const { run, host } = logs;
      const file = hostFile(logs);
      if (file !== undefined) return file;
      const isMeasured = run.clock === 'warp' || host.some(({ type }) => type === 'late');
      return isMeasured || !promises(run, 'pace')
        ? undefined
        : 'the engine recorded no timing data';
    },
  },
  {
    axis: 'clean',
    text: 'whether cleanup succeeded',
    missing(logs) {
      const when = new Set(
        logs.host.flatMap((event) => (event.type === 'fingerprint' ? [event.when] : [])),
      );
      if (when.has('before') && when.has('after')) return hostFile(logs);
      return hostFile(logs) ?? 'the state of the host was not recorded';
    },
  },
];

/** The questions of these logs that have no answer. */
export interface Unknown {
  readonly axes: ReadonlySet<Question['axis']>;
  /** 'whether the host was fast enough or whether cleanup succeeded (host.ndjson is missing)'; '': none */
  readonly text: string;
}

export function unknownOf(logs: Logs): Unknown {
  const axes = new Set<Question['axis']>();
  const byWhy = new Map<string, string[]>();
  for (const { axis, text, missing } of QUESTIONS) {
    const why = missing(logs);
    if (why === undefined) continue;
    axes.add(axis);
    byWhy.set(why, [...(byWhy.get(why) ?? []), text]);
  }
  const parts = [...byWhy].map(([why, texts]) => `${texts.join(' or ')} (${why})`);
  return { axes, text: parts.join('; ') };
}
