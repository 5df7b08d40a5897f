import assert from 'node:assert/strict';
import { BgpReducer } from '../../../../../src/plugins/observe/bgp/bgp-reducer.ts';
import { bgp } from '../../../../../src/plugins/observe/bgp/bgp.ts';
import { parseBgpSessions } from '../../../../../src/plugins/observe/bgp/frr-bgp.ts';
import { createAddressObservation, SignalRecorder, lab, createLinkObservation, S } from '../two-site-lab.ts';

/** Parses a shortened FRR 8.4.4 or 10.3 response. `ends` are the local address and port, then the remote ones. */
function createSessions(neighbors: Readonly<Record<string, readonly [state: string, ...ends: unknown[]]>>) {
  const lines = Object.entries(neighbors).map(([name, [bgpState, ...ends]]) => {
    const [hostLocal = 'Unknown', portLocal = -1, hostForeign = 'Unknown', portForeign = -1] = ends;
    return [name, { remoteAs: 65002, bgpState, hostLocal, portLocal, hostForeign, portForeign }];
  });
  const vrf = { vrfId: 0, vrfName: 'default', ...Object.fromEntries(lines) };
  const sessions = parseBgpSessions(JSON.stringify({ default: vrf }));
  assert.ok(sessions);
  return sessions;
}

const R1_SESSIONS = createSessions({ '10.0.12.2': ['Established', '10.0.12.1', 179, '10.0.12.2', 38800] });
const R2_SESSIONS = createSessions({ '10.0.12.1': ['Established', '10.0.12.2', 38800, '10.0.12.1', 179] });

function start(nodes?: readonly string[]) {
  const params = { nodes, poll: S };
  const recorder = new SignalRecorder(bgp.signals('core', params, lab));
  const reasons = new Map();
  const reducer = new BgpReducer('core', params, lab, recorder.set, (key, reason) => reasons.set(key, reason));
  reducer.onAddress(createAddressObservation(0, 'r1:eth2', '10.0.12.1/30'));
  reducer.onAddress(createAddressObservation(0, 'r2:eth2', '10.0.12.2/30'));
  return { recorder, reducer, reasons };
}

describe('parseBgpSessions', () => {
  it('returns no sessions without BGP, and undefined for another format', () => {
    assert.deepEqual(parseBgpSessions('{\n}\n'), []);
    assert.equal(parseBgpSessions('% Unknown command'), undefined);
    assert.equal(parseBgpSessions('{"default":{"10.0.12.2":{"state":"Idle"}}}'), undefined);
  });
});

describe('BgpReducer', () => {
  it('counts a session once, when both ends have it Established', () => {
    const { recorder, reducer } = start();
    reducer.onResponse('r1', R1_SESSIONS, 1 * S);
    assert.equal(recorder.get('core.sessions'), null);
    reducer.onResponse('r2', createSessions({ '10.0.12.1': ['OpenConfirm'] }), 1 * S);
    assert.equal(recorder.get('core.sessions'), 0);
    assert.equal(recorder.get('core.state["r2","r1"]'), 'openconfirm');
    reducer.onResponse('r2', R2_SESSIONS, 2 * S);
    assert.equal(recorder.get('core.sessions'), 1);
    assert.equal(recorder.get('core.established'), true);
  });

  it('does not match a lost connection with the next connection between the same routers', () => {
    const { recorder, reducer } = start();
    reducer.onResponse('r1', R1_SESSIONS, 1 * S);
    const nextConnection = ['Established', '10.0.12.2', 40000, '10.0.12.1', 179] as const;
    reducer.onResponse('r2', createSessions({ '10.0.12.1': nextConnection }), 1 * S);
    assert.equal(recorder.get('core.sessions'), 0);
    assert.equal(recorder.get('core.established'), false);
  });

  it('counts the sessions of a dead or starting daemon as missing', () => {
    const { recorder, reducer } = start(['r1', 'r2']);
    const externalSessions = createSessions({
      '10.0.9.9': ['Established', '10.0.9.1', 179, '10.0.9.9', 41000],
    });
    reducer.onResponse('r1', R1_SESSIONS, 1 * S);
    reducer.onResponse('r2', [...R2_SESSIONS, ...externalSessions], 1 * S);
    assert.equal(recorder.get('core.sessions'), 2);
    reducer.onResponse('r1', externalSessions, 2 * S);
    reducer.onResponse('r2', externalSessions, 2 * S);
    assert.equal(recorder.get('core.established'), true);
    for (const emptyResponse of ['down', []] as const) {
      reducer.onResponse('r2', null, 3 * S);
      reducer.onResponse('r2', emptyResponse, 3 * S);
      assert.equal(recorder.get('core.sessions'), 1);
      assert.equal(recorder.get('core.established'), false);
    }
  });

  it('reports unknown for an unresponsive daemon from the time of the query', () => {
    const { recorder, reducer } = start();
    reducer.onResponse('r1', R1_SESSIONS, 1 * S);
    reducer.onResponse('r2', R2_SESSIONS, 1 * S);
    reducer.onResponse('r2', null, 5 * S, 2 * S);
    assert.deepEqual(recorder.history('core.state["r2","r1"]'), [['established', 1], [null, 2]]); // prettier-ignore
    assert.deepEqual(recorder.history('core.established'), [[null, 1], [true, 1], [null, 2]]); // prettier-ignore
    assert.equal(recorder.get('core.state["r1","r2"]'), 'established');
  });

  it("counts the flaps during a gap from the daemon's counter", () => {
    const { recorder, reducer } = start();
    reducer.onResponse('r1', R1_SESSIONS, 1 * S);
    reducer.onGap('r1');
    reducer.onResponse(
      'r1',
      R1_SESSIONS.map((row) => ({ ...row, dropCount: 2 })),
      2 * S,
    );
    assert.equal(recorder.get('core.flaps["r1","r2"]'), 2);
  });

  it('resolves an interface to its remote node, and a duplicate address to the adjacent node', () => {
    const { recorder, reducer } = start();
    reducer.onResponse('r1', createSessions({ eth2: ['Idle'] }), 1 * S);
    assert.equal(recorder.get('core.state["r1","r2"]'), 'idle');
    for (const end of ['client-a:eth1', 'r2:eth3']) reducer.onAddress(createAddressObservation(1, end, '10.0.9.2/30'));
    reducer.onResponse('r1', createSessions({ '10.0.9.2': ['Active'] }), 2 * S);
    assert.equal(recorder.get('core.state["r1","r2"]'), 'active');
  });
});

describe('BgpReducer with dynamic neighbors', () => {
  const dynamicNeighbor = (host: string) => ({
    bgpState: 'Established',
    hostForeign: host,
    peerSubnetRangeGroup: '10.0.0.0/16',
  });
  const table = (...hosts: string[]) =>
    parseBgpSessions(
      JSON.stringify({ default: Object.fromEntries(hosts.map((host) => [host, dynamicNeighbor(host)])) }),
    );

  it('is not established while a dynamic neighbor is missing, even across a daemon restart', () => {
    const { recorder, reducer } = start(['r1']);
    const tables = [
      table('10.0.9.1', '10.0.9.2'),
      table('10.0.9.1'),
      'down',
      table('10.0.9.2'),
      table('10.0.9.2', '10.0.9.1'),
    ];
    for (const [index, response] of tables.entries()) reducer.onResponse('r1', response, index * S);
    assert.deepEqual(recorder.history('core.established'), [[true, 0], [false, 1], [true, 4]]); // prettier-ignore
  });

  it('reports unknown flaps after a gap, because the counter is deleted with the neighbor', () => {
    const { recorder, reducer } = start();
    reducer.onResponse('r1', table('10.0.12.2'), S);
    reducer.onGap('r1');
    reducer.onResponse('r1', table('10.0.12.2'), 2 * S);
    assert.equal(recorder.get('core.flaps["r1","r2"]'), null);
  });
});

describe('BgpReducer with the same address on two nodes', () => {
  const inVrf = (vrf: string) =>
    parseBgpSessions(JSON.stringify({ [vrf]: { '10.0.9.2': { bgpState: 'Established' } } }));
  function startWithDuplicateAddress() {
    const started = start(['r1', 'r2']);
    for (const end of ['fw-a:eth2', 'r2:eth3'])
      started.reducer.onAddress(createAddressObservation(0, end, '10.0.9.2/30'));
    started.reducer.onResponse('r2', [], 0);
    return started;
  }

  it('finds the peer by the VRF of the session', () => {
    const { recorder, reducer } = startWithDuplicateAddress();
    reducer.onLink(createLinkObservation(0, 'r1:eth1', { bridge: 'red' }));
    reducer.onLink(createLinkObservation(0, 'r1:eth3', { bridge: 'blue' }));
    reducer.onResponse('r1', inVrf('red'), S);
    reducer.onResponse('r1', inVrf('blue'), 2 * S);
    assert.deepEqual(recorder.history('core.state["r1","r2"]'), [['none', 1], ['established', 2]]); // prettier-ignore
  });

  it('is unknown if nothing distinguishes the two nodes, and names both', () => {
    const { recorder, reducer, reasons } = startWithDuplicateAddress();
    reducer.onResponse('r1', inVrf('default'), S);
    const values = ['state["r1","r2"]', 'sessions', 'established'].map((name) => recorder.get(`core.${name}`));
    assert.deepEqual(values, [null, null, null]);
    assert.match(reasons.get('peers of r1'), /could be fw-a or r2/);
  });
});

describe('bgp observer', () => {
  it('reports unknown totals once an unobserved router is found', () => {
    const { recorder, reducer } = start();
    reducer.onResponse('r1', R1_SESSIONS, S);
    reducer.onResponse('r2', R2_SESSIONS, S);
    reducer.onUnobserved('client-a', 2 * S);
    reducer.onResponse('r2', R2_SESSIONS, 3 * S);
    assert.deepEqual([recorder.get('core.sessions'), recorder.get('core.established')], [null, null]);
  });

  it('rejects a VRF without a prefix, for a node that is not a router, or with an invalid name', () => {
    const prefix = '10.0.0.0/8';
    assert.deepEqual(bgp.validate({ vrf: 'red', poll: S }, lab).path, ['vrf']);
    assert.deepEqual(bgp.validate({ prefix, vrf: { r3: 'red' }, poll: S }, lab).path, ['vrf', 'r3']);
    assert.equal(bgp.validate({ prefix, vrf: { r1: 'red' }, poll: S }, lab), undefined);
    for (const vrf of ['all', 'red json', '']) assert.ok(!bgp.schema.safeParse({ prefix, vrf }).success, vrf);
  });
});

describe('bgp observer prefix', () => {
  it('is rejected if it has host bits', () => {
    const validate = (prefix) => bgp.validate({ prefix, poll: S }, lab);
    assert.deepEqual(validate('10.5.0.1/24'), {
      path: ['prefix'],
      message: "'10.5.0.1/24' has host bits set",
      expected: '10.5.0.0/24 or 10.5.0.1/32',
    });
    assert.equal(validate('fd00::1/64').expected, 'fd00::/64 or fd00::1/128');
    assert.equal(validate('FD00:0::/64'), undefined);
  });
});
