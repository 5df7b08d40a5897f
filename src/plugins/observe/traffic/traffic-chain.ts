import type { ChainEvent, ChainLog } from '../chain.ts';

/** Lists when storms and queue overflows began and ended, for the chain of events in a report. */
export function trafficChain(log: ChainLog): readonly ChainEvent[] {
  /** Rates change at every sample, so only changes from and to zero are reported. */
  const listStartsAndStops = (name: string, startText: string, stopText: string): readonly ChainEvent[] =>
    log.changes(name, ({ keys: [link], from, to }) => {
      if (link === '' || (from !== 0 && to !== 0)) return undefined;
      return `${link} ${from === 0 ? startText : stopText}`;
    });
  return [
    ...listStartsAndStops('storm-rate', 'started to carry storm frames', 'stopped carrying storm frames'),
    ...listStartsAndStops('overflow', 'started to drop frames (queue full)', 'stopped dropping frames from its queue'),
  ];
}
