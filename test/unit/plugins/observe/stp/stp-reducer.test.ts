import assert from 'node:assert/strict';
import type { ControlFrame, FrameBody } from '../../../../../src/plugins/observe/decode/frame.ts';
import type { TopologyLink } from '../../../../../src/model/topology/topology.ts';
import { stp } from '../../../../../src/plugins/observe/stp/stp.ts';
import { StpReducer } from '../../../../../src/plugins/observe/stp/stp-reducer.ts';
import { SignalRecorder, createFrame, lab, createLinkObservation, S } from '../two-site-lab.ts';

// The bridge IDs of sw-a, of sw-b, and of a bridge that is not in the lab.
const A = '1000.aac1ab0000a0';
const B = '8000.aac1ab0000b0';
const ROGUE = '0000.aac1abffffff';

interface BpduFields {
  readonly root: string;
  readonly bridge: string;
  readonly cost?: number;
  readonly ageMs?: number;
  readonly change?: boolean;
}

function bpdu({ root, bridge, cost = 0, ageMs = 0, change = false }: BpduFields): FrameBody {
  return {
    protocol: 'bpdu',
    bpduType: 'config',
    rootId: root,
    rootPathCost: cost,
    bridgeId: bridge,
    portId: 0x8001,
    topologyChange: change,
    topologyChangeAck: false,
    messageAgeMs: ageMs,
    maxAgeMs: 20_000,
    helloTimeMs: 2_000,
    forwardDelayMs: 15_000,
  };
}

/** Returns a BPDU on the inter-site link, as sent and, by default, as delivered. */
function overDci(tS: number, fields: BpduFields, delivered = true): readonly ControlFrame[] {
  const direction = fields.bridge === A ? 'a>b' : 'b>a';
  const sent = createFrame(tS, ['dci', direction, 'in'], bpdu(fields));
  const out = createFrame(tS, ['dci', direction, 'out'], bpdu(fields));
  return delivered ? [sent, out] : [sent];
}

const ringLink: TopologyLink = {
  ...lab.links[0]!,
  id: 'ring',
  a: { node: 'sw-b', interface: 'eth9', mac: 'aa:c1:ab:00:09:00' },
  b: { node: 'client-a', interface: 'eth9', mac: 'aa:c1:ab:00:09:01' },
};

function start(): {
  recorder: SignalRecorder;
  reducer: StpReducer;
  receive: (frames: readonly ControlFrame[]) => void;
} {
  const recorder = new SignalRecorder(stp.signals('tree', {}, lab));
  const reducer = new StpReducer('tree', {}, lab, recorder.set);
  return {
    recorder,
    reducer,
    receive: (frames) => {
      for (const frame of frames) reducer.onFrame(frame);
    },
  };
}

/** Returns a BPDU that a switch sends to its firewall. */
const toHost = (tS: number, fields: BpduFields): ControlFrame =>
  createFrame(tS, [fields.bridge === A ? 'fw-a~sw-a' : 'fw-b~sw-b', 'b>a', 'in'], bpdu(fields));

describe('StpReducer', () => {
  it("tracks and counts the port states from the kernel's state numbers", () => {
    const { recorder, reducer } = start();
    for (const [t, portState] of [[1, 4], [2, 1], [17, 2], [32, 3]] as const) {
      reducer.onLink(createLinkObservation(t, 'sw-b:eth1', { portState }));
    } // prettier-ignore
    reducer.onLink(createLinkObservation(33, 'sw-a:eth1', { portState: 3 }));
    assert.deepEqual(recorder.history('tree.state["sw-b","eth1"]'), [
      ['blocking', 1], ['listening', 2], ['learning', 17], ['forwarding', 32],
    ]); // prettier-ignore
    assert.deepEqual(recorder.history('tree.changing'), [[0, 1], [1, 2], [0, 32]]); // prettier-ignore
    assert.deepEqual(recorder.history('tree.forwarding'), [[0, 1], [1, 32], [2, 33]]); // prettier-ignore
  });

  it('reports a port as disabled when it leaves its bridge or disappears, and unknown before it joins', () => {
    const { recorder, reducer } = start();
    reducer.onLink(createLinkObservation(1, 'sw-a:eth2'));
    assert.equal(recorder.get('tree.state["sw-a","eth2"]'), undefined);
    reducer.onLink(createLinkObservation(2, 'sw-a:eth2', { portState: 3 }));
    reducer.onLink(createLinkObservation(3, 'sw-a:eth2', { portState: null }));
    reducer.onLink(createLinkObservation(4, 'sw-a:eth2', { portState: 3 }));
    reducer.onLink(createLinkObservation(5, 'sw-a:eth2', { gone: true }));
    const states = recorder.history('tree.state["sw-a","eth2"]').map(([state]) => state);
    assert.deepEqual(states, ['forwarding', 'disabled', 'forwarding', 'disabled']);
  });

  it('reports one root when both bridges agree on it', () => {
    const { recorder, receive } = start();
    receive(overDci(1, { root: A, bridge: A }));
    receive([toHost(1, { root: A, bridge: B, cost: 4, ageMs: 1000 })]);
    assert.equal(recorder.get('tree.roots'), 1);
    assert.equal(recorder.get('tree.root'), 'sw-a');
    assert.equal(recorder.get('tree.sw-a.root-port'), 'none');
  });

  it('reports two roots after a cut, from when the second one advertises itself', () => {
    const { recorder, receive } = start();
    receive(overDci(1, { root: A, bridge: A }));
    receive([toHost(1, { root: A, bridge: B, cost: 4, ageMs: 1000 })]);
    for (const t of [3, 5, 7, 9, 11, 13, 15, 17, 19]) receive(overDci(t, { root: A, bridge: A }, false));
    receive([toHost(21.5, { root: B, bridge: B })]);
    assert.deepEqual(recorder.history('tree.roots'), [[1, 1], [2, 21.5]]); // prettier-ignore
    assert.equal(recorder.get('tree.root'), 'several');
    assert.equal(recorder.get('tree.sw-b.root-port'), 'none');
  });

  it('expires a BPDU after max age minus message age plus one hello, and backdates the change', () => {
    const { recorder, receive, reducer } = start();
    receive([toHost(1, { root: A, bridge: B, cost: 4, ageMs: 1000 })]);
    reducer.tick(22.4 * S);
    assert.equal(recorder.get('tree.roots'), 1);
    reducer.tick(30 * S);
    assert.deepEqual(recorder.history('tree.roots'), [[1, 1], [0, 1 + 20 - 1 + 2]]); // prettier-ignore
    assert.equal(recorder.get('tree.root'), 'none');
  });

  it("reports an unobserved root bridge as 'other'", () => {
    const { recorder, receive } = start();
    receive([toHost(1, { root: ROGUE, bridge: A, cost: 4, ageMs: 1000 })]);
    assert.equal(recorder.get('tree.root'), 'other');
    assert.equal(recorder.get('tree.roots'), 1);
  });

  it('also identifies a bridge by the addresses of its interfaces', () => {
    const { recorder, receive, reducer } = start();
    reducer.onLink(createLinkObservation(0, 'sw-a:br0', { mac: 'aa:c1:ab:00:00:a0' }));
    receive([toHost(1, { root: A, bridge: B, cost: 4, ageMs: 1000 })]);
    assert.equal(recorder.get('tree.root'), 'sw-a');
  });

  it('infers the root port as the non-blocking port that receives superior BPDUs', () => {
    const { recorder, receive, reducer } = start();
    reducer.onLink(createLinkObservation(0, 'sw-b:eth1', { portState: 4 }));
    receive(overDci(1, { root: A, bridge: A }));
    assert.equal(recorder.get('tree.sw-b.root-port'), 'none');
    reducer.onLink(createLinkObservation(2, 'sw-b:eth1', { portState: 1 }));
    receive([toHost(2.5, { root: A, bridge: B, cost: 4, ageMs: 1000 })]);
    assert.deepEqual(recorder.history('tree.sw-b.root-port').slice(1), [['eth1', 2]]);
    // The port becomes designated, because the BPDU that it receives is inferior to the one that it sends.
    receive(overDci(3, { root: B, bridge: B }));
    assert.deepEqual(recorder.history('tree.sw-b.root-port').at(-1), ['none', 3]);
  });

  it('loses the root port when it has received no BPDU for max age', () => {
    const { recorder, receive, reducer } = start();
    reducer.onLink(createLinkObservation(0, 'sw-b:eth1', { portState: 3 }));
    receive(overDci(1, { root: A, bridge: A }));
    assert.equal(recorder.get('tree.sw-b.root-port'), 'eth1');
    reducer.tick(40 * S);
    assert.deepEqual(recorder.history('tree.sw-b.root-port').at(-1), ['none', 1 + 20 + 2]);
  });

  it('follows a root port that moves because the old one stopped receiving BPDUs', () => {
    const ring = { ...lab, links: [...lab.links, ringLink] };
    const recorder = new SignalRecorder(stp.signals('tree', {}, ring));
    const reducer = new StpReducer('tree', {}, ring, recorder.set);
    const C = '9000.aac1ab0000c0';
    reducer.onLink(createLinkObservation(0, 'sw-b:eth1', { portState: 3 }));
    reducer.onLink(createLinkObservation(0, 'sw-b:eth9', { portState: 4 }));
    const overRing = (t: number): ControlFrame =>
      createFrame(t, ['ring', 'b>a', 'out'], bpdu({ root: A, bridge: C, cost: 2, ageMs: 1000 }));
    for (const frame of overDci(1, { root: A, bridge: A })) reducer.onFrame(frame);
    for (let t = 1.1; t < 22; t += 2) reducer.onFrame(overRing(t));
    assert.equal(recorder.get('tree.sw-b.root-port'), 'eth1');
    // The kernel's max_age has expired, but the reducer's has not. eth9 takes over and receives BPDUs, while eth1 does
    // not.
    reducer.onLink(createLinkObservation(21.3, 'sw-b:eth9', { portState: 1 }));
    assert.deepEqual(recorder.history('tree.sw-b.root-port').at(-1), ['eth9', 21.3]);
  });

  it('counts the topology changes that a root flags, and the notifications', () => {
    const { recorder, receive } = start();
    const tcn: FrameBody = { ...bpdu({ root: '', bridge: '' }), bpduType: 'tcn' } as FrameBody;
    receive(overDci(1, { root: A, bridge: A }));
    receive([createFrame(2, ['dci', 'b>a', 'in'], tcn), createFrame(2, ['dci', 'b>a', 'out'], tcn)]);
    receive(overDci(2.1, { root: A, bridge: A, change: true }));
    receive([toHost(2.2, { root: A, bridge: B, cost: 4, ageMs: 1000, change: true })]);
    receive(overDci(4, { root: A, bridge: A, change: true }));
    receive(overDci(40, { root: A, bridge: A }));
    receive(overDci(50, { root: A, bridge: A, change: true }));
    assert.deepEqual(recorder.history('tree.topology-changes'), [[0, 1], [1, 2.1], [2, 50]]); // prettier-ignore
    assert.deepEqual(recorder.history('tree.tcns'), [[0, 1], [1, 2]]); // prettier-ignore
    const flagged = recorder.history('tree.topology-change').map(([value]) => value);
    assert.deepEqual(flagged, [false, true, false, true]);
  });
});

describe('StpReducer with several trees', () => {
  /** A lab without a link between sw-a and sw-b. */
  const disconnectedLab = { ...lab, links: lab.links.filter(({ id }) => id !== 'dci') };
  const fromSwitchA = ['fw-a~sw-a', 'b>a', 'in'] as const;
  const fromSwitchB = ['fw-b~sw-b', 'b>a', 'in'] as const;
  const claimA = bpdu({ root: A, bridge: A });
  const claimB = bpdu({ root: B, bridge: B });

  it('counts the roots of each tree separately', () => {
    const recorder = new SignalRecorder(stp.signals('tree', {}, disconnectedLab));
    const reducer = new StpReducer('tree', {}, disconnectedLab, recorder.set);
    reducer.onFrame(createFrame(1, fromSwitchA, claimA));
    reducer.onFrame(createFrame(1, fromSwitchB, claimB));
    assert.equal(recorder.get('tree.roots'), 1);
    assert.equal(recorder.get('tree.root'), null, 'the trees have different roots');
    assert.equal(recorder.get('tree.sw-a.root-port'), 'none');
  });

  it('distinguishes per-VLAN trees, and selects one with `vlan`', () => {
    for (const [vlan, roots] of [
      [undefined, 2],
      ['10', 1],
      ['20', 2],
      ['0', undefined],
    ] as const) {
      const recorder = new SignalRecorder(stp.signals('tree', { vlan }, lab));
      const reducer = new StpReducer('tree', { vlan }, lab, recorder.set);
      reducer.onFrame(createFrame(1, fromSwitchA, claimA, [10]));
      reducer.onFrame(createFrame(1, fromSwitchB, bpdu({ root: A, bridge: B, cost: 100 }), [10]));
      reducer.onFrame(createFrame(1, fromSwitchA, claimA, [20]));
      reducer.onFrame(createFrame(1, fromSwitchB, claimB, [20]));
      assert.equal(recorder.get('tree.roots'), roots, String(vlan));
    }
  });
});

describe('StpReducer with bridges and ports that the lab file does not show', () => {
  function startReducer() {
    const recorder = new SignalRecorder(stp.signals('tree', {}, lab));
    return { recorder, reducer: new StpReducer('tree', {}, lab, recorder.set) };
  }

  it('counts a bond as a port, and does not treat its bridge as a root', () => {
    const { recorder, reducer } = startReducer();
    reducer.onLink(createLinkObservation(0, 'sw-b:eth1', { bridge: 'bond0' }));
    reducer.onLink(createLinkObservation(0, 'sw-b:eth2', { portState: 3 }));
    reducer.onLink(createLinkObservation(1, 'sw-b:bond0', { bridge: 'br0', portState: 2 }));
    for (const frame of overDci(2, { root: A, bridge: A })) reducer.onFrame(frame);
    assert.equal(recorder.get('tree.changing'), 1);
    assert.equal(recorder.get('tree.sw-b.root-port'), null);
  });

  it('does not count roots while a node that is not observed sends its own BPDUs', () => {
    const { recorder, reducer } = startReducer();
    const fromClient = ['client-a~sw-a', 'a>b', 'in'] as const;
    reducer.onLink(createLinkObservation(0, 'client-a:br0', { mac: 'aa:c1:ab:00:00:b0' }));
    for (const frame of overDci(1, { root: A, bridge: A })) reducer.onFrame(frame);
    reducer.onFrame(createFrame(2, fromClient, bpdu({ root: ROGUE, bridge: ROGUE })));
    reducer.onFrame(createFrame(3, fromClient, bpdu({ root: B, bridge: B })));
    assert.deepEqual(recorder.history('tree.roots'), [[1, 1], [null, 3]]); // prettier-ignore
  });
});
