import { resolve } from 'node:path';
import { z } from 'zod';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { KERNEL_SERIES, requireSeries } from '../../experiment/kernel/series.ts';
import { defineCommand } from '../command.ts';
import { createBuildProgress } from '../build-progress.ts';
import { formatFallbackNotice, formatEmbeddedKernel } from '../format-kernel.ts';

export const command = defineCommand({
  about: 'build the embedded kernel (takes several minutes; the result is cached)',
  positionals: [],
  options: {
    jobs: {
      type: 'string',
      value: 'N',
      about: 'number of parallel compiler jobs (default: one per core)',
      schema: z.string().regex(/^[1-9]\d{0,2}$/, 'expected a number from 1 to 999'),
    },
    full: {
      type: 'boolean',
      about: 'build the full kernel, which can also run Docker, BPF programs, NFS, NBD and power failures',
    },
    series: {
      type: 'string',
      value: 'X.Y',
      about: `build this Linux series only (default: ${KERNEL_SERIES.map(({ name }) => name).join(', then ')})`,
    },
    into: {
      type: 'string',
      value: 'DIR',
      about: 'build from scratch into DIR and include the source, for publishing',
    },
  },
  examples: [['chaos kernel build --series 6.12', 'to use this kernel, set CHAOS_KERNEL_SERIES=6.12']],
  labHostMode: 'forward-command',
  async run({ jobs, into, full, series: name }, io) {
    const series = name === undefined ? undefined : requireSeries(name, '--series');
    const { buildKernel } = await import('../../experiment/kernel/build/build.ts');
    if (process.arch !== 'x64') {
      throw new ChaosError('cannot-run-here', `the embedded kernel needs x86-64, not ${process.arch}`);
    }
    const startMs = performance.now();
    const progressDisplay = await createBuildProgress(io);
    const kernel = await buildKernel({
      config: full ? 'full' : 'lab',
      ...progressDisplay,
      ...(series && { series }),
      ...(jobs !== undefined && { jobs: Number(jobs) }),
      ...(into !== undefined && { into: resolve(io.cwd, into) }),
    }).finally(() => progressDisplay[Symbol.dispose]());
    const seconds = Math.round((performance.now() - startMs) / 1000);
    io.out(`${formatEmbeddedKernel(kernel)}${seconds > 1 ? `, built in ${seconds} s` : ''}\n`);
    io.err(formatFallbackNotice(kernel));
    return 0;
  },
});
