import assert from 'node:assert/strict';
import { ReactionMonitor } from '../../../../../src/experiment/engine/timeline/reaction-monitor.ts';
import { createBpduFrame, lab, S } from '../../../plugins/observe/two-site-lab.ts';

describe('ReactionMonitor', () => {
  const activePeriod = { fromNs: 10 * S, toNs: 16 * S };
  const linkDirection = { link: 'fw-b~sw-b', direction: 'a>b' };
  const toTarget = (...directions) => ({ directions, endpoints: [] });

  it('monitors every possible choice of a live target', async () => {
    const roles = { possible: toTarget(linkDirection) };
    const fault = { kind: 'topology-change', params: {}, target: toTarget(), roles };
    const monitor = new ReactionMonitor();
    await monitor.prepare({ steps: [{ id: 'step', faults: [fault] }], topology: lab });
    monitor.onFrame(createBpduFrame(12, { topologyChangeAck: true }));
    assert.deepEqual(monitor.measure('step', linkDirection, activePeriod), { seen: 1, hit: 1 });
  });

  it('returns null for a fault that sends no frames', async () => {
    const fault = { kind: 'black-hole', params: {}, target: toTarget(linkDirection) };
    const monitor = new ReactionMonitor();
    await monitor.prepare({ steps: [{ id: 'step', faults: [fault] }], topology: lab });
    assert.equal(monitor.measure('step', linkDirection, activePeriod), null);
  });
});
