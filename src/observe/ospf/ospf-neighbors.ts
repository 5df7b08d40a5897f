import { z } from 'zod';
import { parseJsonDocuments, parseDaemonJson } from '../clients/parse-json.ts';
import { parseNeighborState } from '../clients/parse-neighbor-state.ts';
import type { OspfNeighborState } from './ospf.ts';

/** One line of a daemon's neighbour table. */
export interface OspfNeighbor {
  readonly routerId: string;
  /** of the neighbour, on the shared network; '' of version 3, which does not say it */
  readonly address: string;
  readonly interface: string;
  /** our own address on that interface; '' as well */
  readonly localAddress: string;
  readonly state: OspfNeighborState;
  /** since it last moved up a state, where the daemon tells that */
  readonly uptimeNs?: number;
}

export const FRR_OSPF_STATES: Readonly<Record<string, OspfNeighborState>> = {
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

/** ospfd has these states besides those of RFC 2328. They are not neighbours. */
const PSEUDO_STATES = ['Deleted', 'DependUpon'];

/** Up to FRR 8 a line has `state` and `address`. Later releases have only `nbrState` and `ifaceAddress`. */
const rowSchema = z.object({
  nbrState: z.string().optional(),
  state: z.string().default(''),
  ifaceAddress: z.string().optional(),
  address: z.string().default(''),
  ifaceName: z.string(),
  upTimeInMsec: z.number().optional(),
});
/** by VRF and router id */
const vrfsSchema = z.record(
  z.string(),
  z.object({ neighbors: z.record(z.string(), z.array(rowSchema)) }),
);

/** The answer to `show ip ospf vrf all neighbor json`. Undefined when it is no such answer. */
export function parseOspfNeighbors(text: string): readonly OspfNeighbor[] | undefined {
  const response = vrfsSchema.safeParse(parseDaemonJson(text)).data;
  if (response === undefined) return undefined;
  return Object.values(response)
    .flatMap(({ neighbors }) => Object.entries(neighbors))
    .flatMap(([routerId, lines]) => lines.flatMap((each) => toNeighbors(routerId, each)));
}

const row6Schema = z.object({
  neighborId: z.string(),
  state: z.string(),
  interfaceName: z.string(),
  duration: z.string().default(''),
});
const vrfs6Schema = z.array(z.object({ neighbors: z.array(row6Schema) }));

/** The answer to `show ipv6 ospf6 vrf all neighbor json`: one object for each VRF, and nothing without OSPFv3. */
export function parseOspf6Neighbors(text: string): readonly OspfNeighbor[] | undefined {
  if (/^% OSPFv3 is not (?:running|enabled)/.test(text)) return [];
  return vrfs6Schema.safeParse(parseJsonDocuments(text)).data?.flatMap(({ neighbors }) =>
    neighbors.map(({ neighborId, state, interfaceName, duration }) => ({
      routerId: neighborId,
      address: '',
      interface: interfaceName,
      localAddress: '',
      state: parseNeighborState(FRR_OSPF_STATES, state, 'OSPFv3'),
      ...parseUptime(duration),
    })),
  );
}

function toNeighbors(routerId: string, row: z.infer<typeof rowSchema>): readonly OspfNeighbor[] {
  // 'Full/DR'
  const name = (row.nbrState ?? row.state).replace(/\/.*/, '');
  if (PSEUDO_STATES.includes(name)) return [];
  // 'eth1:10.0.12.1'
  const { ifaceName: label, upTimeInMsec: uptimeMs } = row;
  const colon = label.lastIndexOf(':');
  return [
    {
      routerId,
      address: row.ifaceAddress ?? row.address,
      interface: colon < 0 ? label : label.slice(0, colon),
      localAddress: colon < 0 ? '' : label.slice(colon + 1),
      state: parseNeighborState(FRR_OSPF_STATES, name, 'OSPF'),
      ...(uptimeMs !== undefined && { uptimeNs: uptimeMs * 1e6 }),
    },
  ];
}

/** Of '01:02:03', or '4d01:02:03'. */
function parseUptime(duration: string): Pick<OspfNeighbor, 'uptimeNs'> {
  const [, days = 0, hours, minutes, seconds] =
    /^(?:(\d+)d)?(\d+):(\d+):(\d+)$/.exec(duration) ?? [];
  if (seconds === undefined) return {};
  const wholeMinutes = (Number(days) * 24 + Number(hours)) * 60 + Number(minutes);
  return { uptimeNs: (wholeMinutes * 60 + Number(seconds)) * 1e9 };
}
