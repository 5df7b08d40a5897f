import type { ChainEvent, ChainLog } from '../chain.ts';

export function vrrpChain(
  log: ChainLog,
  { group }: { readonly group: number },
): readonly ChainEvent[] {
  return [
    ...log.losses('vrrp', (summary) => {
      const [, vrid, source = ''] = /vrid (\d+) .* from (\S+)/u.exec(summary) ?? [];
      return Number(vrid) === group ? `adverts of ${source} for group ${group}` : undefined;
    }),
    ...log.changes(
      'holds',
      ({ keys: [node], to }) =>
        `${node} ${to === true ? 'took' : 'no longer held'} the address of group ${group}`,
    ),
  ];
}
