import assert from 'node:assert/strict';
import { routes } from '../../../../../src/plugins/observe/routes/routes.ts';
import { ROUTE_TABLE } from '../../../../../src/base/net/route.ts';
import { lab } from '../two-site-lab.ts';
import {
  routeVia,
  DEFAULT_IP_SETTINGS,
  LOCAL_ROUTE,
  createRoutedLab,
  createRule,
  DEFAULT_NODE_SETTINGS,
  DESTINATION,
} from './routed-lab.ts';

const RED_VRF = { index: 30, type: { kind: 'vrf', table: 1001 } };

describe('RoutesReducer', () => {
  it('follows the longest match from node to node', () => {
    const { table, totals, viaAndOutcome } = createRoutedLab();
    table('r2', { '10.0.0.0/8': routeVia([1, '10.0.1.1']) });
    assert.deepEqual([viaAndOutcome('client-a'), totals()], [['fw-b', 'delivered'], [true, 0, 0]]);
    table('r2', { [`${DESTINATION}/32`]: null });
    assert.deepEqual([viaAndOutcome('client-a'), totals()], [['fw-b', 'loop'], [false, 0, 1]]);
    table('r2', { '10.0.0.0/8': null });
    assert.deepEqual([viaAndOutcome('r2'), viaAndOutcome('client-a')], [['none', 'no-route'], ['fw-b', 'black-hole']]);
  }); // prettier-ignore

  it('finds a black hole at a cut link between switches', () => {
    const { reducer, setLosses, totals } = createRoutedLab();
    setLosses(['dci', 'a>b']);
    assert.deepEqual(totals(), [false, 1, 0]);
    assert.deepEqual(reducer.explain(), [`packets from client-a to ${DESTINATION}/32 are dropped along the path`]);
    setLosses();
    assert.deepEqual(totals(), [true, 0, 0]);
  });

  it('reports the worst of equal-cost paths, and resolves a link-local gateway on its link', () => {
    const { device, table, viaAndOutcome } = createRoutedLab();
    table('r2', { [`${DESTINATION}/32`]: routeVia([2, '10.0.2.1'], [3, 'fe80::1']) });
    assert.deepEqual(viaAndOutcome('r2'), ['r1', 'delivered']);
    device('r2:eth3', { isUp: false });
    assert.deepEqual(viaAndOutcome('r2'), ['r1', 'black-hole']);
  });

  it('follows a gateway address that is removed and then moves', () => {
    const { device, viaAndOutcome } = createRoutedLab();
    device('fw-b:eth1', { addresses: [] });
    assert.deepEqual(viaAndOutcome('client-a'), ['none', 'black-hole']);
    device('fw-a:eth1', { addresses: ['10.0.0.2/24'] });
    assert.deepEqual(viaAndOutcome('client-a'), ['fw-a', 'black-hole']);
  });

  for (const [construct, change] of Object.entries({
    'a rule with "from" (fw-b)': ({ addRule }) => addRule('fw-b', createRule(7, { unsupported: 'a rule with "from"' })),
    'a node that cannot be read (fw-b)': ({ report }) => report('fw-b', { state: 'unreadable' }),
    'a label (fw-b)': ({ table }) =>
      table('fw-b', {
        [`${DESTINATION}/32`]: { action: 'other', hops: [], unsupported: 'a label' },
      }),
    'a tunnel (fw-b:eth2)': ({ device }) => device('fw-b:eth2', { type: { kind: 'other' }, unsupported: 'a tunnel' }),
    'a firewall (fw-b)': ({ configure }) =>
      configure('fw-b', {
        settings: { ...DEFAULT_NODE_SETTINGS, filters: { ipv4: 'a firewall' } },
      }),
    'rp_filter (fw-b:eth1)': ({ device }) => device('fw-b:eth1', { ip: { ...DEFAULT_IP_SETTINGS, rpFilter: true } }),
  })) {
    it(`reports unknown and one notice for ${construct}`, () => {
      const routedLab = createRoutedLab();
      change(routedLab);
      assert.deepEqual(routedLab.totals(), [null, null, null]);
      assert.deepEqual(routedLab.viaAndOutcome('r2'), ['r1', 'delivered']);
      routedLab.table('r2', { '10.0.0.0/8': routeVia([1, '10.0.1.1']) });
      assert.equal(routedLab.notices.length, 1);
      assert.ok(routedLab.notices[0].includes(construct), routedLab.notices[0]);
      assert.ok(routedLab.reducer.explain()[0].endsWith(construct));
    });
  }

  it('ignores a filter for the other family, and a rule for other destinations', () => {
    const { configure, addRule, outcome } = createRoutedLab();
    configure('fw-b', { settings: { ...DEFAULT_NODE_SETTINGS, filters: { ipv6: 'a firewall' } } });
    addRule('fw-b', createRule(7, { prefix: '10.8.0.0/16', unsupported: 'a rule with "from"' }));
    assert.equal(outcome(), 'delivered');
  });

  it('finds a black hole when the gateway is on another link', () => {
    const { table, viaAndOutcome } = createRoutedLab();
    table('fw-b', { [`${DESTINATION}/32`]: routeVia([2, '10.0.2.1']) });
    assert.deepEqual(viaAndOutcome('client-a'), ['fw-b', 'black-hole']);
  });

  it('drops transit packets, but not local packets, at a node that does not forward', () => {
    const { device, viaAndOutcome, outcome } = createRoutedLab();
    device('r2:eth1', { ip: { ...DEFAULT_IP_SETTINGS, forwards: { ipv4: false, ipv6: false } } });
    assert.deepEqual([outcome(), viaAndOutcome('r2')[1]], ['black-hole', 'delivered']);
  });

  it('delivers to an address inside a local route', () => {
    const { device, table, outcome } = createRoutedLab();
    device('r1:lo', { addresses: [] });
    assert.equal(outcome(), 'black-hole');
    table('r1', { '10.9.0.0/24': LOCAL_ROUTE }, ROUTE_TABLE.LOCAL);
    assert.equal(outcome(), 'delivered');
    table('r1', { '10.9.0.0/25': { action: 'discard', hops: [] } });
    assert.equal(outcome(), null);
  });

  it('uses the table of the VRF that a packet arrives in, and the main table after it', () => {
    const { device, addRule, table, outcome } = createRoutedLab();
    device('fw-b:red', RED_VRF);
    device('fw-b:eth1', { master: RED_VRF.index });
    addRule('fw-b', createRule('vrf'));
    assert.equal(outcome(), 'delivered');
    const event = table('fw-b', { '0.0.0.0/0': { action: 'discard', hops: [] } }, 1001);
    assert.deepEqual(event.routes, [{ via: 'discard', prefixes: ['0.0.0.0/0'], table: 1001 }]);
    assert.equal(outcome(), 'black-hole');
    table('fw-b', { '10.9.0.0/16': routeVia([2, '10.0.1.2']) }, 1001);
    assert.equal(outcome(), 'delivered');
  });

  it('follows a route into a VRF interface', () => {
    const { device, addRule, table, viaAndOutcome } = createRoutedLab();
    device('r2:red', RED_VRF);
    addRule('r2', createRule('vrf'));
    table('r2', { [`${DESTINATION}/32`]: routeVia([RED_VRF.index, null]) });
    table('r2', { '0.0.0.0/0': { action: 'discard', hops: [] } }, 1001);
    assert.deepEqual(viaAndOutcome('r2'), ['none', 'black-hole']);
    table('r2', { '10.9.0.0/16': routeVia([2, '10.0.2.1']) }, 1001);
    assert.deepEqual(viaAndOutcome('r2'), ['r1', 'delivered']);
  });

  it('starts in the named VRF, and reports unknown while no node has it', () => {
    const { device, addRule, table, viaAndOutcome, notices } = createRoutedLab({
      prefixes: [DESTINATION],
      nodes: ['client-a', 'r2'],
      vrf: 'red',
    });
    assert.deepEqual(viaAndOutcome('client-a'), [null, null]);
    assert.match(notices[0], /the missing VRF red/u);
    device('r2:red', RED_VRF);
    addRule('r2', createRule('vrf'));
    table('r2', { '0.0.0.0/0': { action: 'discard', hops: [] } }, 1001);
    assert.deepEqual([viaAndOutcome('client-a')[1], viaAndOutcome('r2')[1]], ['delivered', 'black-hole']);
  });

  it('discovers prefixes, and stays incomplete when all routers withdraw one', () => {
    const { table, totals } = createRoutedLab({});
    assert.deepEqual(totals(), [true, 0, 0]);
    table('r2', { [`${DESTINATION}/32`]: null });
    assert.deepEqual(totals(), [false, 1, 0]);
    table('fw-b', { [`${DESTINATION}/32`]: null });
    assert.deepEqual(totals(), [false, 0, 0]);
  });

  for (const prefixes of [['10.0.2.0/24'], undefined]) {
    it(`detects a more specific route within a prefix that is ${prefixes ? 'listed' : 'discovered'}`, () => {
      const { table, totals } = createRoutedLab({ prefixes, nodes: ['client-a'] });
      table('r2', { '10.0.2.0/25': { action: 'discard', hops: [] } });
      table('r1', { '10.0.2.0/24': routeVia([2, null]) });
      table('r2', { '10.0.2.0/24': routeVia([2, '10.0.2.1']) });
      table('fw-b', { '10.0.2.0/24': routeVia([2, '10.0.1.2']) });
      assert.deepEqual(totals(), [false, 1, 0]);
      table('r2', { '10.0.2.0/25': null, '10.0.2.77/32': routeVia([1, '10.0.1.1']) });
      assert.equal(totals()[2], prefixes ? 1 : 2);
      table('r2', { '10.0.2.77/32': null });
      assert.deepEqual(totals().slice(1), [0, 0]);
    });
  }

  it('applies a discard rule before the longest match', () => {
    const { addRule, viaAndOutcome } = createRoutedLab();
    addRule('r2', createRule('discard', { prefix: '10.0.0.0/8' }));
    assert.deepEqual(viaAndOutcome('r2'), ['none', 'black-hole']);
  });

  it('counts nodes without a route as unreachable, unless they are unplugged', () => {
    const { recorder, table, device } = createRoutedLab();
    table('r2', { [`${DESTINATION}/32`]: null });
    assert.equal(recorder.get('fib.unreachable'), 2);
    for (const port of [1, 2, 3]) device(`r2:eth${port}`, { isUp: false });
    assert.equal(recorder.get('fib.unreachable'), 1);
  });

  it('is not complete for a prefix of an address family that no node has', () => {
    assert.deepEqual(createRoutedLab({ prefixes: ['2001:DB8::/32'] }).totals(), [false, 0, 0]);
  });

  it('rejects a prefix with host bits, and a duplicate prefix', () => {
    const validate = (...prefixes) => routes.validate({ prefixes }, lab);
    assert.equal(validate('10.0.0.129/25').expected, '10.0.0.128/25 or 10.0.0.129');
    assert.deepEqual(validate('fd00::1', 'FD00:0::1/128').path, ['prefixes', 1]);
    assert.equal(validate('0.0.0.0/0', '::/0', 'fd00:8000::/17'), undefined);
  });
});
