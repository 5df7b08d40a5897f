import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { RunRecords } from '../../search/hunt/summarize-run.ts';
import { traceLogs, type RunLogs } from '../../search/hunt/trace-run.ts';
import { readFileStart } from '../../base/linux/fs/read-file-start.ts';
import { exists } from '../../base/linux/fs/read-or-default.ts';
import { selectEvents } from '../../model/events/select-events.ts';
import { FORCED_STOP_KEY } from '../../plugins/fault/restart/restart.ts';
import type { Report } from '../../results/report/report.ts';
import { formatDaemonLine } from '../../results/report/sections/daemon-logs.ts';
import { readRunSecrets } from '../runner/directory/read-run-secrets.ts';
import { readRunFile } from '../runner/directory/run-directory.ts';
import { findEventsFile, readEventsFile } from '../runner/directory/read-log-file.ts';

const MAX_LOG_BYTES = 2 ** 20;

/** Reads the parts of a run directory from which a hunt learns. */
export function readRunRecords(report: Report, directory: string): RunRecords {
  return { report, events: readEvents(directory), ...readRunLogs(directory) };
}

/** Describes each program that a `restart` had to kill. */
export function readForcedStops(directory: string): readonly string[] {
  const notices = selectEvents(readEvents(directory), 'notice');
  return notices.flatMap(({ key, node, message }) => (key === FORCED_STOP_KEY ? `${node}: ${message}` : []));
}

function readEvents(directory: string): RunRecords['events'] {
  const eventsFile = findEventsFile(directory);
  return eventsFile === undefined ? [] : readEventsFile(eventsFile).records;
}

/** Reads one line for each different log message of a run, by its hash. The known secrets are masked. */
export function readLogMessages(directory: string): ReadonlyMap<number, string> {
  const { mask } = readRunSecrets(readRunFile(directory), directory);
  return new Map(
    [...traceLogs(readRunLogs(directory))].flatMap(([hash, { file, line }]) => {
      const formatted = formatDaemonLine(file, line, mask);
      return formatted === undefined ? [] : [[hash, formatted.text] as const];
    }),
  );
}

function readRunLogs(directory: string): RunLogs {
  const logs = join(directory, 'logs');
  const nodes = exists(logs) ? listSorted(logs, 'isDirectory') : [];
  return {
    logFiles: nodes.flatMap((node) => listSorted(join(logs, node), 'isFile').map((name) => `${node}/${name}`)),
    readLog: (file) => {
      const path = join(logs, file);
      return readFileStart(path, Math.min(statSync(path).size, MAX_LOG_BYTES)).toString('latin1');
    },
  };
}

function listSorted(directory: string, type: 'isDirectory' | 'isFile'): readonly string[] {
  return readdirSync(directory, { withFileTypes: true })
    .flatMap((entry) => (entry[type]() ? entry.name : []))
    .sort();
}
