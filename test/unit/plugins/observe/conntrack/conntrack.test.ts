import assert from 'node:assert/strict';
import { TCP_STATE } from '../../../../../src/plugins/observe/conntrack/tracked-connection.ts';
import { ConntrackReducer } from '../../../../../src/plugins/observe/conntrack/conntrack-reducer.ts';
import { conntrack } from '../../../../../src/plugins/observe/conntrack/conntrack.ts';
import { createAddressObservation, SignalRecorder, lab, S } from '../two-site-lab.ts';

const { SYN_SENT, ESTABLISHED, FIN_WAIT, CLOSE } = TCP_STATE;
const params = { pair: ['fw-a', 'fw-b'], poll: S };
const SESSION = {
  key: 'k',
  client: '10.0.1.9',
  server: '10.0.2.9',
  flows: ['request', 'answer'],
  tcpState: ESTABLISHED,
  packets: null,
  isCausedByPacket: false,
  present: true,
};

describe('conntrack', () => {
  it('rejects an invalid pair, and a lab without firewalls', () => {
    for (const pair of [['fw-a'], ['fw-a', 'fw-a'], ['fw-a', 'fw-b', 'r1']]) {
      assert.match(conntrack.validate({ pair }, lab).message, /is not a valid pair/);
    }
    assert.match(conntrack.validate({}, lab).message, /chaos\/firewall/);
  });
});

describe('ConntrackReducer', () => {
  let recorder, reducer;
  const reportEntry = (tS, node, overrides = {}) => reducer.onEntry(node, { ...SESSION, ...overrides }, tS * S);
  const reportEgress = (tS, node, flows, isComplete = true) =>
    reducer.onEgress(node, { flows: new Set(flows), isComplete }, tS * S);
  const readSignals = (...names) => names.map((name) => recorder.get(`ct.${name}`));

  beforeEach(() => {
    recorder = new SignalRecorder(conntrack.signals('ct', params, lab));
    reducer = new ConntrackReducer('ct', params, lab, recorder.set);
    for (const node of params.pair) reducer.onSynced(node, 0);
  });

  it('increases the lag at each poll until the session is synchronized', () => {
    reportEntry(1, 'fw-a');
    reducer.onSynced('fw-a', 2 * S);
    reportEntry(2.5, 'fw-b');
    assert.deepEqual(recorder.history('ct.lag').slice(-3), [[S, 1], [1.5 * S, 2], [0, 2.5]]); // prettier-ignore
    assert.deepEqual(recorder.history('ct.missing').slice(-2), [[1, 1], [0, 2.5]]); // prettier-ignore
  });

  it('counts a flushed session as missing, but not an ended session', () => {
    for (const node of params.pair) reportEntry(1, node);
    reportEntry(2, 'fw-a', { present: false });
    assert.deepEqual(readSignals('missing'), [1]);
    reportEntry(3, 'fw-a', { tcpState: FIN_WAIT });
    reportEntry(4, 'fw-a', { present: false });
    assert.deepEqual(readSignals('missing'), [0]);
  });

  it('does not treat a stale entry as a synchronized session', () => {
    for (const node of params.pair) reportEntry(1, node, { tcpState: FIN_WAIT });
    reportEntry(2, 'fw-a', { tcpState: SYN_SENT, isCausedByPacket: true });
    reportEntry(2, 'fw-a');
    reportEntry(3, 'fw-b', { tcpState: FIN_WAIT });
    assert.deepEqual(readSignals('missing'), [1]);
  });

  it('ignores connections to a prefix while a firewall has a local route for it', () => {
    reducer.onLocalRoutes('fw-b', ['fd00::/64', '10.0.2.0/24']);
    reportEntry(1, 'fw-a');
    assert.deepEqual(readSignals('entries["fw-a"]', 'sessions["fw-a"]', 'missing'), [1, 0, 0]);
    reducer.onLocalRoutes('fw-b', ['10.0.3.0/24']);
    reportEntry(2, 'fw-a', { key: 'later' });
    assert.deepEqual(readSignals('entries["fw-a"]', 'sessions["fw-a"]', 'missing'), [2, 1, 1]);
  });

  it("ignores the firewalls' own connections", () => {
    reducer.onAddress(createAddressObservation(0, 'fw-b:eth1', `${SESSION.server}/24`));
    reportEntry(1, 'fw-a');
    assert.deepEqual(readSignals('entries["fw-a"]', 'sessions["fw-a"]', 'missing'), [1, 0, 0]);
  });

  it('counts a surviving session once, when a reply has passed the other firewall', () => {
    reportEntry(1, 'fw-a');
    reportEntry(2, 'fw-a', { packets: [5, 5], present: false });
    reportEgress(2, 'fw-a', ['request', 'answer']);
    reportEntry(3, 'fw-b', { packets: [3, 0] });
    reportEgress(3, 'fw-b', ['request']);
    reportEgress(4, 'fw-b', ['answer']);
    reportEgress(5, 'fw-b', ['request', 'answer']);
    reportEntry(5, 'fw-b', { packets: [9, 9] });
    assert.deepEqual(recorder.history('ct.survived').slice(-2), [[0, 0], [1, 4]]); // prettier-ignore
  });

  it('does not mark a session as survived if the firewall drops its replies', () => {
    reportEntry(1, 'fw-a', { packets: [5, 5] });
    reportEgress(1, 'fw-a', ['request', 'answer']);
    reportEgress(2, 'fw-b', ['request']);
    reportEntry(2, 'fw-b', { packets: [9, 9] });
    assert.deepEqual(readSignals('survived'), [0]);
  });

  it('reports `survived` as unknown while the egress capture is incomplete', () => {
    reportEntry(1, 'fw-a', { packets: [5, 5] });
    reportEgress(1, 'fw-a', ['request', 'answer']);
    reportEgress(2, 'fw-b', ['request'], false);
    reportEntry(2, 'fw-b', { packets: [9, 9] });
    reportEgress(3, 'fw-b', ['answer']);
    assert.deepEqual(recorder.history('ct.survived').slice(-3), [[0, 0], [null, 2], [1, 3]]); // prettier-ignore
  });

  it('does not treat a reset as a reply', () => {
    reportEntry(1, 'fw-a', { packets: [5, 5] });
    reportEgress(1, 'fw-a', ['request', 'answer']);
    reportEgress(2, 'fw-b', ['request'], false);
    reportEntry(2, 'fw-b', { packets: [1, 1], tcpState: CLOSE });
    assert.deepEqual(readSignals('survived'), [0]);
  });

  it('reports `survived` as unknown if conntrack accounting is disabled', () => {
    reducer.onAccountingDisabled();
    reportEntry(1, 'fw-a');
    assert.deepEqual(readSignals('survived', 'missing'), [null, 1]);
  });

  it('reports missing sessions but an unknown lag after lost events', () => {
    reducer.onOutOfSync('fw-a', S);
    reportEntry(2, 'fw-a');
    assert.deepEqual(readSignals('entries["fw-a"]', 'missing', 'lag'), [null, null, null]);
    for (const tS of [2, 3]) reducer.onSynced('fw-a', tS * S);
    assert.deepEqual(readSignals('missing', 'lag', 'survived'), [1, null, null]);
    reportEntry(4, 'fw-b');
    assert.deepEqual(readSignals('missing', 'lag', 'survived'), [0, 0, null]);
  });
});
