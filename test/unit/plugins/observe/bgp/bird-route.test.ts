import assert from 'node:assert/strict';
import { BirdRouteReader } from '../../../../../src/plugins/observe/bgp/bird-route.ts';

const PREFIX = '192.0.2.0/24';
const route = (head, type, asPath?) =>
  [head, '\tvia 10.0.0.2 on eth1', `\tType: ${type} univ`, ...(asPath ? [`\tBGP.as_path: ${asPath}`] : [])].join('\n');
const table = (name, ...routes) => `Table ${name}:\n${PREFIX}${routes.join('\n')}\n`;
const defaultTable = (...routes) => table('master4', ...routes);
const backupRoute = route('  unicast [b 12:00:00.000] (100) [AS7i]', 'BGP', '4 5 6 7');
const ospfRoute = route('  unicast [core 12:00:00.000] * I (150/10) [10.0.0.9]', 'OSPF');

/** Output from BIRD 3.1.8. */
const BIRD_3 = `Table master4:
${PREFIX}         unicast [dynbgp1 22:13:22.279] * (100) [AS65001i]
\tvia 10.0.3.1 on eth1
\tpreference: 100
\tigp_metric: 0
\tfrom: 10.0.3.1
\tsource: BGP
\tbgp_origin: IGP
\tbgp_path: 65001
\tbgp_next_hop: 10.0.3.1
\tbgp_local_pref: 100
\tInternal route handling values: 0L 5G 0S id 4
`;

const session = (state, ...lines) =>
  [
    'dynbgp1    BGP        ---        up     22:13:42.129',
    '  VRF:            green',
    `  BGP state:          ${state}`,
    '    Neighbor address: 10.0.3.1',
    ...lines,
    '  Channel ipv4',
    '    State:          UP',
    '    Table:          t_green',
    '',
  ].join('\n');

/**
 * Reads the prefix from a simulated BIRD that answers `show route` with `routes`, and other commands with `protocols`.
 */
function readRoute(routes, { vrf = undefined, protocols = session('Established') } = {}) {
  const { query } = new BirdRouteReader({ prefix: PREFIX, vrf });
  return query(async (command) => (command.startsWith('show route') ? routes : protocols));
}

describe('BirdRouteReader', () => {
  it('counts the paths with a reachable next hop, and names the sender of the best path', async () => {
    const best = route('  unicast [a 12:00:00.000 from 10.9.9.9] * (100/10) [AS3i]', 'BGP', '(8 9) 1 {2 3}');
    const unreachable = route('  unreachable [c 12:00:00.000 from 10.8.8.8] (100) [AS1i]', 'BGP', '1');
    const found = await readRoute(defaultTable(best, backupRoute, unreachable));
    assert.equal(found.paths, 2);
    assert.deepEqual(found.best, { neighbor: { address: '10.9.9.9' }, asPathLength: 2 });
  });

  it('does not guess the best of several paths when an OSPF route hides it', async () => {
    assert.equal((await readRoute(defaultTable(ospfRoute))).paths, 0);
    assert.equal((await readRoute(defaultTable(ospfRoute, backupRoute))).best.neighbor.address, '10.0.0.2');
    await assert.rejects(readRoute(defaultTable(ospfRoute, backupRoute, backupRoute)), /hides its best BGP path/);
  });

  it('rejects an error, an unknown source and a path without an AS path', async () => {
    await assert.rejects(readRoute('syntax error, unexpected END'), /unknown format/);
    await assert.rejects(readRoute(defaultTable(backupRoute.replace('BGP univ', 'L3VPN univ'))), /'L3VPN'/);
    await assert.rejects(readRoute(BIRD_3.replace('bgp_path', 'bgp_route')), /unknown format/);
  });

  it('reads the output of BIRD 3', async () => {
    const { paths, stalePathCount, best } = await readRoute(BIRD_3);
    assert.deepEqual([paths, stalePathCount, best.asPathLength], [1, 0, 1]);
    assert.equal(best.neighbor.address, '10.0.3.1');
    const notFound = 'Table master4:\n\nTable master6:\nNetwork not found';
    assert.deepEqual(await readRoute(notFound), { paths: 0, stalePathCount: 0 });
  });

  it('counts the paths that graceful restart and LLGR retain', async () => {
    const restart = '    Neighbor graceful restart active';
    const countStalePaths = async (routes, protocols) => (await readRoute(routes, { protocols })).stalePathCount;
    assert.equal(await countStalePaths(BIRD_3, session('Active', restart)), 1);
    assert.equal(await countStalePaths(BIRD_3, session('Established', restart)), null);
    assert.equal(await countStalePaths(BIRD_3.replace('(100)', '(100s)'), session('Established')), 1);
  });

  it('finds the table of a VRF, and requires `vrf` if the prefix is only in that table', async () => {
    const routes = table('t_green', backupRoute);
    for (const vrf of ['green', 't_green']) assert.equal((await readRoute(routes, { vrf })).paths, 1);
    assert.equal((await readRoute(routes, { vrf: 'default' })).paths, 0);
    await assert.rejects(readRoute(routes), /only in the table 't_green'/);
    await assert.rejects(readRoute(routes, { vrf: 'gren' }), /named 'gren'/);
  });
});
