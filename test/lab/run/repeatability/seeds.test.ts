import assert from 'node:assert/strict';
import type { RunEvents } from '../../fault/run-events.ts';
import { SEED } from '../chaos-run.ts';
import { runOnLinuxNodes } from './inline-lab.ts';

const NODES = ['a', 'b', 'c', 'd'];
const SEED_COUNT = 6;

/** Three processes append to one file at once. */
const WRITERS = ['x', 'y', 'z'].map((name) => `seq 200 | while read line; do printf ${name} >>/tmp/race; done &`);
const RACE = `${WRITERS.join(' ')} wait; cksum /tmp/race`;

/** Asks for the next hop to eight addresses behind a route with two of them. */
const HASH = [
  'ip link add v0 up type veth peer name v1 && ip link set v1 up && ip address add 10.7.0.1/24 dev v0',
  'ip route add 10.8.0.0/24 nexthop via 10.7.0.2 nexthop via 10.7.0.3',
  'seq 8 | xargs -I N ip route get 10.8.0.N',
].join(' && ');

const lab = { nodes: NODES, exec: ["sh -c 'date +%s%N >/tmp/started'"] };

const scenario = {
  name: 'seeds',
  timeline: [
    ...NODES.map((node) => ({ id: `start-${node}`, at: '0s', act: { as: node, argv: ['cat', '/tmp/started'] } })),
    { id: 'race', at: '1s', act: { as: 'a', argv: ['sh', '-c', RACE] } },
    { id: 'hash', at: '2s', act: { as: 'b', argv: ['sh', '-c', HASH] } },
  ],
  recovery: '1s',
};

describe('what the seed varies', function () {
  this.timeout(300_000);
  let runs: readonly RunEvents[];

  before(() => {
    const seeds = Array.from({ length: SEED_COUNT }, (_, index) => String(Number(SEED) + index));
    runs = seeds.map((seed) => runOnLinuxNodes(lab, scenario, '--seed', seed));
  });

  const getStartNs = (run: RunEvents, node: string): bigint => BigInt(run.actionOutput(`start-${node}`));

  function assertVaries(read: (run: RunEvents) => unknown): void {
    const values = runs.map(read);
    assert.ok(new Set(values).size >= SEED_COUNT / 2, values.join(' '));
  }

  it('the order in which nodes start', () => {
    assertVaries((run) => NODES.toSorted((x, y) => Number(getStartNs(run, x) - getStartNs(run, y))).join(''));
  });

  it('the phase of the lab against whole seconds', () => {
    assertVaries((run) => (getStartNs(run, 'a') % 1_000_000_000n) / 50_000_000n);
  });

  it('the equal-cost paths that flows take', () => {
    assertVaries((run) => run.actionOutput('hash'));
  });

  it('the order in which processes run', () => {
    assertVaries((run) => run.actionOutput('race'));
  });
});
