import assert from 'node:assert/strict';
import { Heeding } from '../../../../src/engine/timeline/heeding.ts';
import { bpdu, lab, S } from '../../observe/two-site-lab.ts';

describe('ReactionMonitor', () => {
  const inForce = { fromNs: 10 * S, toNs: 16 * S };
  const at = { link: 'fw-b~sw-b', direction: 'a>b' };
  const to = (...directions) => ({ directions, endpoints: [] });

  it('monitors every possible choice of a live target', async () => {
    const live = { key: 'end', signal: 'gw.master', choices: { 'fw-b': to(at) } };
    const fault = { kind: 'topology-change', params: {}, target: to(), live };
    const heeding = new Heeding();
    await heeding.prepare({ steps: [{ id: 'step', faults: [fault] }], topology: lab });
    heeding.onFrame(bpdu(12, { topologyChangeAck: true }));
    assert.deepEqual(heeding.of('step', at, inForce), { seen: 1, hit: 1 });
  });

  it('returns null for a fault that sends no frames', async () => {
    const fault = { kind: 'black-hole', params: {}, target: to(at) };
    const heeding = new Heeding();
    await heeding.prepare({ steps: [{ id: 'step', faults: [fault] }], topology: lab });
    assert.equal(heeding.of('step', at, inForce), null);
  });
});
