/** Configures a `bird` node as a BGP neighbor that announces many prefixes and answers for their addresses. */
import { getIpFamily } from '../../../base/net/ip-address.ts';
import { isIpAddress, isInPrefix, isValidPrefix, toHostAddress, toNetworkPrefix } from '../../../base/net/ip-prefix.ts';
import {
  DEFAULT_FIRST_PREFIX,
  MAX_PREFIX_COUNT,
  PrefixRange,
  checkFirstPrefix,
} from '../../../base/net/prefix-range.ts';
import type { TopologyLink, TopologyNode } from '../../topology/topology.ts';
import type { EnvironmentProblem, ImageStartPlan } from '../service.ts';
import { invalidValueProblem } from '../variables.ts';

export const ANNOUNCER_CONFIG_PATH = '/run/bird/announcer.conf';
const SETUP_PATH = '/run/bird/announcer.ip';
const MAX_AS = 2 ** 32 - 2;
/** These two routes win over the default route of a management network. */
const ALL_ADDRESSES = { ipv4: ['0.0.0.0/1', '128.0.0.0/1'], ipv6: ['::/1', '8000::/1'] } as const;

export const ANNOUNCER_ENVIRONMENT = {
  BGP_PREFIXES: `the number of prefixes to announce and answer for, 1 to ${MAX_PREFIX_COUNT}`,
  BGP_FIRST: `the first of these prefixes (default ${DEFAULT_FIRST_PREFIX})`,
  BGP_AS: "the node's AS number",
  BGP_ADDRESS: "the address of the node's first link, such as 192.0.2.2/30",
  BGP_NEIGHBOR: 'the address of the eBGP neighbor on that link',
} as const;

/** Returns the prefixes of a node with valid variables, or undefined if it is no announcer. */
export function getAnnouncedPrefixes({ env, mappedImage }: TopologyNode): PrefixRange | undefined {
  const { BGP_PREFIXES: count, BGP_FIRST: first = DEFAULT_FIRST_PREFIX } = env;
  return mappedImage !== 'bird' || count === undefined ? undefined : new PrefixRange(first, Number(count));
}

/** @param configPaths the paths at which a lab can mount its own configuration */
export function validateAnnouncer(
  { env, binds }: TopologyNode,
  links: readonly TopologyLink[],
  configPaths: readonly string[],
): readonly EnvironmentProblem[] {
  const { BGP_PREFIXES: count, BGP_FIRST: first = DEFAULT_FIRST_PREFIX, BGP_AS: as } = env;
  const { BGP_ADDRESS: address, BGP_NEIGHBOR: neighbor } = env;
  if (count === undefined) return [];
  const variable = 'BGP_PREFIXES';
  if (as === undefined || address === undefined || neighbor === undefined) {
    const expected = 'for example BGP_AS: 64511, BGP_ADDRESS: 192.0.2.2/30, BGP_NEIGHBOR: 192.0.2.1';
    return [{ variable, message: `${variable} needs BGP_AS, BGP_ADDRESS and BGP_NEIGHBOR`, expected }];
  }
  if (links.length === 0) return [{ variable, message: `a node with ${variable} needs a link to its neighbor` }];
  const bound = binds.find(({ target }) => target === '/etc/bird' || configPaths.includes(target));
  if (bound !== undefined) {
    return [{ variable, message: `${variable} generates the configuration, so BIRD would ignore ${bound.target}` }];
  }
  if (!isIntegerUpTo(count, MAX_PREFIX_COUNT)) return [invalidValueProblem(variable, count, `1..${MAX_PREFIX_COUNT}`)];
  if (!isIntegerUpTo(as, MAX_AS)) return [invalidValueProblem('BGP_AS', as, `1..${MAX_AS}`)];
  const expectedFirst = checkFirstPrefix(first, Number(count));
  if (expectedFirst !== undefined) return [invalidValueProblem('BGP_FIRST', first, expectedFirst)];
  if (!isValidPrefix(address) || getIpFamily(address) !== getIpFamily(first)) {
    const expected = `an address with a prefix length, in the address family of BGP_FIRST (${first})`;
    return [invalidValueProblem('BGP_ADDRESS', address, expected)];
  }
  const network = toNetworkPrefix(address);
  const isOtherHost = isIpAddress(neighbor) && toNetworkPrefix(neighbor) !== toNetworkPrefix(toHostAddress(address));
  if (!isOtherHost || !isInPrefix(neighbor, network)) {
    return [invalidValueProblem('BGP_NEIGHBOR', neighbor, `another address in ${network}`)];
  }
  const isAnnounced = new PrefixRange(first, Number(count)).listAggregates().some((each) => isInPrefix(neighbor, each));
  return isAnnounced
    ? [invalidValueProblem('BGP_NEIGHBOR', neighbor, 'an address outside the announced prefixes')]
    : [];
}

function isIntegerUpTo(text: string, max: number): boolean {
  return /^[1-9]\d*$/.test(text) && Number(text) <= max;
}

export function configureAnnouncer(
  node: TopologyNode,
  { a, b }: TopologyLink,
  range: PrefixRange,
): Pick<ImageStartPlan, 'files' | 'setUp'> {
  const { BGP_AS: as = '', BGP_ADDRESS: address = '', BGP_NEIGHBOR: neighbor = '' } = node.env;
  const { family } = range;
  const device = (a.node === node.name ? a : b).interface;
  const setup = [
    `address replace ${address} dev ${device}${family === 'ipv6' ? ' nodad' : ''}`,
    ...range.listAggregates().map((prefix) => `route replace local ${prefix} dev lo`),
  ];
  const config = [
    'log stderr all;',
    `router id ${family === 'ipv4' ? toHostAddress(address) : as};`,
    'protocol device {}',
    // The kernel deletes routes when their interface goes down, so BIRD maintains the routes for the replies.
    `${family} table replies;`,
    `protocol static { ${family} { table replies; };`,
    ...ALL_ADDRESSES[family].map((prefix) => `  route ${prefix} via ${neighbor};`),
    '}',
    `protocol kernel { persist; ${family} { table replies; export all; }; }`,
    `protocol bgp { local as ${as}; neighbor ${neighbor} external; connect delay time 1; error wait time 1, 2;`,
    `  ${family} { import none; export all; };`,
    '}',
    `protocol static announced { ${family};`,
    ...Array.from({ length: range.count }, (_, index) => `  route ${range.getPrefix(index)} blackhole;`),
    '}',
  ];
  return {
    files: { [ANNOUNCER_CONFIG_PATH]: `${config.join('\n')}\n`, [SETUP_PATH]: `${setup.join('\n')}\n` },
    setUp: [['ip', '-batch', SETUP_PATH]],
  };
}
