import type { ChainEvent, ChainLog } from '../chain.ts';

export function linkChain(log: ChainLog): readonly ChainEvent[] {
  return log.changes('up', ({ keys: [link], to }) =>
    link === '' ? undefined : `link ${link} ${to === true ? 'came up' : 'went down'}`,
  );
}
