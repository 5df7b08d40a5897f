import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { RunRecords } from '../../search/hunt/summarize-run.ts';
import { readFileStart } from '../../base/linux/fs/read-file-start.ts';
import { exists } from '../../base/linux/fs/read-or-default.ts';
import type { Report } from '../../results/report/report.ts';
import { findEventsFile, readEventsFile } from '../runner/directory/read-log-file.ts';

const MAX_LOG_BYTES = 2 ** 20;

/** Reads the parts of a run directory from which a hunt learns. */
export function readRunRecords(report: Report, directory: string): RunRecords {
  const eventsFile = findEventsFile(directory);
  const logs = join(directory, 'logs');
  const nodes = exists(logs) ? listSorted(logs, 'isDirectory') : [];
  const events = eventsFile === undefined ? [] : readEventsFile(eventsFile).records;
  return {
    report,
    events,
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
