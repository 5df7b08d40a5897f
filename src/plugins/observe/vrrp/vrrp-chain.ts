import type { ChainEvent, ChainLog } from '../chain.ts';

/** Lists lost advertisements and changes of master, for the chain of events in a report. */
export function vrrpChain(log: ChainLog, { group }: { readonly group: number }): readonly ChainEvent[] {
  return [
    ...log.losses('vrrp', (summary) => {
      const [, vrid, source = ''] = /vrid (\d+) .* from (\S+)/u.exec(summary) ?? [];
      return Number(vrid) === group ? `VRRP advertisements from ${source} for VRID ${group}` : undefined;
    }),
    ...log.changes(
      'holds',
      ({ keys: [node], to }) =>
        `${node} ${to === true ? 'became master' : 'released the virtual address'} for VRID ${group}`,
    ),
  ];
}
