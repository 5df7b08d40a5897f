import { z } from 'zod';
import { size, formatSize } from '../../../input/scenario/units.ts';
import type { NodeFaultKind } from '../fault.ts';
import { nodePathSchema } from '../node/node-path-schema.ts';

const schema = z.strictObject({
  path: nodePathSchema.describe('a directory in the node; the fault affects the whole filesystem that contains it'),
  free: size({ min: 0 }).default(0).describe('free space to leave, rounded up to whole pages (default 0B)'),
});

export type DiskFullParams = Readonly<z.output<typeof schema>>;

export const diskFull: NodeFaultKind<DiskFullParams> = {
  name: 'disk-full',
  scope: 'node',
  traits: { impact: 'exhaustion', isSilent: false, needsReaction: false },
  hunt: { targets: 'single', lengths: { long: 1.5 }, minMs: 5000 },
  vendorSupport: 'none',
  targetType: 'nodes',
  about:
    'Makes a filesystem of a node full, so that writes fail with ENOSPC. chaos shrinks the filesystem to the size of its content. The private directories of a node are in memory, so the fault uses no disk space on the host. On a [disk](own-software.md#disks) that can lose power, chaos reserves the free blocks instead. In a container, you can fill `/run`, `/tmp` and the `tmpfs` mounts from the lab file. To fill a `tmpfs` mount of a containerlab node, chaos needs the `mount` program in its image.',
  schema,
  example: 'disk-full: { node: r-a, path: /run }',
  verificationMethod:
    'chaos reads back the free space, and checks at the end that the filesystem has not grown again. It does not detect whether a process tried to write',
  describe: ({ path, free }) => `${path} full${free === 0 ? '' : ` except for ${formatSize(free)}`}`,
  checkSupport: (_params, { driver }) =>
    driver === 'attach'
      ? 'is not supported, because the containers of an existing lab share one filesystem'
      : undefined,
  load: async () => (await import('./disk-full-runtime.ts')).injectDiskFull,
};
