import assert from 'node:assert/strict';
import { RoutesReducer } from '../../../../src/observe/routes/routes-reducer.ts';
import { routes } from '../../../../src/observe/routes/routes.ts';
import { addressSeen, Board, lab, linkSeen } from '../two-site-lab.ts';

const TO = '10.9.0.1';
const by = (...hops) => ({
  action: 'forward',
  hops: hops.map(([ifindex, gateway]) => ({ ifindex, gateway })),
});

/** client-a, over both switches to fw-b, r2 and r1, which has the address */
function routed(params = { prefixes: [TO], nodes: ['client-a', 'r2'] }) {
  const board = new Board(routes.signals('fib', params, lab));
  const reducer = new RoutesReducer('fib', params, lab, board.set);
  const link = (end, more) =>
    reducer.onLink(linkSeen(0, end, { ifindex: Number(end.at(-1)), ...more }));
  for (const end of lab.links.flatMap(({ a, b }) => [a, b])) link(`${end.node}:${end.interface}`);
  const addresses = {
    ...{ 'client-a:eth1': '10.0.0.9/24', 'fw-b:eth1': '10.0.0.2/24', 'fw-b:eth2': '10.0.1.1/24' },
    ...{ 'r2:eth1': '10.0.1.2/24', 'r1:eth2': '10.0.2.1/24', 'r1:lo': `${TO}/32` },
    ...{ 'r1:eth3': 'fe80::1/64', 'fw-a:eth1': 'fe80::1/64' },
  };
  for (const [end, address] of Object.entries(addresses))
    reducer.onAddress(addressSeen(0, end, address));
  const table = (node, changes = {}, state = 'read') =>
    reducer.onRoutes({ tNs: 0, node, state, changes: Object.entries(changes) });
  const first = {
    'client-a': { '0.0.0.0/0': by([1, '10.0.0.2']) },
    'fw-b': { [`${TO}/32`]: by([2, '10.0.1.2']) },
    r2: { [`${TO}/32`]: by([2, '10.0.2.1']) },
  };
  for (const { name } of lab.nodes) {
    assert.equal(board.get('fib.complete'), undefined, 'nothing is said before all tables are in');
    table(name, first[name]);
  }
  const whole = () => ['complete', 'black-holes', 'loops'].map((name) => board.get(`fib.${name}`));
  const at = (node) => ['via', 'fate'].map((name) => board.get(`fib.${name}["${node}","${TO}"]`));
  return { board, reducer, link, table, whole, at };
}

describe('RoutesReducer', () => {
  it('follows the longest match from node to node', () => {
    const { table, whole, at } = routed();
    table('r2', { '10.0.0.0/8': by([1, '10.0.1.1']) });
    assert.deepEqual([at('client-a'), whole()], [['fw-b', 'delivered'], [true, 0, 0]]);
    table('r2', { [`${TO}/32`]: null });
    assert.deepEqual([at('client-a'), whole()], [['fw-b', 'loop'], [false, 0, 1]]);
    table('r2', { '10.0.0.0/8': null });
    assert.deepEqual([at('r2'), at('client-a')], [['none', 'no-route'], ['fw-b', 'black-hole']]);
  }); // prettier-ignore

  it('knows a wire between switches that is cut, in the direction of the packets only', () => {
    const { reducer, whole } = routed();
    reducer.onCut([{ link: 'dci', direction: 'b>a' }], 0);
    assert.deepEqual(whole(), [true, 0, 0]);
    reducer.onCut([{ link: 'dci', direction: 'a>b' }], 0);
    assert.deepEqual(whole(), [false, 1, 0]);
    assert.deepEqual(reducer.explain(), [
      `packets of client-a for ${TO}/32 are dropped on their way`,
    ]);
    reducer.onCut([], 0);
    assert.deepEqual(whole(), [true, 0, 0]);
  });

  it('takes the worst of equal ways, and a link-local gateway for the one on that link', () => {
    const { link, table, at } = routed();
    table('r2', { [`${TO}/32`]: by([2, '10.0.2.1'], [3, 'fe80::1']) });
    assert.deepEqual(at('r2'), ['r1', 'delivered']);
    link('r2:eth3', { carrier: false });
    assert.deepEqual(at('r2'), ['r1', 'black-hole']);
  });

  it('follows the address of a gateway when it goes, and when it moves', () => {
    const { reducer, at } = routed();
    reducer.onAddress(addressSeen(1, 'fw-b:eth1', '10.0.0.2/24', false));
    assert.deepEqual(at('client-a'), ['none', 'black-hole']);
    reducer.onAddress(addressSeen(2, 'fw-a:eth1', '10.0.0.2/24'));
    assert.deepEqual(at('client-a'), ['fw-a', 'black-hole']);
  });

  for (const [what, change] of Object.entries({
    'a routing rule': ({ table }) => table('fw-b', {}, 'policy-routed'),
    'a table that cannot be read': ({ table }) => table('fw-b', {}, 'unreadable'),
    'a label': ({ table }) => table('fw-b', { [`${TO}/32`]: { action: 'other', hops: [] } }),
    'a gateway on another LAN': ({ table }) => table('fw-b', { [`${TO}/32`]: by([2, '10.0.2.1']) }),
    'a VRF': ({ link }) => link('fw-b:eth1', { bridge: 'red' }),
  })) {
    it(`knows nothing behind ${what}`, () => {
      const seen = routed();
      change(seen);
      assert.deepEqual(seen.whole(), [null, null, null]);
      assert.deepEqual(seen.at('r2'), ['r1', 'delivered']);
    });
  }

  it('finds prefixes by itself, and misses one that all routers have given up', () => {
    const { table, whole } = routed({});
    assert.deepEqual(whole(), [true, 0, 0]);
    table('r2', { [`${TO}/32`]: null });
    assert.deepEqual(whole(), [false, 1, 0]);
    table('fw-b', { [`${TO}/32`]: null });
    assert.deepEqual(whole(), [false, 0, 0]);
  });

  for (const prefixes of [['10.0.2.0/24'], undefined]) {
    it(`sees a more specific route within a prefix that is ${prefixes ? 'named' : 'found'}`, () => {
      const { table, whole } = routed({ prefixes, nodes: ['client-a'] });
      table('r2', { '10.0.2.0/25': { action: 'discard', hops: [] } });
      table('r1', { '10.0.2.0/24': by([2, null]) });
      table('r2', { '10.0.2.0/24': by([2, '10.0.2.1']) });
      table('fw-b', { '10.0.2.0/24': by([2, '10.0.1.2']) });
      assert.deepEqual(whole(), [false, 1, 0]);
      table('r2', { '10.0.2.0/25': null, '10.0.2.77/32': by([1, '10.0.1.1']) });
      assert.equal(whole()[2], prefixes ? 1 : 2);
      table('r2', { '10.0.2.77/32': null });
      assert.deepEqual(whole().slice(1), [0, 0]);
    });
  }

  it('puts a rule that discards before the longest match', () => {
    const { table, at } = routed();
    table('r2', { '10.0.0.0/8': { action: 'deny', hops: [] } });
    assert.deepEqual(at('r2'), ['none', 'black-hole']);
  });

  it('counts nodes without a route as cut off, unless they are unplugged', () => {
    const { board, table, link } = routed();
    table('r2', { [`${TO}/32`]: null });
    assert.equal(board.get('fib.unreachable'), 2);
    for (const port of [1, 2, 3]) link(`r2:eth${port}`, { carrier: false });
    assert.equal(board.get('fib.unreachable'), 1);
  });

  it('is not complete for a prefix of a family that nobody has', () => {
    assert.deepEqual(routed({ prefixes: ['2001:DB8::/32'] }).whole(), [false, 0, 0]);
  });

  it('refuses a prefix with host bits, and one that is named twice', () => {
    const refused = (...prefixes) => routes.refuse({ prefixes }, lab);
    assert.equal(refused('10.0.0.129/25').expected, '10.0.0.128/25 or 10.0.0.129');
    assert.deepEqual(refused('fd00::1', 'FD00:0::1/128').path, ['prefixes', 1]);
    assert.equal(refused('0.0.0.0/0', '::/0', 'fd00:8000::/17'), undefined);
  });
});
