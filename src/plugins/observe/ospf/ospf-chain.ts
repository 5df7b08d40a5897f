import type { ChainEvent, ChainLog } from '../chain.ts';
import { neighborChain } from '../neighbor-chain.ts';

/** Lists lost hellos and adjacency changes, for the chain of events in a report. */
export function ospfChain(log: ChainLog, { version }: { readonly version: number }): readonly ChainEvent[] {
  const protocol = version === 3 ? 'OSPFv3' : 'OSPF';
  return [
    ...log.losses('ospf', (summary) => {
      const [, frameProtocol, router = ''] = /(\S+) hello of (\S+)/u.exec(summary) ?? [];
      return frameProtocol === protocol ? `${protocol} hellos from router ID ${router}` : undefined;
    }),
    ...neighborChain(log, version === 3 ? 'ospf6' : 'ospf'),
  ];
}
