import { z } from 'zod';
import type { NodeFaultKind } from '../fault.ts';

export const nodePause: NodeFaultKind<Record<string, never>> = {
  name: 'node-pause',
  scope: 'node',
  traits: { impact: 'disturbance', isSilent: true, needsReaction: false },
  hunt: { targets: 'groups', lengths: { short: 0.8, long: 2.5 }, minMs: 1 },
  vendorSupport: 'all',
  targetType: 'nodes',
  about:
    'Freezes a whole node, like a paused virtual machine. Its links keep carrier, but packets sent to it are lost. chaos freezes the processes as in `pause`, or uses `docker pause` for a container. Unlike in a virtual machine, the timers of its TCP connections keep running.',
  schema: z.strictObject({}),
  example: 'node-pause: { node: fw-a }',
  verificationMethod: 'chaos checks that the processes are frozen, and counts the dropped packets',
  describe: () => 'paused',
  // Freezing processes does not stop the kernel from answering and forwarding packets, so the node's links also drop
  // all frames.
  getExpectedEffects: () => [{ quantity: 'cut' }],
  getDesiredEffects: (_, { link, direction }, fault) => [{ kind: 'cut', link, direction, fault }],
  load: async () => (await import('./node-pause-runtime.ts')).injectNodePause,
};
