import { z } from 'zod';
import type { NodeFaultKind } from '../fault.ts';

export const adminDown: NodeFaultKind<Record<string, never>> = {
  name: 'admin-down',
  scope: 'node',
  traits: { impact: 'removal', isSilent: false, needsReaction: false },
  hunt: { targets: 'single', lengths: { instant: 3, short: 3.5, long: 2 }, minMs: 1 },
  vendorSupport: 'containers',
  targetType: 'ends',
  disconnects: 'end',
  about:
    'Shuts down an interface in the node, like `ip link set down`. The interface loses its routes and IPv6 addresses, and the other end of the link loses carrier. When the fault ends, chaos only brings the interface up. Static routes and IPv6 addresses stay lost, unless a daemon adds them again.',
  schema: z.strictObject({}),
  dropsCarrier: true,
  example: 'admin-down: { end: "fw-a:eth1" }',
  verificationMethod: 'chaos reads the interface state at the start and at the end of the fault',
  describe: () => 'interface shut down in the node',
  load: async () => (await import('./admin-down-runtime.ts')).injectAdminDown,
};
