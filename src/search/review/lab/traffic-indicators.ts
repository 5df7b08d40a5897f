import { maxOf, minOf } from '../../../base/collections/lists.ts';
import { getIpFamily } from '../../../base/net/ip-address.ts';
import { instancePath } from '../../../plugins/observe/signal-path.ts';
import type { Side } from '../sides.ts';
import { isLinkLocal, type TrafficEndpoints } from './endpoints.ts';
import type { Indicator } from './indicators.ts';
import type { LabSurvey } from './survey.ts';

/** The test traffic of a review. */
export interface TrafficPlan {
  readonly traffic: TrafficEndpoints;
  /** Packets per second in each flow. */
  readonly rate: number;
  readonly largePacketBytes: number | undefined;
}

const RATES = [50, 20, 10, 5, 2];
/** The packets of all flows together. Sending them is the largest cost of a review. */
const MAX_PACKETS_PER_S = { default: 300, withBfd: 1400 };
const LARGE_PACKET_RATE = 1;
/** Path MTU discovery loses one packet at each narrower hop, and Linux repeats it every ten minutes. */
const LARGE_PACKET_RESOLUTION_MS = 2000;
/** The limit of the `matrix` probe. */
const MAX_PACKET_BYTES = 9000;
const MAX_CLIENTS_PER_ADDRESS = 4;
/** Each further address is pinged by one host. */
const MAX_FULLY_PINGED_ADDRESSES = 16;
/** More flows of both sizes would use up the engine's file descriptors. */
const MAX_LARGE_PACKET_ENDPOINTS = 20;

/** Returns the packets per second for each flow. The more flows a lab has, the lower it is. Labs with BFD need precision. */
export function chooseRate({ endpoints }: TrafficEndpoints, surveys: readonly LabSurvey[]): number {
  const hasBfd = surveys.some(({ signals }) => Number(signals.get('bfd.sessions')) > 0);
  const budget = hasBfd ? MAX_PACKETS_PER_S.withBfd : MAX_PACKETS_PER_S.default;
  const flowCount = endpoints.flatMap(({ family }) => endpoints.filter((to) => to.family === family).slice(1)).length;
  return RATES.find((rate) => rate * flowCount <= budget) ?? 2;
}

/**
 * Returns the size of the large packets, or undefined if all interfaces of both labs have the same MTU. A sender
 * fragments them to the path MTU that it knows, so they are lost only where the MTUs do not fit together.
 */
export function chooseLargePacketBytes(surveys: readonly LabSurvey[]): number | undefined {
  const all = surveys.flatMap(({ mtus }) => [...mtus.values()].flatMap((devices) => [...devices.values()]));
  const bytes = Math.min(MAX_PACKET_BYTES, maxOf(all));
  return minOf(all) < bytes ? bytes : undefined;
}

/** Lists the flows and pings of one side. */
export function listTrafficIndicators(side: Side, plan: TrafficPlan): readonly Indicator[] {
  const { traffic, rate, largePacketBytes } = plan;
  return [
    ...listFlows(side, traffic, rate),
    ...(largePacketBytes === undefined ? [] : listFlows(side, traffic, LARGE_PACKET_RATE, largePacketBytes)),
    ...listPings(side, traffic, rate),
  ];
}

function listFlows(side: Side, { endpoints }: TrafficEndpoints, rate: number, bytes?: number): readonly Indicator[] {
  const isDualStack = endpoints.some(({ family }) => family !== endpoints[0]?.family);
  const resolutionMs = bytes === undefined ? 1000 / rate : LARGE_PACKET_RESOLUTION_MS;
  return (['ipv4', 'ipv6'] as const).flatMap((family) => {
    const members = endpoints
      .filter((each) => each.family === family)
      .slice(0, bytes === undefined ? Infinity : MAX_LARGE_PACKET_ENDPOINTS);
    const names = members.map(({ node }) => node.names[side] ?? '');
    const addresses = Object.fromEntries(members.map((each, i) => [names[i] ?? '', each.addresses[side]]));
    const id = bytes === undefined ? family : `${family}-large`;
    const size = bytes === undefined ? {} : { size: `${bytes}B`, fragment: 'sender' };
    const probes = {
      [id]: { matrix: { from: names, addresses, sources: addresses, rate: `${rate}/s`, ...size, poll: '5s' } },
    };
    const subject = isDualStack ? `${family.replace('ip', 'IP')} traffic` : 'traffic';
    const traffic = bytes === undefined ? subject : `${subject} with large packets`;
    return members.flatMap((from, i) =>
      members.flatMap((to, j) =>
        i === j
          ? []
          : {
              ...createFlow(`${traffic} from ${from.node.name} to ${to.node.name}`, resolutionMs),
              nodes: [from.node.name, to.node.name],
              flow: { from: names[i] ?? '', address: to.addresses[side] ?? '' },
              linkAddresses: [from, to].flatMap((end) =>
                end.isRouter && end.interfaces[side] !== undefined ? (end.addresses[side] ?? []) : [],
              ),
              packetBytes: bytes,
              signal: instancePath(`${id}.reaches`, names[i] ?? '', names[j] ?? ''),
              probes,
            },
      ),
    );
  });
}

/** Hosts ping the virtual and the anycast addresses. */
function listPings(side: Side, traffic: TrafficEndpoints, rate: number): readonly Indicator[] {
  const targets = [...traffic.virtualAddresses.filter((each) => !isLinkLocal(each)), ...traffic.anycastAddresses];
  return targets.flatMap((address, i) =>
    traffic.endpoints
      .filter(({ isRouter, family }) => !isRouter && family === getIpFamily(address))
      .slice(0, i < MAX_FULLY_PINGED_ADDRESSES ? MAX_CLIENTS_PER_ADDRESS : 1)
      .map(({ node }, j) => {
        const id = `ping${i + 1}-${j + 1}`;
        return {
          ...createFlow(`traffic from ${node.name} to ${address}`, 1000 / rate),
          nodes: [node.name],
          flow: { from: node.names[side] ?? '', address },
          signal: `${id}.answered`,
          probes: { [id]: { icmp: { from: node.names[side], to: address, rate: `${rate}/s` } } },
        };
      }),
  );
}

function createFlow(subject: string, resolutionMs: number): Omit<Indicator, 'nodes' | 'signal'> {
  return { subject, problem: 'lost', type: 'traffic', resolutionMs };
}
