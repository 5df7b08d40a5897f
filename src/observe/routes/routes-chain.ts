import type { ChainEvent, ChainLog } from '../chain.ts';

const NEXT_HOPS: ReadonlyMap<unknown, string> = new Map([
  ['none', 'no next hop'],
  ['several', 'several next hops'],
  ['local', 'a direct route'],
]);

export function routesChain(log: ChainLog): readonly ChainEvent[] {
  const trouble = (name: string, leading: string): readonly ChainEvent[] =>
    log.changes(name, ({ from, to }) => {
      if (to === 0) return `no route led ${leading} any more`;
      return from === 0 ? `routes began to lead ${leading}` : undefined;
    });
  return [
    ...log.changes(
      'via',
      ({ keys: [node, prefix], to }) =>
        `${node} had ${NEXT_HOPS.get(to) ?? `the next hop ${to}`} for ${prefix}`,
    ),
    ...trouble('black-holes', 'into a black hole'),
    ...trouble('loops', 'in a circle'),
  ];
}
