import { isMap } from '../../scenario/is-map.ts';
import { jsonOf } from '../ask/json.ts';
import type { NeighborState } from './ospf.ts';

/** One line of a daemon's neighbour table. */
export interface OspfNeighbor {
  readonly routerId: string;
  /** of the neighbour, on the shared network; '' of version 3, which does not say it */
  readonly address: string;
  readonly interface: string;
  /** our own address on that interface; '' as well */
  readonly localAddress: string;
  readonly state: NeighborState;
  /** since it last moved up a state, where the daemon tells that */
  readonly uptimeNs?: number;
}

export const FRR_STATES: Readonly<Record<string, NeighborState>> = {
  Down: 'down',
  Attempt: 'attempt',
  Init: 'init',
  '2-Way': 'two-way',
  Twoway: 'two-way',
  ExStart: 'exstart',
  Exchange: 'exchange',
  ExChange: 'exchange',
  Loading: 'loading',
  Full: 'full',
};

/**
 * The answer to `show ip ospf neighbor json`: up to FRR 8 with `state` and `address` as well, from 9 on with `nbrState`
 * and `ifaceAddress` alone. Undefined when it is no such answer. A daemon without OSPF has no neighbours.
 */
export function parseOspfNeighbors(text: string): readonly OspfNeighbor[] | undefined {
  const answer = jsonOf(text);
  if (!isMap(answer)) return undefined;
  const table = answer['neighbors'] ?? {};
  if (!isMap(table)) return undefined;
  return Object.entries(table).flatMap(([routerId, lines]) =>
    Array.isArray(lines) ? lines.flatMap((line: unknown) => neighborOf(routerId, line)) : [],
  );
}

/** The answer to `show ipv6 ospf6 neighbor json`, FRR 8 and later. */
export function parseOspf6Neighbors(text: string): readonly OspfNeighbor[] | undefined {
  // a daemon that has no OSPFv3 to do says so in words, or says nothing
  if (text === '' || text.startsWith('%')) return [];
  const answer = jsonOf(text);
  const table = isMap(answer) ? answer['neighbors'] : undefined;
  if (!Array.isArray(table)) return undefined;
  return table.flatMap((line: unknown): readonly OspfNeighbor[] => {
    if (!isMap(line)) return [];
    const state = FRR_STATES[textOf(line['state'])];
    if (state === undefined) return [];
    const [routerId, name] = [textOf(line['neighborId']), textOf(line['interfaceName'])];
    return [
      {
        routerId,
        address: '',
        interface: name,
        localAddress: '',
        state,
        ...uptimeOf(textOf(line['duration'])),
      },
    ];
  });
}

function neighborOf(routerId: string, line: unknown): readonly OspfNeighbor[] {
  if (!isMap(line)) return [];
  // 'Full/DR'
  const name = textOf(line['nbrState'] ?? line['state']).replace(/\/.*/, '');
  const state = FRR_STATES[name];
  if (state === undefined) return []; // 'Deleted', 'DependUpon': not in the state machine
  // 'eth1:10.0.12.1'
  const shown = textOf(line['ifaceName']);
  const uptimeMs = line['upTimeInMsec'];
  const colon = shown.lastIndexOf(':');
  return [
    {
      routerId,
      address: textOf(line['ifaceAddress'] ?? line['address']),
      interface: colon < 0 ? shown : shown.slice(0, colon),
      localAddress: colon < 0 ? '' : shown.slice(colon + 1),
      state,
      ...(typeof uptimeMs === 'number' && { uptimeNs: uptimeMs * 1e6 }),
    },
  ];
}

/** Of '01:02:03', or '4d01:02:03'. */
function uptimeOf(duration: string): Pick<OspfNeighbor, 'uptimeNs'> {
  const [, days = 0, hours, minutes, seconds] =
    /^(?:(\d+)d)?(\d+):(\d+):(\d+)$/.exec(duration) ?? [];
  if (seconds === undefined) return {};
  const wholeMinutes = (Number(days) * 24 + Number(hours)) * 60 + Number(minutes);
  return { uptimeNs: (wholeMinutes * 60 + Number(seconds)) * 1e9 };
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}
