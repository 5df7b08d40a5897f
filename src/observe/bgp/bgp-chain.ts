import type { ChainEvent, ChainLog } from '../chain.ts';
import { neighborChain } from '../neighbor-chain.ts';

export function bgpChain(
  log: ChainLog,
  { prefix = 'the prefix' }: { readonly prefix?: string | undefined },
): readonly ChainEvent[] {
  return [
    ...neighborChain(log, 'BGP session', 'established'),
    ...log.changes('reason', ({ keys: [node, peer], to }) =>
      to === 'none' ? undefined : `the reason of ${node} for losing ${peer} was ${to}`,
    ),
    ...log.changes('via', ({ keys: [node], to }) =>
      to === 'none'
        ? `${node} had no path to ${prefix}`
        : `${node} had its best path to ${prefix} from ${to}`,
    ),
  ];
}
