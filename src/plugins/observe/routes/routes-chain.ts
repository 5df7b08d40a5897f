import type { ChainEvent, ChainLog } from '../chain.ts';

const SPECIAL_NEXT_HOP_LABELS: ReadonlyMap<unknown, string> = new Map([
  ['none', 'no next hop'],
  ['several', 'several next hops'],
  ['local', 'a direct route'],
]);

/** Lists next-hop changes, black holes and loops, for the chain of events in a report. */
export function routesChain(log: ChainLog): readonly ChainEvent[] {
  const problemEvents = (name: string, noun: string): readonly ChainEvent[] =>
    log.changes(name, ({ from, to }) => {
      if (to === 0) return `the last ${noun} disappeared`;
      return from === 0 ? `a ${noun} appeared` : undefined;
    });
  return [
    ...log.changes(
      'via',
      ({ keys: [node, prefix], to }) =>
        `${node} now has ${SPECIAL_NEXT_HOP_LABELS.get(to) ?? `the next hop ${to}`} for ${prefix}`,
    ),
    ...problemEvents('black-holes', 'routing black hole'),
    ...problemEvents('loops', 'routing loop'),
  ];
}
