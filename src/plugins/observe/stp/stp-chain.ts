import type { ChainEvent, ChainLog } from '../chain.ts';

/** Lists lost BPDUs, root changes and port state changes, for the chain of events in a report. */
export function stpChain(log: ChainLog): readonly ChainEvent[] {
  return [
    ...log.losses('bpdu', (summary) => (summary.includes(' root ') ? 'BPDUs' : undefined)),
    ...log.changes('root', ({ to }) => describeRoot(String(to))),
    ...log.changes(
      'state',
      ({ keys: [bridge, port], from, to }) => `port ${bridge}:${port} changed from ${from} to ${to}`,
    ),
  ];
}

function describeRoot(root: string): string {
  if (root === 'none') return 'no bridge reported an STP root';
  if (root === 'several') return 'the bridges disagreed on the STP root';
  return `the bridges agreed on ${root === 'other' ? 'an unobserved bridge' : root} as the STP root`;
}
