import assert from 'node:assert/strict';
import type { ControlFrame } from '../../../../src/plugins/observe/decode/frame.ts';
import type { EventLog } from '../../../../src/experiment/engine/event-log.ts';
import type { RunEvent, RunEventBody } from '../../../../src/model/events/events.ts';
import { FrameLog } from '../../../../src/experiment/engine/frame-log.ts';

function frame(tNs: number, stage: 'in' | 'out' = 'in'): ControlFrame {
  return {
    tNs,
    link: 'dci',
    direction: 'a>b',
    stage,
    sourceMac: '',
    vlans: [],
    body: { protocol: 'arp', operation: 'request', senderMac: '', senderIp: '', targetIp: '' },
  };
}

describe('FrameLog', () => {
  const events: RunEvent[] = [];
  const add = (t: number, body: RunEventBody): void => void events.push({ t, ...body });
  const count = (type: string): number => events.filter((event) => event.type === type).length;
  beforeEach(() => {
    events.length = 0;
  });

  it('logs 100 frames per second at each link end, and counts the rest', () => {
    const log = new FrameLog({ add } as unknown as EventLog);
    for (let k = 0; k < 250; k++) log.add(frame(5e9 + k * 1e6));
    for (let k = 0; k < 90; k++) log.add(frame(5e9 + k * 1e6, 'out'));
    assert.equal(count('frame'), 190);
    assert.equal(count('frames-left-out'), 0);
    log.add(frame(6.5e9));
    assert.equal(count('frame'), 191);
    const capturePoint = { link: 'dci', direction: 'a>b', stage: 'in' } as const;
    assert.deepEqual(events.at(-2), {
      t: 6.5e9,
      type: 'frames-left-out',
      ...capturePoint,
      count: 150,
      since: 5.1e9,
    });
  });

  it('logs a hello during a storm of another protocol', () => {
    const log = new FrameLog({ add } as unknown as EventLog);
    for (let k = 0; k < 250; k++) log.add(frame(5e9 + k * 1e6));
    const body = { protocol: 'bpdu', bpduType: 'tcn' } as const;
    log.add({ ...frame(5.3e9), body });
    assert.equal(count('frame'), 101);
  });

  it('logs the remaining count once when it is closed', () => {
    const log = new FrameLog({ add } as unknown as EventLog);
    for (let k = 0; k < 101; k++) log.add(frame(5e9));
    log.close(9e9);
    log.close(9e9);
    assert.equal(count('frames-left-out'), 1);
  });
});
