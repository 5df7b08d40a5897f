import { maxOf, minOf } from '../../../base/collections/lists.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { getIpFamily } from '../../../base/net/ip-address.ts';
import { instancePath } from '../../../plugins/observe/signal-path.ts';
import { getHitSignal } from '../../../plugins/probe/matrix/matrix.ts';
import { MAX_PACKETS_PER_S } from '../../../plugins/probe/packets/packets.ts';
import type { Side } from '../sides.ts';
import { isLinkLocal, type TrafficEndpoint, type TrafficEndpoints } from './endpoints.ts';
import type { Indicator } from './indicators.ts';
import type { LabSurvey } from './survey.ts';

/** The test traffic of a review. */
export interface TrafficPlan {
  readonly traffic: TrafficEndpoints;
  /** Packets per second in each flow. */
  readonly rate: number;
  /** The number of flows from one endpoint to another. */
  readonly flowsPerPair: number;
  readonly largePacketBytes: number | undefined;
  /** Whether the traffic between routers is only listed, and does not decide the result. */
  readonly leadsWithHosts: boolean;
}

interface MatrixPlan {
  readonly members: readonly TrafficEndpoint[];
  readonly idSuffix: string;
  readonly rate: number;
  readonly flowCount?: number;
  readonly bytes?: number;
}

/** A longer interval saves CPU time, but each run then waits longer for its last results. */
const POLL = '2s';
const RATES = [50, 20, 10, 5, 2];
/** The packets of all flows together. Sending them is the largest cost of a review. */
const PACKET_BUDGETS_PER_S = { default: 300, precise: 1400, betweenRouters: 100 };
/** An outage is measured in steps of at most this share of its limit. */
const RESOLUTION_OF_LIMIT = 1 / 20;
const MAX_RATE = 1000;
/** With this many flows for each of several equal paths, all flows of a sender miss a given path in fewer than 1 of 2,900 labs. */
const FLOWS_PER_PATH = 8;
const MAX_FLOWS_PER_SENDER = 48;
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

/**
 * Returns the packets per second for each flow. The more flows a lab has, the lower it is. Labs with BFD need precision,
 * and so does a short limit.
 */
export function chooseRate(
  { endpoints }: TrafficEndpoints,
  surveys: readonly LabSurvey[],
  flowsPerPair = 1,
  maxOutageMs = Infinity,
): number {
  const hasBfd = surveys.some(({ signals }) => Number(signals.get('bfd.sessions')) > 0);
  const { precise } = PACKET_BUDGETS_PER_S;
  const budget = Math.min(hasBfd ? precise : PACKET_BUDGETS_PER_S.default, precise / flowsPerPair);
  const needed = Math.ceil(1000 / (RESOLUTION_OF_LIMIT * maxOutageMs));
  const highest = Math.min(MAX_RATE, Math.floor(MAX_PACKETS_PER_S / (countPairs(endpoints) * flowsPerPair)));
  return Math.max(fitRate(endpoints, budget), Math.min(needed, highest));
}

/** @throws ChaosError 'usage' if the probe of an address family cannot send its flows at the rate of `--rate` */
export function checkRate(rate: number, { endpoints }: TrafficEndpoints, flowsPerPair: number): void {
  const families = [...Map.groupBy(endpoints, ({ family }) => family).values()];
  const flowCount = maxOf(families.map(countPairs)) * flowsPerPair;
  if (rate * flowCount <= MAX_PACKETS_PER_S) return;
  throw new ChaosError('usage', `--rate ${rate}/s is too high for the ${flowCount} flows of this lab`, {
    hint: `use at most ${Math.floor(MAX_PACKETS_PER_S / flowCount)}/s, or choose fewer nodes with --endpoint`,
  });
}

function fitRate(endpoints: readonly TrafficEndpoint[], packetsPerS: number): number {
  return RATES.find((rate) => rate * countPairs(endpoints) <= packetsPerS) ?? 2;
}

function countPairs(endpoints: readonly TrafficEndpoint[]): number {
  return endpoints.flatMap(({ family }) => endpoints.filter((to) => to.family === family).slice(1)).length;
}

/** Returns enough flows to test all equal-cost paths and bond members. Many endpoints spread the traffic by themselves. */
export function chooseFlowsPerPair({ endpoints }: TrafficEndpoints, surveys: readonly LabSurvey[]): number {
  const pathCount = maxOf(
    surveys.flatMap(({ routes, lowerLayers }) => [
      ...[...routes.values()].flatMap((table) => [...table.values()].map((hops) => hops.length)),
      ...[...lowerLayers.values()].flatMap(({ bonds }) => Object.values(bonds).map((members) => members.length)),
    ]),
  );
  // A pair is down if any of its flows is, so more flows would multiply the normal loss of a link.
  if (pathCount < 2 || endpoints.length === 0 || surveys.some(hasLossyLink)) return 1;
  const receiverCount = countPairs(endpoints) / endpoints.length;
  return Math.ceil(Math.min(MAX_FLOWS_PER_SENDER, FLOWS_PER_PATH * pathCount) / receiverCount);
}

export function hasLossyLink({ topology }: LabSurvey): boolean {
  return topology.links.some(({ properties }) => properties?.lossRatio);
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
  const { traffic, rate, flowsPerPair, largePacketBytes: bytes } = plan;
  const { endpoints, separateRouters: routers = [] } = traffic;
  const routerRate = Math.min(rate, fitRate(routers, PACKET_BUDGETS_PER_S.betweenRouters));
  const matrices: readonly MatrixPlan[] = [
    { members: endpoints, idSuffix: '', rate, flowCount: flowsPerPair },
    ...(bytes === undefined ? [] : [{ members: endpoints, idSuffix: '-large', rate: LARGE_PACKET_RATE, bytes }]),
    { members: routers, idSuffix: '-routers', rate: routerRate },
  ];
  return [...matrices.flatMap((matrix) => listFlows(side, plan, matrix)), ...listPings(side, traffic, rate)];
}

function listFlows(
  side: Side,
  { traffic: { endpoints }, leadsWithHosts }: TrafficPlan,
  matrix: MatrixPlan,
): readonly Indicator[] {
  const { idSuffix, rate, flowCount = 1, bytes } = matrix;
  const isDualStack = endpoints.some(({ family }) => family !== endpoints[0]?.family);
  const resolutionMs = bytes === undefined ? 1000 / rate : LARGE_PACKET_RESOLUTION_MS;
  return (['ipv4', 'ipv6'] as const).flatMap((family) => {
    const members = matrix.members
      .filter((each) => each.family === family)
      .slice(0, bytes === undefined ? Infinity : MAX_LARGE_PACKET_ENDPOINTS);
    const names = members.map(({ node }) => node.names[side] ?? '');
    const addresses = Object.fromEntries(members.map((each, i) => [names[i] ?? '', each.addresses[side]]));
    const id = `${family}${idSuffix}`;
    const flows = flowCount > 1 && { flows: flowCount };
    const size = bytes === undefined ? {} : { size: `${bytes}B`, fragment: 'sender' };
    const probes = {
      [id]: {
        matrix: { from: names, addresses, sources: addresses, rate: `${rate}/s`, ...flows, ...size, poll: POLL },
      },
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
              ...(leadsWithHosts && from.isRouter && to.isRouter && { isBetweenRouters: true }),
              ...(flows && {
                spread: { flowCount, hitSignal: getHitSignal(id, { from: names[i] ?? '', to: names[j] ?? '' }) },
              }),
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
