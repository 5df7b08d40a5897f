import { z } from 'zod';
import type { NodeFaultKind } from '../fault.ts';

export const nodeStop: NodeFaultKind<Record<string, never>> = {
  name: 'node-stop',
  scope: 'node',
  targetType: 'nodes',
  disconnects: 'node',
  about:
    'Powers off a node. It loses its processes, addresses, routes, rules and private files, and its link partners lose carrier. When the fault ends, the node boots with the same files, daemons and exec lines as at the start of the lab. Sysctls, interface names and `ip link` settings are reset. The following can survive: ethtool settings, XDP programs, ipsets, IPVS services, MPTCP endpoints and iptables-legacy rules.',
  schema: z.strictObject({}),
  dropsCarrier: true,
  example: 'node-stop: { node: r1 }',
  verificationMethod: 'chaos checks that the processes have exited',
  describe: () => 'powered off',
  checkSupport: (_params, { driver }) =>
    driver === 'attach'
      ? 'is not supported, because a restarted container loses its links and chaos did not create the links of this lab. Use node-pause instead'
      : undefined,
  load: async () => (await import('./node-stop-runtime.ts')).injectNodeStop,
};
