import type { ChainEvent, ChainLog } from '../chain.ts';

const OWNERS = new Map([
  ['other', 'a MAC address of no node'],
  ['several', 'several nodes'],
]);
const PORTS = new Map([
  ['other', 'a tunnel or a bond'],
  ['several', 'several ports'],
]);

export function arpChain(
  log: ChainLog,
  {
    address = '',
    mac = '',
  }: { readonly address?: string | undefined; readonly mac?: string | undefined },
): readonly ChainEvent[] {
  return [
    ...log.changes('owner', ({ keys: [host], to }) =>
      to === 'none'
        ? `${host} no longer had a MAC address for ${address}`
        : `${host} had ${address} at ${OWNERS.get(String(to)) ?? to}`,
    ),
    ...log.changes('port', ({ keys: [node], to }) =>
      to === 'none'
        ? `${node} forgot ${mac}`
        : `${node} had ${mac} behind ${PORTS.get(String(to)) ?? to}`,
    ),
  ];
}
