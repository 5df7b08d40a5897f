import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { RunEvents } from '../fault/run-events.ts';

const [BRIDGED, ROUTED] = ['172.16.0.2', '172.16.9.1'];
const FLOOD = '00:00:00:00:00:00 dev vx10 dst 10.0.0.2';
const ROUTER_MAC = '02:00:00:00:00:02 dev vx20';
const UNDERLAY = 'ip route replace 10.0.0.2';

/** Each entry has a node, a change, its undo, and the expected outcome for each destination. */
const CHANGES = [
  ['vtep1', `bridge fdb del ${FLOOD}`, `bridge fdb append ${FLOOD}`, 'black-hole', 'delivered'],
  ['vtep1', `bridge fdb replace ${ROUTER_MAC} dst 10.1.0.2`, `bridge fdb replace ${ROUTER_MAC} dst 10.0.0.2`, 'delivered', 'black-hole'],
  ['spine', 'ip route replace blackhole 10.0.0.2', `${UNDERLAY} via 10.2.0.1`, 'black-hole', 'black-hole'],
  ['spine', `${UNDERLAY} via 10.1.0.1`, `${UNDERLAY} via 10.2.0.1`, 'black-hole', 'black-hole'],
  ['vtep2', 'ip link set vx10 down', 'ip link set vx10 up', 'black-hole', 'delivered'],
  ['vtep1', `${UNDERLAY} via 172.16.0.2`, `${UNDERLAY} via 10.1.0.2`, null, null],
]; // prettier-ignore
/** Each change lasts 2 s. The last round has a link fault instead. */
const ROUND_S = 6;
const FAULT_S = (CHANGES.length + 1) * ROUND_S;

const shellStep = (id, atS, node, line) => ({ id, at: `${atS}s`, act: { as: node, argv: ['sh', '-ec', line] } });
const scenario = {
  name: 'vxlan',
  lab: fileURLToPath(new URL('vxlan/vxlan.clab.yml', import.meta.url)),
  observe: { fib: { routes: { nodes: ['host1'], prefixes: [BRIDGED, ROUTED] } } },
  probes: {
    bridged: { icmp: { from: 'host1', to: BRIDGED, rate: '5/s' } },
    routed: { icmp: { from: 'host1', to: ROUTED, rate: '5/s' } },
  },
  timeline: [
    ...CHANGES.flatMap(([node, change, undo], i) => [
      shellStep(`on-${i}`, (i + 1) * ROUND_S, node, change),
      shellStep(`off-${i}`, (i + 1) * ROUND_S + 2, node, undo),
    ]),
    { id: 'cut', at: `${FAULT_S}s`, for: '2s', 'black-hole': { link: 'spine~vtep2' } },
  ],
  recovery: '4s',
};

describe('routes observer with VXLAN', () => {
  let run;

  before(() => {
    run = new RunEvents(scenario);
    run.assertCompleted();
  });

  function assertOutcomes(atS, expected) {
    assert.deepEqual(
      [BRIDGED, ROUTED].map((to) => run.signalAt(`fib.fate["host1","${to}"]`, atS)),
      expected,
    );
    assert.deepEqual(
      ['bridged', 'routed'].map((probe) => run.signalAt(`${probe}.ok`, atS)),
      expected.map((outcome) => outcome === 'delivered'),
    );
  }

  for (const [i, [node, change, , ...expected]] of CHANGES.entries()) {
    it(`agrees with real packets during and after "${change}" on ${node}`, () => {
      assertOutcomes((i + 1) * ROUND_S + 1.9, expected);
      assertOutcomes((i + 2) * ROUND_S - 0.1, ['delivered', 'delivered']);
    });
  }

  it('finds a black hole in the underlay', () => {
    assertOutcomes(FAULT_S + 1.9, ['black-hole', 'black-hole']);
    assertOutcomes(FAULT_S + 5.5, ['delivered', 'delivered']);
  });

  it('names the next node in the overlay', () => {
    assert.equal(run.signalAt(`fib.via["host1","${BRIDGED}"]`, 5), 'host2');
  });
});
