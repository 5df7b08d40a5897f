import assert from 'node:assert/strict';
import { FlowPaths } from '../../../../src/search/review/lab/flow-paths.ts';
import { judgeCase } from '../../../../src/search/review/sampling/judge.ts';
import { createTopology, LINKS } from './modeled-review.ts';

describe('FlowPaths', () => {
  const addresses = {
    h1: ['eth1 10.1.0.10'],
    r1: ['eth1 10.1.0.1'],
    r2: ['eth2 10.12.0.2', 'eth3 10.23.0.2'],
    r3: ['eth1 10.13.0.3'],
    h2: ['eth1 10.2.0.10'],
  };
  const getExposure = (r1Hops: string[], type: string, name: string) => {
    const routes = {
      h1: { '0.0.0.0/0': ['eth1 10.1.0.1'] },
      r1: { '10.2.0.0/24': r1Hops, '0.0.0.0/0': ['eth3 10.13.0.3'] },
      r3: { '10.2.0.0/24': ['eth2 10.23.0.2'] },
      r2: { '10.2.0.0/24': ['eth1'] },
    };
    const toEntry = (text: string) => ({ interface: text.split(' ')[0], address: `${text.split(' ')[1]}/24` });
    const paths = new FlowPaths('new', {
      topology: createTopology(),
      lowerLayers: new Map(),
      addresses: new Map(Object.entries(addresses).map(([node, list]) => [node, list.map(toEntry)])),
      routes: new Map(Object.entries(routes).map(([node, table]) => [node, new Map(Object.entries(table))])),
    });
    return paths.getExposure(
      { from: 'h1', address: '10.2.0.10' },
      { parts: [{ element: { type, names: { new: name } } }] },
    );
  };
  const ELEMENTS = [
    ['link', 'core'],
    ['node', 'r3'],
    ['link', 'down'],
    ['link', 'right'],
  ];

  it('follows the longest prefix', () => {
    assert.deepEqual(
      ELEMENTS.map((element) => getExposure(['eth2 10.12.0.2'], ...element)),
      ['always', 'not-seen', 'not-seen', 'always'],
    );
  });

  it('tells which elements only some equal-cost paths cross', () => {
    const hops = ['eth2 10.12.0.2', 'eth3 10.13.0.3'];
    assert.deepEqual(
      ELEMENTS.map((element) => getExposure(hops, ...element)),
      ['by-chance', 'by-chance', 'by-chance', 'always'],
    );
  });
});

describe('FlowPaths in one subnet', () => {
  const links = { ...LINKS, second: ['r1:eth4', 'r2:eth4'] };
  const listByChance = (layers, runsSpanningTree = false) => {
    const addresses = { h2: ['eth1', '10.0.0.2/24'], r1: ['lo', '10.9.0.1/32'], r2: ['lo', '10.9.0.2/32'] };
    const routes = {
      h1: ['10.0.0.0/24', ['eth1']],
      r1: ['10.9.0.2/32', ['eth2 fe80::1', 'eth3 fe80::1']],
      r3: ['10.9.0.2/32', ['eth2 fe80::1']],
    };
    const toMap = (byNode, convert) => new Map(Object.entries(byNode).map(([node, each]) => [node, convert(each)]));
    const paths = new FlowPaths('new', {
      topology: createTopology(links),
      runsSpanningTree,
      lowerLayers: toMap(layers, (each) => ({ bonds: {}, tunnels: [], ...each })),
      addresses: toMap(addresses, ([name, address]) => [{ interface: name, address }]),
      routes: toMap(routes, (route) => new Map([route])),
    });
    const toFailure = (name) => ({ parts: [{ element: { type: 'link', names: { new: name } } }] });
    return Object.keys(links).filter(
      (name) => paths.getExposure({ from: 'h1', address: '10.0.0.2' }, toFailure(name)) === 'by-chance',
    );
  };

  it('leaves the members of a bond to chance, unless it is blocked or off the path', () => {
    const bonded = { bonds: { bond0: ['eth2', 'eth4'] } };
    assert.deepEqual(listByChance({ r1: bonded, r2: bonded }, true), ['core', 'second']);
    assert.deepEqual(listByChance({ r1: bonded }, true), []);
    assert.deepEqual(listByChance({ r3: { bonds: { bond0: ['eth1', 'eth2'] } } }), []);
  });

  it('leaves the equal-cost paths below a VXLAN to chance', () => {
    const [r1, r2] = ['10.9.0.1', '10.9.0.2'].map((local) => ({ tunnels: [{ vni: 10, local }] }));
    assert.deepEqual(listByChance({ r1, r2 }), ['core', 'up', 'down']);
  });
});

describe('judgeCase with estimates', () => {
  const of = { key: 'k', type: 'outage', better: 'lower', resolution: 20 };
  const toMap = (value: number) => new Map(value === 0 ? [] : [['k', { of, value }]]);
  const samples = (values: number[], estimate: number) =>
    values.map((value) => ({ readings: toMap(value), estimates: toMap(estimate) }));
  const predicted = new Map([['k', { hasRisen: true, pValue: 0.001 }]]);
  const judge = (old, next) => judgeCase({ old, new: next }, { minSamples: 1, tolerance: 0.2, predicted }).differences;
  const NONE = Array(7).fill(0);

  it('sees no difference if the old flow missed the failure by chance', () => {
    assert.deepEqual(judge(samples([0], 35_000), samples([34_000], 34_000)), []);
  });

  it('confirms a new path only after an outage was measured, and reports the measured value', () => {
    assert.equal(judge(samples(NONE, 0), samples(NONE, 35_000))[0].isConfirmed, false);
    const [difference] = judge(samples(NONE, 0), samples(NONE.with(3, 31_000), 35_000));
    assert.deepEqual([difference.isConfirmed, difference.old, difference.new], [true, 0, 31_000]);
  });
});
