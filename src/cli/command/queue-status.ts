import { formatCount } from '../../base/text/format.ts';
import { joinFirst, sumBy } from '../../base/collections/lists.ts';
import { toSafeJson } from '../../base/errors/chaos-error.ts';
import { formatBuild, type BatchRecord, type WorkerRecord } from '../../orchestration/queue/registry.ts';
import { readQueueStatus, type QueueStatus } from '../../orchestration/queue/status.ts';
import { alignColumns } from '../../results/report/columns.ts';
import { toPrintableLine } from '../../results/report/paint.ts';
import { defineCommand } from '../command.ts';
import { EXIT } from '../../orchestration/runner/exit-code.ts';
import { formatElapsedMs } from '../format-time.ts';
import { queueArgument, readQueueUrl } from '../queue-options.ts';

export const command = defineCommand({
  about: 'show the workers of a queue, and the progress of its batches',
  positionals: [queueArgument],
  options: { json: { type: 'boolean', about: 'print the status as JSON' } },
  examples: [['chaos queue status redis://queue.example.net', 'show workers, progress and the time left']],
  async run({ url, json }, io) {
    const status = await readQueueStatus(readQueueUrl(url, io));
    io.out(json ? toSafeJson(status) : formatStatus(status));
    return EXIT.pass;
  },
});

function formatStatus({ queue, workers, batches }: QueueStatus): string {
  const busyCount = sumBy(workers, ({ running }) => running.length);
  const slots =
    workers.length === 0
      ? ''
      : ` (${busyCount} of ${formatCount(
          sumBy(workers, ({ jobs }) => jobs),
          'slot',
        )} busy)`;
  const batchCount = `${batches.length} ${batches.length === 1 ? 'batch' : 'batches'}`;
  const blocks = [
    [`${queue}: ${formatCount(workers.length, 'worker')}${slots}, ${batchCount}`],
    formatTable(['worker', 'busy', 'runs made', 'chaos', 'state'], workers.map(toWorkerRow)),
    formatTable(
      ['batch from', 'done', 'not passed', 'runs/h', 'elapsed', 'time left'],
      batches.map((batch) => toBatchRow(batch, workers)),
    ),
  ];
  return `${blocks
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;
}

function formatTable(header: readonly string[], rows: readonly (readonly string[])[]): readonly string[] {
  return rows.length === 0 ? [] : alignColumns([header, ...rows.map((cells) => cells.map(toPrintableLine))]);
}

function toWorkerRow(worker: WorkerRecord): readonly string[] {
  const { name, jobs, running, finished, isStopping } = worker;
  const state = `${isStopping ? 'stopping; ' : ''}${running.length === 0 ? 'idle' : joinFirst(running, 1)}`;
  return [name, `${running.length} of ${jobs}`, String(finished), formatBuild(worker), state];
}

function toBatchRow(batch: BatchRecord, workers: readonly WorkerRecord[]): readonly string[] {
  const { name, total, done, notPassed, runsPerHour, elapsedMs, remainingMs } = batch;
  const timeLeft = remainingMs === null ? 'unknown' : `about ${formatElapsedMs(remainingMs)}`;
  return [
    name,
    total === null ? String(done) : `${done} of ${total}`,
    String(notPassed),
    String(runsPerHour ?? '-'),
    formatElapsedMs(elapsedMs),
    workers.some(({ build }) => build === batch.build) ? timeLeft : `no worker has chaos ${formatBuild(batch)}`,
  ];
}
