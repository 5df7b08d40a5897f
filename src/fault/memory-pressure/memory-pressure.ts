import { z } from 'zod';
import { size, formatSize } from '../../scenario/units.ts';
import type { NodeFaultKind } from '../fault.ts';
import {
  processTargetKeys,
  formatProcessTarget,
  getTargetServices,
  validateProcessTarget,
} from '../node/process-target.ts';

const schema = z.strictObject({
  ...processTargetKeys,
  headroom: size({ min: 0 })
    .default(0)
    .describe('how much more memory each process may allocate (default 0B); new child processes inherit the limit'),
});

export type MemoryPressureParams = Readonly<z.output<typeof schema>>;

export const memoryPressure: NodeFaultKind<MemoryPressureParams> = {
  name: 'memory-pressure',
  scope: 'node',
  vendorSupport: 'containers',
  targetType: 'nodes',
  about:
    'Limits a daemon to the memory that it already uses. Further allocations fail with ENOMEM. chaos sets RLIMIT_AS for that daemon only, so the fault uses no memory on the host.',
  schema,
  example: 'memory-pressure: { node: r1, service: bgpd, headroom: 1MiB }',
  verificationMethod: 'chaos reads back the limit. It does not detect whether the daemon tried to allocate more',
  describe: (params) => `${formatProcessTarget(params)}: allocations fail after ${formatSize(params.headroom)} more`,
  validate: validateProcessTarget,
  getRequiredServices: getTargetServices,
  getRequiredFiles: () => [{ path: '/usr/bin/prlimit', package: 'util-linux' }],
  load: async () => (await import('./memory-pressure-runtime.ts')).injectMemoryPressure,
};
