import type { ChainEvent, ChainLog } from '../chain.ts';

const SPECIAL_OWNER_LABELS = new Map([
  ['other', 'an unknown MAC address'],
  ['several', 'several nodes'],
]);
const SPECIAL_PORT_LABELS = new Map([
  ['other', 'a tunnel or a bond'],
  ['several', 'several ports'],
]);

/** Lists the changes in neighbor caches and MAC tables, for the chain of events in a report. */
export function arpChain(
  log: ChainLog,
  { address = '', mac = '' }: { readonly address?: string | undefined; readonly mac?: string | undefined },
): readonly ChainEvent[] {
  return [
    ...log.changes('owner', ({ keys: [host], to }) =>
      to === 'none'
        ? `${host} lost its neighbor entry for ${address}`
        : `${host} resolved ${address} to ${SPECIAL_OWNER_LABELS.get(String(to)) ?? to}`,
    ),
    ...log.changes('port', ({ keys: [node], to }) =>
      to === 'none'
        ? `${node} removed ${mac} from its MAC table`
        : `${node} learned ${mac} on ${SPECIAL_PORT_LABELS.get(String(to)) ?? to}`,
    ),
  ];
}
