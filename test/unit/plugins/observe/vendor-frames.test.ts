import assert from 'node:assert/strict';
import { ospf } from '../../../../src/plugins/observe/ospf/ospf.ts';
import { OspfReducer } from '../../../../src/plugins/observe/ospf/ospf-reducer.ts';
import { stp } from '../../../../src/plugins/observe/stp/stp.ts';
import { StpReducer } from '../../../../src/plugins/observe/stp/stp-reducer.ts';
import { vrrp } from '../../../../src/plugins/observe/vrrp/vrrp.ts';
import { VrrpReducer } from '../../../../src/plugins/observe/vrrp/vrrp-reducer.ts';
import { S, SignalRecorder, createBpduFrame, createFrame } from './two-site-lab.ts';
import { vendorLab } from './vendor-lab.ts';

const NODES = ['h1', 'srl', 'xr', 'frr', 'h2'];

function start(kind, Reducer, written) {
  const params = kind.schema.parse(written);
  const recorder = new SignalRecorder(kind.signals('o', params, vendorLab));
  const reducer = new Reducer('o', params, vendorLab, recorder.set);
  /** Sends a frame along a path, with 1 ms for each hop. */
  const send = (tS, body, path, stages = ['in', 'out']) => {
    for (const [i, to] of path.slice(1).entries()) {
      const isForward = NODES.indexOf(path[i]) < NODES.indexOf(to);
      const link = isForward ? `${path[i]}~${to}` : `${to}~${path[i]}`;
      for (const stage of stages)
        reducer.onFrame(createFrame(tS + i / 1000, [link, isForward ? 'a>b' : 'b>a', stage], body));
    }
  };
  return { recorder, reducer, send };
}

const advert = (source) => ({
  protocol: 'vrrp',
  version: 2,
  family: 'ipv4',
  vrid: 1,
  priority: 100,
  advertIntervalMs: 1000,
  source,
  addresses: ['10.0.0.100'],
});

describe('the frames of vendor nodes', () => {
  it('count as VRRP claims only if the node does not forward them', () => {
    const { recorder, reducer, send } = start(vrrp, VrrpReducer, { group: 1 });
    send(1, advert('10.0.0.1'), ['srl', 'h1']);
    send(1, advert('10.0.0.1'), ['srl', 'xr', 'frr']);
    assert.deepEqual([recorder.get('o.claimants'), recorder.get('o.advertising["xr"]')], [1, false]);
    send(2, advert('10.0.0.1'), ['srl', 'h1']);
    send(2, advert('10.0.0.2'), ['xr', 'frr']);
    assert.equal(recorder.get('o.claimants'), 2);
    send(3, advert('10.0.0.2'), ['xr', 'frr']);
    reducer.tick(4 * S);
    assert.deepEqual([recorder.get('o.claimants'), recorder.get('o.advertising["srl"]')], [1, false]);
  });

  it('make the VRRP claims unknown if two nodes send from one address', () => {
    const { recorder, send } = start(vrrp, VrrpReducer, { group: 1 });
    send(1, advert('10.0.0.1'), ['srl', 'h1']);
    send(1.1, advert('10.0.0.1'), ['xr', 'frr']);
    assert.deepEqual([recorder.get('o.claimants'), recorder.get('o.advertising["xr"]')], [null, null]);
  });

  it('join the links that carry BPDUs into one spanning tree', () => {
    const { recorder, send } = start(stp, StpReducer, {});
    const [a, b] = ['1000.aac1ab000001', '2000.aac1ab000002'];
    const bpdu = (bridgeId, rootId) => ({ ...createBpduFrame(0).body, bridgeId, rootId });
    send(1, bpdu(a, a), ['srl', 'h1']);
    send(1, bpdu(b, b), ['xr', 'frr']);
    assert.equal(recorder.get('o.roots'), 1, 'a routed link separates two trees');
    send(2, bpdu(a, a), ['srl', 'xr']);
    send(2.1, bpdu(b, a), ['xr', 'frr']);
    assert.deepEqual([recorder.get('o.roots'), recorder.get('o.root')], [1, 'srl']);
    send(3, bpdu(b, b), ['xr', 'frr']);
    assert.deepEqual([recorder.get('o.roots'), recorder.get('o.root')], [2, 'several']);
    send(4, bpdu(b, a), ['xr', 'srl']);
    send(5, bpdu(a, a), ['srl', 'xr', 'frr']);
    assert.equal(recorder.get('o.root'), 'srl', 'a forwarded BPDU does not name its forwarder');
  });

  it('give OSPF hello gaps only for the router that wrote the hello', () => {
    const { recorder, reducer, send } = start(ospf, OspfReducer, {});
    const hello = {
      protocol: 'ospf',
      version: 2,
      packetType: 'hello',
      routerId: '1.1.1.1',
      area: '0.0.0.0',
      source: '10.0.0.1',
      neighbors: [],
    };
    for (const tS of [1, 2]) send(tS, hello, ['srl', 'xr', 'frr']);
    assert.equal(recorder.get('o.hello-gap["xr","srl"]'), S);
    assert.equal(recorder.get('o.hello-gap["frr","xr"]') ?? null, null);
    reducer.onResponse('xr', null, 9 * S);
    assert.ok(recorder.get('o.hello-gap["xr","srl"]') > 6 * S);
  });
});
