import { z } from 'zod';
import { duration, formatDuration } from '../../../input/scenario/units.ts';
import type { NodeFaultKind } from '../fault.ts';
import { processTargetKeys, formatProcessTarget, processFault } from '../node/process-target.ts';

const schema = z.strictObject({
  ...processTargetKeys,
  delay: duration({ min: 1e6, max: 60e9 }).describe(
    'delay added to each `fsync`, `fdatasync`, `sync_file_range`, `msync` and `sync` call',
  ),
});

export type DiskSlowParams = Readonly<z.output<typeof schema>>;

export const diskSlow: NodeFaultKind<DiskSlowParams> = {
  ...processFault,
  name: 'disk-slow',
  traits: { impact: 'disturbance', isSilent: false, needsReaction: true },
  hunt: { targets: 'single', lengths: { long: 1.5 }, minMs: 5000 },
  about:
    'Simulates a slow disk by delaying the sync calls of a daemon. Ordinary reads and writes use the page cache and are not delayed. chaos uses strace, so the daemon can see that it is traced.',
  schema,
  example: 'disk-slow: { node: etcd-a, process: etcd, delay: 50ms }',
  verificationMethod:
    'chaos counts the delayed calls. If there were none, or if the daemon was restarted, the run is inconclusive',
  describe: (params) => `${formatProcessTarget(params)}: sync calls take ${formatDuration(params.delay)} longer`,
  getRequiredFiles: () => [{ path: '/usr/bin/strace', package: 'strace', trialArguments: ['-o', '/dev/null', 'true'] }],
  load: async () => (await import('./disk-slow-runtime.ts')).injectDiskSlow,
};
