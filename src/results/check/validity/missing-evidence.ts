import { appendTo } from '../../../base/collections/maps.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import { runDeclaresRecord, type LogState } from '../log/log-state.ts';
import type { HostEvent } from '../../../model/events/host-events.ts';

interface EvidenceInput {
  readonly run: RunFile;
  readonly events: readonly RunEvent[];
  readonly host: readonly HostEvent[];
  readonly state: LogState;
}

/** The part of a result that lacks evidence. 'log' is a damaged event log, and 'checksum' one that cannot be verified. */
export type EvidenceAxis = 'host' | 'clean' | 'log' | 'checksum';

/** A question that the logs must answer before a run can pass. */
interface EvidenceRequirement {
  readonly axis: EvidenceAxis;
  readonly question: string;
  /** Returns why the answer is missing, or undefined if the logs have it. */
  readonly findMissingReason: (logs: EvidenceInput) => string | undefined;
}

const HOST_FILE_PROBLEMS = {
  missing: 'host.ndjson is missing',
  empty: 'host.ndjson is empty',
  cut: 'host.ndjson is truncated',
  changed: 'host.ndjson does not match its checksum',
} as const;

function findHostFileProblem({ state: { hostFile } }: EvidenceInput): string | undefined {
  return hostFile === 'whole' ? undefined : HOST_FILE_PROBLEMS[hostFile];
}

function compareChecksum({ run, host, state }: EvidenceInput): 'differs' | 'missing' | undefined {
  if (!runDeclaresRecord(run, 'seal') || state.digest === null || state.hostFile !== 'whole') return undefined;
  const recorded = host.find((event) => event.type === 'ended')?.events;
  if (typeof recorded !== 'string') return 'missing';
  return recorded === state.digest ? undefined : 'differs';
}

/**
 * A log without problems proves nothing unless the records that would show a problem were written. Some records exist
 * only in newer versions of chaos, and are required only if run.json declares them.
 */
const REQUIREMENTS: readonly EvidenceRequirement[] = [
  {
    axis: 'log',
    question: 'whether the event log is complete',
    findMissingReason(logs) {
      const count = (type: RunEvent['type']): number => selectEvents(logs.events, type).length;
      // A log without an end is already reported as truncated.
      if (count('run-ended') === 0) return undefined;
      const isChanged = count('run-started') > 1 || count('run-ended') > 1 || compareChecksum(logs) === 'differs';
      return logs.state.damage ?? (isChanged ? 'events.ndjson differs from what the engine wrote' : undefined);
    },
  },
  {
    axis: 'checksum',
    question: 'whether the event log is complete',
    findMissingReason: (logs) =>
      selectEvents(logs.events, 'run-ended').length > 0 && compareChecksum(logs) === 'missing'
        ? 'the engine exited before it recorded the checksum'
        : undefined,
  },
  {
    axis: 'host',
    question: 'whether the host was fast enough',
    findMissingReason(logs) {
      const { run, host } = logs;
      const fileProblem = findHostFileProblem(logs);
      if (fileProblem !== undefined) return fileProblem;
      const isMeasured = run.clock === 'warp' || host.some(({ type }) => type === 'late');
      return isMeasured || !runDeclaresRecord(run, 'pace') ? undefined : 'the engine recorded no timing data';
    },
  },
  {
    axis: 'clean',
    question: 'whether cleanup succeeded',
    findMissingReason(logs) {
      const when = new Set(logs.host.flatMap((event) => (event.type === 'fingerprint' ? [event.when] : [])));
      const isRecorded = when.has('before') && when.has('after');
      return findHostFileProblem(logs) ?? (isRecorded ? undefined : 'the state of the host was not recorded');
    },
  },
];

/** The questions that the logs of a run do not answer. */
export interface MissingRunEvidence {
  readonly axes: ReadonlySet<EvidenceAxis>;
  /**
   * For example 'whether the host was fast enough or whether cleanup succeeded (host.ndjson is missing)', or '' if
   * nothing is missing.
   */
  readonly text: string;
}

export function findMissingRunEvidence(logs: EvidenceInput): MissingRunEvidence {
  const axes = new Set<EvidenceAxis>();
  const byReason = new Map<string, string[]>();
  for (const { axis, question, findMissingReason } of REQUIREMENTS) {
    const reason = findMissingReason(logs);
    if (reason === undefined) continue;
    axes.add(axis);
    appendTo(byReason, reason, question);
  }
  const parts = [...byReason].map(([reason, texts]) => `${texts.join(' or ')} (${reason})`);
  return { axes, text: parts.join('; ') };
}
