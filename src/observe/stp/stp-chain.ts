import type { ChainEvent, ChainLog } from '../chain.ts';

export function stpChain(log: ChainLog): readonly ChainEvent[] {
  return [
    ...log.losses('bpdu', (summary) => (summary.includes(' root ') ? 'BPDUs' : undefined)),
    ...log.changes('root', ({ to }) => rootText(String(to))),
    ...log.changes(
      'state',
      ({ keys: [bridge, port], from, to }) => `port ${bridge}:${port} went from ${from} to ${to}`,
    ),
  ];
}

function rootText(root: string): string {
  if (root === 'none') return 'no bridge named a root';
  if (root === 'several') return 'the bridges named different roots';
  return `the bridges named ${root === 'other' ? 'an unobserved bridge' : root} as their root`;
}
