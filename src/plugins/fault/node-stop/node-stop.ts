import { z } from 'zod';
import type { TopologyNode } from '../../../model/topology/topology.ts';
import type { NodeFaultKind } from '../fault.ts';

const schema = z.strictObject({
  unsynced: z
    .enum(['lose', 'keep'])
    .optional()
    .describe(
      "what happens to data that has not reached the node's [disks](own-software.md#disks): `lose` is a power failure, and `keep` saves the page cache first. Required if the lab file declares `disks` for the node (otherwise, default `keep`)",
    ),
  unsaved: z
    .literal('lose')
    .optional()
    .describe(
      'in an [existing lab](../guides/existing-labs.md#stop-a-node), `lose` allows the stop of a node whose running configuration may differ from the one that it boots with',
    ),
});

export type NodeStopParams = Readonly<z.output<typeof schema>>;

export const nodeStop: NodeFaultKind<NodeStopParams> = {
  name: 'node-stop',
  scope: 'node',
  traits: { impact: 'removal', isSilent: false, needsReaction: false },
  hunt: { targets: 'groups', lengths: { short: 4, long: 4, refresh: 8, expiry: 2 }, minMs: 1, isCostly: true },
  vendorSupport: 'all',
  targetType: 'nodes',
  disconnects: 'node',
  about:
    'Powers off a node. Its link partners lose carrier, and it sends nothing, so its peers keep half-open connections. Only its [disks](own-software.md#disks) survive. When the fault ends, the node boots with the same files, daemons and exec lines as at the start of the lab, and answers packets of old connections with a reset. With the containerlab driver, a link interface keeps its counters, ethtool settings and XDP programs. In an [existing lab](../guides/existing-labs.md#stop-a-node), all files survive.',
  schema,
  dropsCarrier: true,
  example: 'node-stop: { node: fw-a }',
  verificationMethod:
    'chaos checks that the processes have exited. With `unsynced: lose`, it also checks that each disk dropped its page cache and needed a journal replay',
  describe: ({ unsynced }) => {
    if (unsynced === undefined) return 'powered off';
    return unsynced === 'lose' ? 'power failure, unsynced data lost' : 'powered off, unsynced data kept';
  },
  validateNode,
  needsBlockDisks: ({ unsynced }) => unsynced === 'lose',
  checkSupport: ({ unsynced }, { driver }) =>
    unsynced === 'lose' && driver !== 'netns'
      ? "with 'unsynced: lose' is not supported in containers, which share one page cache. Use --driver netns"
      : undefined,
  load: async () => (await import('./node-stop-runtime.ts')).injectNodeStop,
};

function validateNode(
  { unsynced }: NodeStopParams,
  node: TopologyNode,
  diskPaths: readonly string[],
): string | undefined {
  // A default of 'keep' would let a program that never syncs pass a test that was meant as a power failure.
  if (unsynced === undefined && node.disks !== undefined) {
    return `node '${node.name}' has disks, so add 'unsynced: lose' (a power failure) or 'unsynced: keep' (all written data survives)`;
  }
  if (unsynced === 'lose' && diskPaths.length === 0) {
    return `node '${node.name}' has no disk, so it loses synced files too; declare one in the lab file with config: {vars: {chaos: {disks: [/data]}}}, or remove 'unsynced'`;
  }
  return undefined;
}
