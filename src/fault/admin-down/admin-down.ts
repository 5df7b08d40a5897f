import { z } from 'zod';
import type { NodeFaultKind } from '../fault.ts';

const schema: z.ZodType<Record<string, never>> = z.strictObject({});

/** Runs `ip link set DEV down` inside the node. The link itself is not changed. */
export const adminDown: NodeFaultKind<Record<string, never>> = {
  name: 'admin-down',
  scope: 'node',
  targetType: 'ends',
  disconnects: 'end',
  about:
    'Shuts down an interface in the node, like `ip link set down`. The interface loses its routes and IPv6 addresses, and the other end of the link loses carrier.',
  schema,
  dropsCarrier: true,
  example: 'admin-down: { end: "leaf1:eth1" }',
  verificationMethod: 'chaos reads the interface state at the start and at the end of the fault',
  describe: () => 'interface shut down in the node',
  load: async () => (await import('./admin-down-runtime.ts')).injectAdminDown,
};
