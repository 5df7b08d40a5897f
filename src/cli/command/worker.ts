import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { z } from 'zod';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { unpackPrebuiltImages } from '../../lab/image/ensure-images.ts';
import { kernelBuildHint, listDefaultKernels } from '../../experiment/kernel/find-kernel.ts';
import type { JobOutcome } from '../../orchestration/queue/protocol.ts';
import { runWorker } from '../../orchestration/queue/worker/queue-worker.ts';
import { toPrintableLine } from '../../results/report/paint.ts';
import { readMachineCapacity } from '../../orchestration/runner/machine-capacity.ts';
import { duration, NS_PER_MS, NS_PER_S, size } from '../../input/scenario/units.ts';
import { defineCommand } from '../command.ts';
import { quietOption } from '../common-arguments.ts';
import { EXIT } from '../../orchestration/runner/exit-code.ts';
import { formatElapsedMs } from '../format-time.ts';
import { summarizeError } from '../../base/errors/format-error.ts';
import { ProcessSignals } from '../process-signals.ts';
import { queueArgument, readQueueUrl } from '../queue-options.ts';
import { formatOutcomeWord } from '../run/output/print-report.ts';
import { runOptions } from '../run/run-settings.ts';

const NS_PER_HOUR = 3600 * NS_PER_S;
/** The default number of parallel runs leaves each of them at least this much memory. */
const TYPICAL_RUN_MB = 1024;

export const command = defineCommand({
  about: 'take runs from a queue until stopped',
  positionals: [queueArgument],
  options: {
    jobs: { ...runOptions.jobs, about: 'number of parallel runs (default: one per core)' },
    name: {
      type: 'string',
      value: 'NAME',
      about: 'the name in messages and in chaos queue status (default: HOSTNAME:PID)',
      schema: z.string().max(100, 'must have at most 100 characters'),
    },
    dir: {
      type: 'string',
      value: 'DIR',
      about: 'keep the files of the current runs in DIR/chaos-worker (default: ~/.local/state/chaos/worker)',
    },
    'max-time': {
      type: 'string',
      value: 'DURATION',
      about: 'stop a run after this much wall-clock time (default: 1h)',
      schema: duration({ min: NS_PER_S, max: 240 * NS_PER_HOUR }),
      default: NS_PER_HOUR,
    },
    'max-memory': {
      type: 'string',
      value: 'SIZE',
      about: 'leave larger labs to other workers (default: the free memory divided by --jobs)',
      schema: size({ min: 2 ** 20 }),
    },
    heartbeat: {
      type: 'string',
      value: 'DURATION',
      about: 'let other workers take over if this one is silent for so long (default: 30s)',
      schema: duration({ min: 2 * NS_PER_S, max: 600 * NS_PER_S }),
      default: 30 * NS_PER_S,
    },
    'allow-host-kernel': {
      type: 'boolean',
      about: 'also run labs on the host kernel and in containers, which gives submitters access to this machine',
    },
    'allow-image-builds': {
      type: 'boolean',
      about: 'build the images that a run lacks, including those with additional Debian packages',
    },
    quiet: { ...quietOption, about: 'do not print a line for each run' },
  },
  examples: [['chaos worker redis://queue.example.net', 'make one run per core; SIGTERM lets them finish']],
  async run(args, io) {
    const server = readQueueUrl(args.url, io);
    const allowsHostKernel = args['allow-host-kernel'];
    if (!allowsHostKernel && listDefaultKernels().length === 0) {
      throw new ChaosError('cannot-run-here', 'a worker needs the embedded kernel, which is not built', {
        hint: kernelBuildHint(),
      });
    }
    const { cores, freeMb } = readMachineCapacity();
    const jobs = args.jobs ?? Math.max(1, Math.min(cores, Math.floor(freeMb / TYPICAL_RUN_MB)));
    const maxMemoryMb = Math.floor(args['max-memory'] === undefined ? freeMb / jobs : args['max-memory'] / 2 ** 20);
    const log = (line: string): void => io.err(`${toPrintableLine(line)}\n`);
    await unpackPrebuiltImages({ environment: io.env, progress: (line) => log(`images: ${line}`) });
    using interrupts = new ProcessSignals();
    await runWorker({
      server,
      name: args.name ?? `${hostname()}:${process.pid}`,
      jobs,
      directory: args.dir === undefined ? undefined : resolve(io.cwd, args.dir),
      heartbeatMs: Math.ceil(args.heartbeat / NS_PER_MS),
      policy: {
        allowsHostKernel,
        allowsImageBuilds: args['allow-image-builds'],
        maxMemoryMb,
        maxTimeMs: Math.ceil(args['max-time'] / NS_PER_MS),
      },
      environment: io.env,
      interrupts,
      log,
      onJobEnd(label, outcome, elapsedMs) {
        if (!args.quiet || outcome.type !== 'finished') log(formatJobEnd(label, outcome, elapsedMs));
      },
    });
    return EXIT.pass;
  },
});

function formatJobEnd(label: string, outcome: JobOutcome, elapsedMs: number): string {
  if (outcome.type !== 'finished') return `${outcome.type}  ${label}  ${summarizeError(outcome.error)}`;
  return `${formatOutcomeWord(outcome.report)}  ${label}  ${formatElapsedMs(elapsedMs)}`;
}
