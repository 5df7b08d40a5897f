import type { ChainEvent, ChainLog } from '../chain.ts';

export function trafficChain(log: ChainLog): readonly ChainEvent[] {
  /** Rates change at every look: only their first and last moment above zero is news. */
  const bounds = (name: string, began: string, ended: string): readonly ChainEvent[] =>
    log.changes(name, ({ keys: [link], from, to }) => {
      if (link === '' || (from !== 0 && to !== 0)) return undefined;
      return `${link} ${from === 0 ? began : ended}`;
    });
  return [
    ...bounds('storm-rate', 'carried frames of a storm', 'carried no storm any more'),
    ...bounds('overflow', 'dropped frames for want of room', 'had room for all frames again'),
  ];
}
