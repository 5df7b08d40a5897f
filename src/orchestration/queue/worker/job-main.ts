// The entry point of a job process, which runs the labs of a worker one after the other. The worker itself must stay
// responsive, because it renews the locks of its jobs with a timer.
import { join } from 'node:path';
import { keepsDirectory, resolveFiles } from '../../batch/request.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { listArchiveMembers, packArchiveMembers } from '../../remote/tar-stream.ts';
import { silentProgress } from '../../runner/caller.ts';
import { Interrupts } from '../../runner/interrupts.ts';
import { RECORD_FILES } from '../../runner/directory/run-directory.ts';
import { executeRun } from '../../runner/run.ts';
import { formatMegabytes, QUEUE_LIMITS } from '../protocol.ts';
import { FileBudget, unpackSource } from '../source-pack.ts';
import { toFailedOutcome, type JobOrder, type JobReply } from './job-order.ts';

async function runJob({ job, packs, directory, allowsImageBuilds }: JobOrder): Promise<JobReply> {
  const budget = new FileBudget();
  const links = job.files.flatMap((file, index) => unpackSource(packs[index]!, file, directory, budget));
  const files = job.files.map((file) => ({ ...file, path: join(directory, file.name) }));
  const request = {
    ...resolveFiles({ ...job, files }),
    home: { ...job.client, links },
    omitsReports: 'always' as const,
  };
  const caller = {
    environment: process.env,
    interrupts: new Interrupts(),
    log: () => undefined,
    isImageStoreReadOnly: !allowsImageBuilds,
  };
  const finished = await executeRun(request, caller, join(directory, 'run'), () => Promise.resolve(silentProgress));
  const { report } = finished;
  // A signal from outside, for example at shutdown, is no result of the scenario. Another attempt will have one.
  if (report.run.endReason === 'interrupted') throw new ChaosError('interrupted', 'the run was interrupted');
  const outcome = { type: 'finished', report, isBug: finished.internalErrorLog !== null } as const;
  if (!keepsDirectory(job.keep, report, outcome.isBug)) return { outcome };
  const archive = await packRun(finished.directory);
  if (archive !== undefined) return { outcome, archive };
  const archiveProblem = `its directory is larger than ${formatMegabytes(QUEUE_LIMITS.archiveBytes)} after compression`;
  return { outcome: { ...outcome, archiveProblem } };
}

/** Returns undefined if the archive would be too large. */
async function packRun(directory: string): Promise<Buffer | undefined> {
  const members = ['run.json', ...RECORD_FILES].flatMap((name) => [...listArchiveMembers(join(directory, name), name)]);
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of packArchiveMembers(members)) {
    bytes += chunk.length;
    if (bytes > QUEUE_LIMITS.archiveBytes) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

process.on('message', (order: JobOrder) => {
  void runJob(order)
    .catch((error: unknown): JobReply => ({ outcome: toFailedOutcome(error) }))
    .then((reply) => process.send?.(reply));
});
process.on('disconnect', () => process.exit());
