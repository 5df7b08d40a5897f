import assert from 'node:assert/strict';
import { getIpFamily } from '../../../../../src/base/net/ip-address.ts';
import { toHostAddress, toNetworkPrefix } from '../../../../../src/base/net/ip-prefix.ts';
import { RoutesReducer } from '../../../../../src/plugins/observe/routes/routes-reducer.ts';
import { routes } from '../../../../../src/plugins/observe/routes/routes.ts';
import { ROUTE_TABLE } from '../../../../../src/base/net/route.ts';
import { SignalRecorder, lab } from '../two-site-lab.ts';

export const DESTINATION = '10.9.0.1';
export const BRIDGE_IFINDEX = 20;
export const LOCAL_ROUTE = { action: 'local', hops: [] };
/** Returns a route with these [ifindex, gateway] next hops. */
export const routeVia = (...hops) => ({
  action: 'forward',
  hops: hops.map(([ifindex, gateway]) => ({ ifindex, gateway })),
});
export const createRule = (action, overrides) => ({
  family: 'ipv4',
  prefix: '0.0.0.0/0',
  action,
  suppressLength: -1,
  ...overrides,
});
export const DEFAULT_IP_SETTINGS = {
  forwards: { ipv4: true, ipv6: true },
  proxies: { ipv4: false, ipv6: false },
  rpFilter: false,
  arpFilter: false,
  arpIgnore: 0,
};
export const DEFAULT_NODE_SETTINGS = {
  all: { ...DEFAULT_IP_SETTINGS, forwards: { ipv4: false, ipv6: true } },
  avoidsDeadNeighbors: false,
  filters: {},
  trafficControl: {},
};
export const FORWARDING_BRIDGE_PORT = { forwards: true, isIsolated: false, hairpin: false };
export const getEndpointMac = (end) =>
  lab.links.flatMap(({ a, b }) => [a, b]).find((each) => `${each.node}:${each.interface}` === end).mac;

const ADDRESSES = {
  'client-a:eth1': '10.0.0.9/24',
  'fw-b:eth1': '10.0.0.2/24',
  'fw-b:eth2': '10.0.1.1/24',
  'r2:eth1': '10.0.1.2/24',
  'r1:eth2': '10.0.2.1/24',
  'r1:lo': `${DESTINATION}/32`,
  'r1:eth3': 'fe80::1/64',
  'fw-a:eth1': 'fe80::1/64',
};
const ROUTES = {
  'client-a': { '0.0.0.0/0': routeVia([1, '10.0.0.2']) },
  'fw-b': { [`${DESTINATION}/32`]: routeVia([2, '10.0.1.2']) },
  r2: { [`${DESTINATION}/32`]: routeVia([2, '10.0.2.1']) },
};

function createDevice(name, overrides) {
  return {
    name,
    mac: '02:00:00:00:00:01',
    isUp: true,
    master: 0,
    addresses: [],
    vlans: [],
    ip: DEFAULT_IP_SETTINGS,
    ...overrides,
  };
}

/** Creates a node's network state. The ifindex of ethN is N. */
function createNodeNetwork(node) {
  const isSwitch = node.startsWith('sw-');
  const ports = lab.links
    .flatMap(({ a, b }) => [a, b])
    .filter((end) => end.node === node)
    .map(({ interface: name, mac }) =>
      createDevice(name, {
        index: Number(name.at(-1)),
        mac,
        type: { kind: 'veth' },
        ...(isSwitch && { master: BRIDGE_IFINDEX, bridgePort: FORWARDING_BRIDGE_PORT }),
      }),
    );
  const virtualDevice = isSwitch
    ? createDevice('br0', { index: BRIDGE_IFINDEX, type: { kind: 'bridge', filtersVlans: false } })
    : createDevice('lo', { index: 10, type: { kind: 'loopback' } });
  const devices = [...ports, virtualDevice].map((each) => ({
    ...each,
    addresses: [ADDRESSES[`${node}:${each.name}`] ?? []].flat(),
  }));
  const rules = ['ipv4', 'ipv6'].flatMap((family) =>
    [ROUTE_TABLE.LOCAL, ROUTE_TABLE.MAIN, ROUTE_TABLE.DEFAULT].map((table) =>
      createRule(table, { family, prefix: family === 'ipv4' ? '0.0.0.0/0' : '::/0' }),
    ),
  );
  return { devices, rules, settings: DEFAULT_NODE_SETTINGS };
}

function createLocalRouteChanges({ devices }, route) {
  const hosts = devices
    .flatMap(({ addresses }) => addresses.map(toHostAddress))
    .filter((host) => getIpFamily(host) === 'ipv4');
  return hosts.map((host) => [ROUTE_TABLE.LOCAL, toNetworkPrefix(host), route]);
}

/**
 * Creates a `RoutesReducer` with a simulated lab, and helpers that change the lab and read the signals. Packets from
 * client-a cross both switches to fw-b, then r2, then r1, which has the destination address.
 */
export function createRoutedLab(params = { prefixes: [DESTINATION], nodes: ['client-a', 'r2'] }) {
  const recorder = new SignalRecorder(routes.signals('fib', params, lab));
  const reducer = new RoutesReducer('fib', params, lab, recorder.set);
  const networks = new Map(lab.nodes.map(({ name }) => [name, createNodeNetwork(name)]));
  const report = (node, overrides) => reducer.onRoutes({ tNs: 0, node, state: 'read', changes: [], ...overrides });
  const inTable = (number, changes) => Object.entries(changes).map((change) => [number, ...change]);
  /** Changes routes of a node. `changes` maps each prefix to its route, or to null to remove it. */
  const table = (node, changes, number = ROUTE_TABLE.MAIN) => report(node, { changes: inTable(number, changes) });
  const configure = (node, change) => {
    const before = networks.get(node);
    const network = { ...before, ...change };
    networks.set(node, network);
    report(node, {
      network,
      changes: [...createLocalRouteChanges(before, null), ...createLocalRouteChanges(network, LOCAL_ROUTE)],
    });
  };
  /** Changes an interface, or adds it. */
  const device = (end, change) => {
    const [node, name] = end.split(':');
    const { devices } = networks.get(node);
    const changed = {
      ...(devices.find((each) => each.name === name) ?? createDevice(name)),
      ...change,
    };
    configure(node, { devices: [...devices.filter((each) => each.name !== name), changed] });
  };
  const addRule = (node, added) => configure(node, { rules: networks.get(node).rules.toSpliced(1, 0, added) });
  for (const [node, network] of networks) {
    assert.equal(recorder.get('fib.complete'), undefined, 'no signal is set before all tables are read');
    reducer.onSynced(node, 0);
    report(node, {
      network,
      changes: [...createLocalRouteChanges(network, LOCAL_ROUTE), ...inTable(ROUTE_TABLE.MAIN, ROUTES[node] ?? {})],
    });
  }
  const notices = [];
  reducer.startNotices(0, (message) => notices.push(message));
  /** Sets the [link, direction, frame filter] combinations that drop frames. */
  const setLosses = (...losses) =>
    reducer.onObstacles(
      losses.map(([link, direction, match = {}]) => ({
        link,
        direction,
        lost: [match],
        mayBeLost: [],
        copiedTo: [],
      })),
      0,
    );
  const totals = () => ['complete', 'black-holes', 'loops'].map((name) => recorder.get(`fib.${name}`));
  const viaAndOutcome = (node) =>
    ['via', 'fate'].map((name) => recorder.get(`fib.${name}["${node}","${DESTINATION}"]`));
  const outcome = () => viaAndOutcome('client-a')[1];
  return {
    recorder,
    reducer,
    notices,
    report,
    table,
    configure,
    device,
    addRule,
    setLosses,
    totals,
    viaAndOutcome,
    outcome,
  };
}
