import assert from 'node:assert/strict';
import { address, type AddressParams } from '../../../../../src/plugins/observe/address/address.ts';
import { AddressReducer } from '../../../../../src/plugins/observe/address/address-reducer.ts';
import { createAddressObservation, SignalRecorder, lab, createLinkObservation } from '../two-site-lab.ts';

const PAIR = { address: '10.0.0.100', nodes: ['fw-a', 'fw-b'] };

function start(params: AddressParams): { recorder: SignalRecorder; reducer: AddressReducer } {
  const recorder = new SignalRecorder(address.signals('vip', params, lab));
  return { recorder, reducer: new AddressReducer('vip', params, lab, recorder.set) };
}

describe('AddressReducer', () => {
  it('leaves the totals unset until every node has reported', () => {
    const { recorder, reducer } = start(PAIR);
    reducer.onAddress(createAddressObservation(1, 'fw-a:eth1', '10.0.0.100/24'));
    assert.equal(recorder.get('vip.holds["fw-a"]'), true);
    assert.equal(recorder.get('vip.holders'), undefined);
    reducer.onLink(createLinkObservation(2, 'fw-b:eth1'));
    assert.equal(recorder.get('vip.holder'), 'fw-a');
  });

  it('reports two holders and no holder', () => {
    const { recorder, reducer } = start(PAIR);
    reducer.onLink(createLinkObservation(1, 'fw-a:eth1'));
    reducer.onLink(createLinkObservation(1, 'fw-b:eth1'));
    reducer.onAddress(createAddressObservation(2, 'fw-a:eth1', '10.0.0.100/24'));
    reducer.onAddress(createAddressObservation(3, 'fw-b:eth1', '10.0.0.100/32'));
    reducer.onAddress(createAddressObservation(3, 'fw-b:eth1', '10.0.0.10/32'));
    reducer.onAddress(createAddressObservation(4, 'fw-a:eth1', '10.0.0.100/24', false));
    reducer.onLink(createLinkObservation(5, 'fw-b:eth1', { gone: true }));
    assert.deepEqual(recorder.history('vip.holders'), [[0, 1], [1, 2], [2, 3], [1, 4], [0, 5]]); // prettier-ignore
    assert.deepEqual(
      recorder.history('vip.holder').map(([holder]) => holder),
      ['none', 'fw-a', 'several', 'fw-b', 'none'],
    );
  });

  it('does not count an interface without carrier', () => {
    const { recorder, reducer } = start({ ...PAIR, address: 'FD00:0::1' });
    reducer.onLink(createLinkObservation(1, 'fw-a:eth1'));
    reducer.onLink(createLinkObservation(1, 'fw-b:eth1'));
    reducer.onAddress(createAddressObservation(2, 'fw-a:eth1', 'fd00::1/64'));
    reducer.onLink(createLinkObservation(3, 'fw-a:eth1', { carrier: false }));
    reducer.onLink(createLinkObservation(4, 'fw-a:eth1'));
    assert.deepEqual(recorder.history('vip.holders'), [[0, 1], [1, 2], [0, 3], [1, 4]]); // prettier-ignore
  });

  describe('without a node list', () => {
    const setAddress = (reducer: AddressReducer, tS: number, end: string, present = true): void => {
      reducer.onAddress(createAddressObservation(tS, end, '10.0.0.100/24', present));
    };
    const startWithAllNodes = (): ReturnType<typeof start> => {
      const started = start({ address: '10.0.0.100' });
      for (const { name } of lab.nodes) started.reducer.onLink(createLinkObservation(0, `${name}:eth1`));
      return started;
    };
    const holders = (recorder: SignalRecorder) => recorder.history('vip.holders').map(([count]) => count);

    it('does not report a conflict for the same address in separate networks', () => {
      const { recorder, reducer } = startWithAllNodes();
      setAddress(reducer, 1, 'fw-a:eth2');
      setAddress(reducer, 2, 'fw-b:eth2');
      assert.deepEqual(holders(recorder), [0, 1]);
      assert.equal(recorder.get('vip.holder'), null);
      assert.match(
        reducer.notices.get('counted-separately') ?? '',
        /^fw-a, fw-b have 10\.0\.0\.100 in separate networks/,
      );
      // Only one of the two networks has the address now, so neither 1 nor 0 describes both.
      setAddress(reducer, 3, 'fw-a:eth2', false);
      assert.equal(recorder.get('vip.holders'), null);
      setAddress(reducer, 4, 'fw-b:eth2', false);
      assert.equal(recorder.get('vip.holders'), 0);
    });

    it('counts one holder when the address moves between networks', () => {
      const { recorder, reducer } = startWithAllNodes();
      setAddress(reducer, 1, 'fw-a:eth2');
      setAddress(reducer, 2, 'fw-a:eth2', false);
      setAddress(reducer, 3, 'fw-b:eth2');
      assert.deepEqual(holders(recorder), [0, 1, 0, 1]);
      assert.equal(recorder.get('vip.holder'), 'fw-b');
    });

    it('counts two holders in a bridged LAN and adds a notice', () => {
      const { recorder, reducer } = startWithAllNodes();
      setAddress(reducer, 1, 'fw-a:eth1');
      setAddress(reducer, 2, 'fw-b:eth1');
      assert.deepEqual(holders(recorder), [0, 1, 2]);
      assert.equal(recorder.get('vip.holder'), 'several');
      assert.match(reducer.notices.get('counted-together') ?? '', /counted together\. If VLANs or tunnels/);
    });

    it('treats LANs as one network if a bridge or tunnel in a node may connect them', () => {
      const port = { bridge: 'br0', portState: 3 } as const;
      const bridged = startWithAllNodes();
      for (const end of ['r1:eth1', 'r1:eth2', 'r2:eth1', 'r2:eth2'])
        bridged.reducer.onLink(createLinkObservation(1, end, port));
      const tunneled = startWithAllNodes();
      for (const end of ['r1:eth1', 'r1:vxlan0', 'r2:eth1', 'r2:vxlan0'])
        tunneled.reducer.onLink(createLinkObservation(1, end, port));
      const onLoopback = startWithAllNodes();
      setAddress(onLoopback.reducer, 1, 'r1:lo');
      for (const { recorder, reducer } of [bridged, tunneled, onLoopback]) {
        setAddress(reducer, 2, 'fw-a:eth2');
        setAddress(reducer, 3, 'fw-b:eth2');
        assert.equal(recorder.get('vip.holder'), 'several');
        assert.equal(reducer.notices.get('counted-separately'), undefined);
      }
    });
  });
});
