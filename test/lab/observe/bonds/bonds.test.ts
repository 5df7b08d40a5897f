import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { RunEvents } from '../../fault/run-events.ts';

/** The times in seconds at which the test reads /proc/net/bonding. No state changes close to them. */
const SAMPLES = { left: [1, 12, 55, 70], server: [1, 22, 23.6, 26] };

const scenario = {
  name: 'bonds',
  lab: fileURLToPath(new URL('bonds.clab.yml', import.meta.url)),
  observe: {
    lag: { bond: { nodes: ['left', 'right', 'server'] } },
    missing: { bond: { nodes: ['plain'] } },
    wire: { link: { link: 'left:eth1' } },
  },
  ready: { that: ['all(lag.*.usable == 2)'] },
  timeline: [
    { id: 'hole', at: '2s', for: '12s', 'black-hole': { link: 'left:eth1' } },
    { id: 'cut', at: '20s', for: '3s', 'carrier-loss': { link: { now: 'lag.active["server"]' } } },
    { id: 'off', at: '30s', for: '3s', 'node-stop': { node: 'server' } },
    { id: 'both', at: '60s', for: '12s', 'black-hole': { node: 'left' } },
    ...Object.entries(SAMPLES).flatMap(([node, times]) =>
      times.map((atS, i) => ({
        id: `${node}-${i}`,
        at: `${atS}s`,
        act: { as: node, argv: ['cat', '/proc/net/bonding/bond0'] },
      })),
    ),
  ],
  recovery: { until: 'ready', 'at-most': '90s' },
};

const getField = (text, name) => new RegExp(`^\\s*${name}: (.*)$`, 'mu').exec(text)?.[1];

describe('bond observer with real bonds', () => {
  let run;
  const valueAt = (atS, name, ...keys) => run.signalAt(`lag.${name}${JSON.stringify(keys)}`, atS);

  before(() => {
    run = new RunEvents(scenario);
    run.assertCompleted();
  });

  for (const [node, times] of Object.entries(SAMPLES)) {
    for (const [i, atS] of times.entries()) {
      it(`agrees with /proc/net/bonding on ${node} at ${atS} s`, () => {
        const [bond, ...members] = run.actionOutput(`${node}-${i}`).split(/^(?=Slave Interface)/mu);
        const isLacp = getField(bond, 'Bonding Mode').includes('802.3ad');
        assert.equal(valueAt(atS, 'mode', node), isLacp ? '802.3ad' : 'active-backup');
        assert.equal(valueAt(atS, 'up', node), getField(bond, 'MII Status') === 'up');
        if (isLacp) {
          const partner = getField(bond, 'Partner Mac Address').replace('00:00:00:00:00:00', 'none');
          assert.equal(valueAt(atS, 'partner', node), partner);
          assert.equal(valueAt(atS, 'aggregator', node), Number(getField(bond, 'Aggregator ID')));
        } else assert.equal(valueAt(atS, 'active', node), getField(bond, 'Currently Active Slave'));
        assert.equal(members.length, 2);
        for (const member of members) {
          const value = (name) => valueAt(atS, name, node, getField(member, 'Slave Interface'));
          assert.equal(value('link'), getField(member, 'MII Status').replace('going back', 'going-up'));
          const state = Number(getField(member, 'port state'));
          assert.deepEqual(
            [value('collecting'), value('distributing'), value('aggregator')],
            isLacp
              ? [(state & 16) > 0, (state & 32) > 0, Number(getField(member, 'Aggregator ID'))]
              : [null, null, null],
          );
        }
      });
    }
  }

  it('finds a black hole that only LACP notices', () => {
    const describeAt = (atS) => [
      ...['link', 'lacp', 'state'].map((name) => valueAt(atS, name, 'left', 'eth1')),
      ...['active', 'usable'].map((name) => valueAt(atS, name, 'left')),
    ];
    assert.deepEqual(describeAt(3), ['up', 'current', 'active', 'several', 2]);
    assert.deepEqual(describeAt(6), ['up', 'expired', 'suspended', 'eth2', 1]);
    assert.deepEqual(describeAt(12), ['up', 'defaulted', 'suspended', 'eth2', 1]);
    assert.deepEqual(describeAt(55), ['up', 'current', 'active', 'several', 2]);
    assert.equal(run.signalAt('wire.up', 12), true);
  });

  it('counts no usable member without an LACP partner, although the bond stays up', () => {
    assert.deepEqual(
      ['up', 'usable', 'active', 'partner'].map((name) => valueAt(70, name, 'left')),
      [true, 0, 'none', 'none'],
    );
  });

  it('follows an active-backup failover and the return to the primary', () => {
    const statesAt = (atS) => ['eth1', 'eth2'].map((port) => valueAt(atS, 'state', 'server', port)).join();
    assert.deepEqual([19, 22, 23.6, 26].map(statesAt), [
      'active,backup',
      'down,active',
      'down,active',
      'active,backup',
    ]);
  });

  it('is unknown while the node is stopped, and follows the new bond afterwards', () => {
    assert.deepEqual([valueAt(32, 'usable', 'server'), valueAt(40, 'usable', 'server')], [null, 2]);
  });

  it('reports a link that is not a member as absent', () => {
    assert.equal(valueAt(1, 'state', 'left', 'eth3'), 'absent');
  });

  it('says why a node without a bond is unknown', () => {
    assert.equal(run.signalAt('missing.usable["plain"]', 1), null);
    assert.ok(run.events.some(({ message }) => message === 'missing: some signals are unknown: plain has no bond'));
  });
});
