import { instancePath } from '../../observe/signal-path.ts';
import { getIpFamily } from '../../net/ip-address.ts';
import type { SignalValue } from '../../scenario/expression/ast.ts';
import type { YamlSection } from '../review-runner.ts';
import type { Side } from '../sides.ts';
import { isLinkLocal, type TrafficEndpoints } from './endpoints.ts';
import { appliesTo, SURVEY_OBSERVERS, type LabSurvey } from './survey.ts';

/** A condition that a healthy lab meets, on one side. A review measures how long it is violated. */
export interface Indicator {
  /** It is the same on both sides. With `problem`, it forms a sentence: 'traffic from h1 to h2' is 'lost'. */
  readonly subject: string;
  readonly problem: string;
  /** A `role` says which node does a job. A change of it is neither better nor worse. */
  readonly type: 'traffic' | 'service' | 'role';
  /** The endpoints of a flow, by the names that the review uses. */
  readonly nodes: readonly string[];
  /** The sender and the destination of a flow on this side. */
  readonly flow?: { readonly from: string; readonly address: string };
  readonly signal: string;
  readonly condition: IndicatorCondition;
  readonly resolutionMs: number;
  /** The share of the time for which it is violated even without failures, such as on a lossy link. */
  readonly backgroundRatio?: number | undefined;
  /** The entries of `observe` or `probes` that provide the signal. */
  readonly observe?: YamlSection;
  readonly probes?: YamlSection;
}

export type IndicatorCondition =
  | { readonly is: readonly SignalValue[] }
  | { readonly isNot: string }
  | { readonly atLeast: number }
  | { readonly atMost: number };

const RATES = [50, 20, 10, 5, 2];
/** The packets of all flows together. Sending them is the largest cost of a review. */
const MAX_PACKETS_PER_S = { default: 300, withBfd: 1400 };
const MAX_CLIENTS_PER_ADDRESS = 4;
const ADDRESS_RESOLUTION_MS = 100;
const POLL_MS = 1000;

export function getIndicatorKey({ subject, problem }: Indicator): string {
  return `${subject} is ${problem}`;
}

export function isMet(condition: IndicatorCondition, value: NonNullable<SignalValue>): boolean {
  if ('is' in condition) return condition.is.includes(value);
  if ('isNot' in condition) return value !== condition.isNot;
  return 'atLeast' in condition ? Number(value) >= condition.atLeast : Number(value) <= condition.atMost;
}

/** Returns the condition in the scenario language. */
export function formatCondition({ signal, condition }: Indicator): string {
  if ('isNot' in condition) return `${signal} != ${JSON.stringify(condition.isNot)}`;
  if ('atLeast' in condition) return `${signal} >= ${condition.atLeast}`;
  if ('atMost' in condition) return `${signal} <= ${condition.atMost}`;
  return condition.is[0] === true ? signal : `${signal} in ${JSON.stringify(condition.is)}`;
}

/** Returns the `observe` and `probes` sections that these indicators need. */
export function collectWatches(indicators: readonly Indicator[]): Record<'observe' | 'probes', YamlSection> {
  const collect = (section: 'observe' | 'probes'): YamlSection =>
    Object.fromEntries(indicators.flatMap((indicator) => Object.entries(indicator[section] ?? {})));
  return { observe: collect('observe'), probes: collect('probes') };
}

/** Returns the packets per second for each flow. The more flows a lab has, the lower it is. Labs with BFD need precision. */
export function chooseRate({ endpoints }: TrafficEndpoints, surveys: readonly LabSurvey[]): number {
  const hasBfd = surveys.some(({ signals }) => Number(signals.get('bfd.sessions')) > 0);
  const budget = hasBfd ? MAX_PACKETS_PER_S.withBfd : MAX_PACKETS_PER_S.default;
  const flowCount = endpoints.flatMap(({ family }) => endpoints.filter((to) => to.family === family).slice(1)).length;
  return RATES.find((rate) => rate * flowCount <= budget) ?? 2;
}

/** Lists the indicators that a review follows during failures. */
export function listIndicators(
  survey: LabSurvey,
  side: Side,
  traffic: TrafficEndpoints,
  rate: number,
): readonly Indicator[] {
  return [
    ...listFlows(side, traffic, rate),
    ...listPings(side, traffic, rate),
    ...traffic.virtualAddresses.flatMap((address, index) => {
      const common = { subject: `address ${address}`, resolutionMs: ADDRESS_RESOLUTION_MS };
      const observe = toAddressObserver(address, index);
      return expectExactlyOne({ ...common, observe }, `vip${index + 1}.holders`, 'unassigned', 'on several nodes');
    }),
    ...listClusterIndicators(survey),
  ];
}

export function toAddressObserver(address: string, index: number): YamlSection {
  return { [`vip${index + 1}`]: { address: { address } } };
}

function listFlows(side: Side, { endpoints }: TrafficEndpoints, rate: number): readonly Indicator[] {
  const isDualStack = endpoints.some(({ family }) => family !== endpoints[0]?.family);
  const resolutionMs = 1000 / rate;
  return (['ipv4', 'ipv6'] as const).flatMap((family) => {
    const members = endpoints.filter((each) => each.family === family);
    const names = members.map(({ node }) => node.names[side] ?? '');
    const addresses = Object.fromEntries(members.map((each, i) => [names[i] ?? '', each.addresses[side]]));
    const probes = {
      [family]: { matrix: { from: names, addresses, sources: addresses, rate: `${rate}/s`, poll: '5s' } },
    };
    const traffic = isDualStack ? `${family.replace('ip', 'IP')} traffic` : 'traffic';
    return members.flatMap((from, i) =>
      members.flatMap((to, j) =>
        i === j
          ? []
          : {
              ...createFlow(`${traffic} from ${from.node.name} to ${to.node.name}`, resolutionMs),
              nodes: [from.node.name, to.node.name],
              flow: { from: names[i] ?? '', address: to.addresses[side] ?? '' },
              signal: instancePath(`${family}.reaches`, names[i] ?? '', names[j] ?? ''),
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
      .slice(0, MAX_CLIENTS_PER_ADDRESS)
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
  return { subject, problem: 'lost', type: 'traffic', condition: { is: [true] }, resolutionMs };
}

function listClusterIndicators({ topology }: LabSurvey): readonly Indicator[] {
  const { cluster, database } = SURVEY_OBSERVERS;
  const quorum = { subject: 'the cluster', resolutionMs: POLL_MS, observe: { cluster } };
  const copies = { subject: 'the database', resolutionMs: POLL_MS, observe: { database } };
  return [
    ...(appliesTo(cluster, topology) ? expectExactlyOne(quorum, 'cluster.majorities', 'without quorum', 'split') : []),
    ...(appliesTo(database, topology)
      ? expectExactlyOne(copies, 'database.primaries', 'without a primary', 'writable on several nodes')
      : []),
  ];
}

function expectExactlyOne(
  common: Pick<Indicator, 'subject' | 'resolutionMs' | 'observe'>,
  signal: string,
  none: string,
  several: string,
): readonly Indicator[] {
  const shared = { ...common, type: 'service', nodes: [], signal } as const;
  return [
    { ...shared, problem: none, condition: { atLeast: 1 } },
    { ...shared, problem: several, condition: { atMost: 1 } },
  ];
}
