import type { ChainEvent, ChainLog } from '../chain.ts';

/** Lists the times at which links went down or came up, for the chain of events in a report. */
export function linkChain(log: ChainLog): readonly ChainEvent[] {
  return log.changes('up', ({ keys: [link], to }) =>
    link === '' ? undefined : `link ${link} ${to === true ? 'came up' : 'went down'}`,
  );
}
