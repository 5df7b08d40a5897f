import { fileNameSchema, validate } from '../../batch/request-schema.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { planCopies } from '../../../model/topology/plan-copies.ts';
import { estimateDemand } from '../../runner/machine-capacity.ts';
import { formatMegabytes, jobSchema, QUEUE_LIMITS, type QueueJob } from '../protocol.ts';

/** The permissions and limits that a worker's operator has set for jobs. */
export interface JobPolicy {
  /** Allows labs on the host kernel and in containers. */
  readonly allowsHostKernel: boolean;
  /** Allows jobs to build missing images, which downloads packages and writes to the image store. */
  readonly allowsImageBuilds: boolean;
  readonly maxMemoryMb: number;
  readonly maxTimeMs: number;
}

/** The address of a job, and the IDs of the workers that declined it, are not part of the submitter's size check. */
const ADDRESS_BYTES = 2 ** 16;

/**
 * Validates a job from the queue, which anyone with access to the server may have written.
 * @returns the job with the kernel that it must use
 * @throws ChaosError 'invalid' for a job that no worker may run, or 'cannot-run-here' for one that this worker may not
 */
export function checkJob(data: unknown, policy: JobPolicy): QueueJob {
  if (Buffer.byteLength(JSON.stringify(data)) > QUEUE_LIMITS.jobBytes + ADDRESS_BYTES) {
    throw new ChaosError('invalid', `invalid job: it is larger than ${formatMegabytes(QUEUE_LIMITS.jobBytes)}`);
  }
  const job = validate<QueueJob>(jobSchema, data, 'job');
  const { plan, place } = job.run;
  if (plan.topology.attached !== undefined || !['netns', 'containerlab'].includes(place.driver)) {
    throw new ChaosError('invalid', 'invalid job: a worker runs only labs that it starts itself');
  }
  checkMountedFiles(job);
  const { memoryMb } = estimateDemand(plan);
  if (!(memoryMb <= policy.maxMemoryMb)) {
    throw new ChaosError('cannot-run-here', `the lab needs ${memoryMb} MB of memory (limit ${policy.maxMemoryMb} MB)`, {
      hint: 'start the worker with a higher --max-memory, or with fewer --jobs',
    });
  }
  if (policy.allowsHostKernel) return job;
  if (place.kernel === 'host' || place.driver !== 'netns') {
    throw new ChaosError('cannot-run-here', 'it runs labs only in the embedded kernel, without containers', {
      hint: 'if you trust everyone who can write to the queue, start the worker with --allow-host-kernel',
    });
  }
  return { ...job, run: { ...job.run, place: { ...place, kernel: 'embedded' } } };
}

/** Checks that the lab mounts exactly the files that come with the job, so that it cannot name a file of the worker. */
function checkMountedFiles({ run, files }: QueueJob): void {
  const { copies } = planCopies(run.plan.topology);
  const isOwnFile = ({ from, to }: (typeof copies)[number], index: number): boolean =>
    from === to && to === files[index]?.name && fileNameSchema.safeParse(to.split('/')[2]).success;
  if (copies.length !== files.length || !copies.every(isOwnFile)) {
    throw new ChaosError('invalid', 'invalid job: its lab mounts a file that is not part of the job');
  }
}
