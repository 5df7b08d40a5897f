import { z } from 'zod';
import { size, formatSize } from '../../../input/scenario/units.ts';
import type { NodeFaultKind } from '../fault.ts';
import { processTargetKeys, formatProcessTarget, processFault } from '../node/process-target.ts';

const schema = z.strictObject({
  ...processTargetKeys,
  headroom: size({ min: 0 })
    .default(0)
    .describe('how much more memory each process may allocate (default 0B); new child processes inherit the limit'),
});

export type MemoryPressureParams = Readonly<z.output<typeof schema>>;

export const memoryPressure: NodeFaultKind<MemoryPressureParams> = {
  ...processFault,
  name: 'memory-pressure',
  traits: { impact: 'exhaustion', isSilent: false, needsReaction: false },
  hunt: { targets: 'single', lengths: { long: 1.5 }, minMs: 5000 },
  about:
    'Limits a daemon to the address space that it already uses. Further allocations fail with ENOMEM. chaos sets RLIMIT_AS for that daemon only, so the fault uses no memory on the host. It cannot limit a heap that was reserved in advance, as in Java or Go.',
  schema,
  example: 'memory-pressure: { node: r-a, service: ospfd, headroom: 1MiB }',
  verificationMethod:
    'chaos samples the real memory of each process twice per second. If it grew by more than `headroom` plus 2 MiB, or if the daemon raised its limit or was restarted, the run is inconclusive',
  describe: (params) => `${formatProcessTarget(params)}: allocations fail after ${formatSize(params.headroom)} more`,
  getRequiredFiles: () => [{ path: '/usr/bin/prlimit', package: 'util-linux' }],
  load: async () => (await import('./memory-pressure-runtime.ts')).injectMemoryPressure,
};
