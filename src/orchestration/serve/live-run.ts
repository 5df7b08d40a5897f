import { createHash, type Hash } from 'node:crypto';
import { readFileSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { createEventReader, type LogReader } from '../../results/check/log/read-log.ts';
import { readOrDefault } from '../../base/linux/fs/read-or-default.ts';
import type { RunEvent } from '../../model/events/events.ts';
import type { RunFile } from '../../experiment/run-file/run-file.ts';
import { evaluateLogs, type EvaluatedRun } from '../../results/report/render-reports.ts';
import { openFile } from '../../base/linux/fs/with-file.ts';
import { readRunFile } from '../runner/directory/run-directory.ts';
import { readRunSecrets } from '../runner/directory/read-run-secrets.ts';

const CHUNK_BYTES = 4 * 1024 * 1024;

/** Reads a run that is still in progress. Each evaluation reads only the new part of the event log. */
export class LiveRun {
  readonly #directory: string;
  readonly #run: RunFile;
  readonly #initialFingerprint: string;
  readonly #eventReader: LogReader<RunEvent>;
  readonly #decoder = new StringDecoder('utf8');
  readonly #hash: Hash = createHash('sha256');
  #bytesRead = 0;

  constructor(directory: string) {
    this.#directory = directory;
    this.#initialFingerprint = this.#getRunFileFingerprint();
    this.#run = readRunFile(directory);
    this.#eventReader = createEventReader(join(directory, 'events.ndjson'));
  }

  /** Returns false if another run has taken over the directory. */
  isSameRun(): boolean {
    return (
      this.#initialFingerprint === this.#getRunFileFingerprint() &&
      this.#getFileSize('events.ndjson') >= this.#bytesRead
    );
  }

  /** Returns a version string that changes whenever the run's logs grow. */
  getVersion(): string {
    const sizes = ['events.ndjson', 'host.ndjson'].map((name) => this.#getFileSize(name));
    return [this.#initialFingerprint, ...sizes].join(' ');
  }

  evaluate(): EvaluatedRun {
    this.#readNewEvents();
    const path = join(this.#directory, 'host.ndjson');
    return evaluateLogs({
      run: this.#run,
      events: this.#eventReader.records,
      digest: this.#hash.copy().digest('hex'),
      host: readOrDefault(undefined, () => readFileSync(path, 'utf8')),
      secrets: readRunSecrets(this.#run, this.#directory),
      isInProgress: true,
    });
  }

  #readNewEvents(): void {
    using file = readOrDefault(undefined, () => openFile(join(this.#directory, 'events.ndjson'), 'r'));
    // The log does not exist until the lab is ready.
    if (file === undefined) return;
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    for (;;) {
      const length = readSync(file.fd, chunk, 0, CHUNK_BYTES, this.#bytesRead);
      if (length === 0) return;
      this.#bytesRead += length;
      const bytes = chunk.subarray(0, length);
      this.#hash.update(bytes);
      this.#eventReader.add(this.#decoder.write(bytes));
    }
  }

  #getFileSize(name: string): number {
    return readOrDefault(0, () => statSync(join(this.#directory, name)).size);
  }

  #getRunFileFingerprint(): string {
    const stats = readOrDefault(undefined, () => statSync(join(this.#directory, 'run.json')));
    return stats === undefined ? '' : `${stats.ino} ${stats.mtimeMs}`;
  }
}
