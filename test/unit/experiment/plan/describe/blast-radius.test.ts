import assert from 'node:assert/strict';
import type { FaultTarget, PlannedFault } from '../../../../../src/plugins/fault/planned-fault.ts';
import type { Topology } from '../../../../../src/model/topology/topology.ts';
import { computeBlastRadius } from '../../../../../src/experiment/plan/describe/blast-radius.ts';
import { describeBlastRadius } from '../../../../../src/experiment/plan/describe/describe-blast-radius.ts';
import { allKinds } from '../../../../../src/experiment/plan/kinds.ts';
import type { PlannedStep } from '../../../../../src/experiment/plan/plan.ts';
import { createFaultTopology } from '../../../plugins/fault/fault-lab.ts';

/** The chain a - sw1 - sw2 - b, with c attached to sw2. */
const line = createFaultTopology(['a', 'sw1', 'sw2', 'b', 'c'], ['a sw1', 'sw1 sw2', 'sw2 b', 'sw2 c']);
/** Three switches in a ring, each with one host. */
const ring = createFaultTopology(
  ['h1', 'h2', 'h3', 'sw1', 'sw2', 'sw3'],
  ['sw1 sw2', 'sw2 sw3', 'sw3 sw1', 'h1 sw1', 'h2 sw2', 'h3 sw3'],
);

const emptyTarget: FaultTarget = { directions: [], endpoints: [] };
const oneWay = (link: string, direction: 'a>b' | 'b>a'): FaultTarget => ({
  directions: [{ link, direction }],
  endpoints: [],
});
const bothDirections = (...links: readonly string[]): FaultTarget => ({
  directions: links.flatMap((link) => [{ link, direction: 'a>b' } as const, { link, direction: 'b>a' } as const]),
  endpoints: [],
});
const blackHole = (target: FaultTarget): PlannedFault => ({
  kind: 'black-hole',
  params: {},
  target,
});
const loss = (target: FaultTarget): PlannedFault => {
  const params = { match: {}, loss: { type: 'random', ratio: 0.3 }, impairment: {} };
  return { kind: 'impair', params, target };
};

function step(id: string, fromS: number, toS: number, ...faults: readonly PlannedFault[]): PlannedStep {
  const [startNs, endNs] = [fromS * 1e9, toS * 1e9];
  const position = { file: 's.yml', line: 1, column: 1 };
  const active = [{ fromNs: startNs, toNs: endNs }];
  return { id, position, startNs, endNs, active, faults, describe: '' };
}

/** Formats a two-way cut as 'a b | c d', and a one-way cut as 'a > b'. */
function describeWorstCase(topology: Topology, ...steps: readonly PlannedStep[]): readonly string[] {
  const worst = computeBlastRadius(steps, topology, allKinds).worst;
  if (worst === null) return [];
  return [
    worst.steps.join(' '),
    ...worst.severed.map(({ from, to, isMutual }) => `${from.join(' ')} ${isMutual ? '|' : '>'} ${to.join(' ')}`),
  ];
}

describe('the blast radius of a plan', () => {
  it('reports which nodes are disconnected', () => {
    assert.deepEqual(describeWorstCase(line, step('s', 1, 2, blackHole(bothDirections('sw1~sw2')))), [
      's',
      'a sw1 | sw2 b c',
    ]);
    assert.deepEqual(describeWorstCase(line, step('s', 1, 2, blackHole(oneWay('sw1~sw2', 'a>b')))), [
      's',
      'a sw1 > sw2 b c',
    ]);
  });

  it('reports no disconnection when another path exists', () => {
    assert.deepEqual(describeWorstCase(ring, step('s', 1, 2, blackHole(bothDirections('sw1~sw2')))), []);
    assert.deepEqual(describeWorstCase(ring, step('s', 1, 2, loss(bothDirections('h1~sw1')))), []);
  });

  it('combines only steps that may be active together', () => {
    const first = step('first', 1, 5, blackHole(bothDirections('sw1~sw2')));
    const second = blackHole(bothDirections('sw3~sw1'));
    assert.deepEqual(describeWorstCase(ring, first, step('after', 6, 9, second)), []);
    assert.deepEqual(describeWorstCase(ring, first, step('overlapping', 3, 9, second)), [
      'first overlapping',
      'h1 sw1 | h2 h3 sw2 sw3',
    ]);
    // A step that is timed at run time may start at any time.
    const triggered: PlannedStep = {
      ...step('triggered', 0, 1, second),
      starts: { type: 'edge', of: 'ready', edge: 'start', offsetNs: 0 },
    };
    assert.equal(describeWorstCase(ring, first, triggered)[0], 'first triggered');
  });

  it('assumes the worst target that a signal may select', () => {
    const names = ['sw2~sw3', 'h2~sw2'];
    const keys = [{ key: 'link', shape: 'names', lists: [[{ type: 'signal', text: 'x', names }]] }];
    const live = { ...blackHole(emptyTarget), roles: { keys, written: {}, possible: bothDirections(...names) } };
    assert.deepEqual(describeWorstCase(ring, step('s', 1, 2, live)), ['s', 'h1 h3 sw1 sw2 sw3 | h2']);
  });

  it('treats carrier loss, a stopped node, a disabled interface and total loss as cuts', () => {
    const cut = ['s', 'a | sw1 sw2 b c'];
    const carrierLoss: PlannedFault = { kind: 'carrier-loss', params: {}, target: oneWay('a~sw1', 'a>b') };
    const nodeStop: PlannedFault = { kind: 'node-stop', params: {}, target: { ...emptyTarget, nodes: ['a'] } };
    const adminDown: PlannedFault = {
      kind: 'admin-down',
      params: {},
      target: { ...emptyTarget, endpoints: ['a:eth1'] },
    };
    const params = { match: {}, loss: { type: 'random', ratio: 1 }, impairment: {} };
    const totalLoss: PlannedFault = { kind: 'impair', params, target: bothDirections('a~sw1') };
    for (const fault of [carrierLoss, nodeStop, adminDown, totalLoss]) {
      assert.deepEqual(describeWorstCase(line, step('s', 1, 2, fault)), cut, fault.kind);
    }
  });

  it('follows a partition by source address beyond its link', () => {
    const mac = line.links[0]?.a.mac ?? '';
    const partition: PlannedFault = {
      kind: 'partition',
      params: { inLab: { deaf: [], silences: [] } },
      target: oneWay('sw1~sw2', 'a>b'),
    };
    const kinds = {
      ...allKinds,
      faults: {
        ...allKinds.faults,
        partition: {
          ...allKinds.faults['black-hole'],
          getDesiredEffects: (_: unknown, linkDirection: { link: string; direction: 'a>b' | 'b>a' }) => [
            { ...linkDirection, fault: '', kind: 'drop', match: { sourceMacs: [mac] }, ratio: 1 },
          ],
        },
      },
    } as unknown as typeof allKinds;
    const worst = computeBlastRadius([step('s', 1, 2, partition)], line, kinds).worst;
    assert.deepEqual(worst?.severed, [{ from: ['a'], to: ['sw2', 'b', 'c'], isMutual: false }]);
  });

  it('summarizes links, directions, nodes and concurrent steps', () => {
    const stop: PlannedFault = { kind: 'node-stop', params: {}, target: { ...emptyTarget, nodes: ['c'] } };
    const steps = [
      step('bursts', 1, 9, loss(bothDirections('sw1~sw2'))),
      step('cut[1]', 2, 3, blackHole(oneWay('sw1~sw2', 'a>b'))),
      step('cut[2]', 4, 5, blackHole(oneWay('sw1~sw2', 'a>b'))),
      step('stop-c', 20, 30, stop),
    ];
    assert.deepEqual(describeBlastRadius(computeBlastRadius(steps, line, allKinds), line), [
      'faults affect 2 of 4 links (4 of 8 directions) and 1 of 5 nodes: c',
      "sw1~sw2: sw1 → sw2 cut or impaired by steps 'bursts', 'cut'; sw2 → sw1 impaired by step 'bursts'",
      "sw2~c (sw2 ↔ c): cut by step 'stop-c'",
      'at most 2 steps are active at the same time: bursts, cut',
      "worst case, during step 'stop-c':",
      '  [a, sw1, sw2, b] and c cannot reach each other',
      'chaos keeps control of the lab during faults, because it does not use the links of the lab',
    ]);
    assert.deepEqual(describeBlastRadius(computeBlastRadius([], line, allKinds), line), []);
  });

  it('stays short in a large lab', () => {
    const hosts = Array.from({ length: 200 }, (_, i) => `h${String(i)}`);
    const star = createFaultTopology(
      ['sw', ...hosts],
      hosts.map((name) => `${name} sw`),
    );
    const cutAllLinks = step('s', 1, 2, blackHole(bothDirections(...star.links.map(({ id }) => id))));
    const lines = describeBlastRadius(computeBlastRadius([cutAllLinks], star, allKinds), star);
    assert.ok(lines.length < 20 && lines.every((text) => text.length < 120), lines.join('\n'));
    assert.ok(lines.includes('and 194 more links'));
  });
});
