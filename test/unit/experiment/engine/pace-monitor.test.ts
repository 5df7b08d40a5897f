import assert from 'node:assert/strict';
import { PaceMonitor } from '../../../../src/experiment/engine/pace-monitor.ts';

describe('PaceMonitor', () => {
  let clock;
  let messages;
  let pace;
  const advance = (ms, busyMs = 0) => {
    clock.ns += ms * 1e6;
    clock.busyMs += busyMs;
    pace.sample();
  };
  const reportSends = (lateSends, maxLateMs) =>
    pace.onReport({ type: 'stream', lateSends, maxLateNs: maxLateMs * 1e6 });

  beforeEach(() => {
    clock = { ns: 5e9, busyMs: 0 };
    messages = [];
    pace = new PaceMonitor({
      now: () => clock.ns,
      getCpuTimeMs: () => clock.busyMs,
      send: (message) => messages.push(message),
    });
  });
  afterEach(() => pace.stop());

  it('reports the length and the end of a stall', () => {
    pace.startAt(5e9);
    advance(100);
    advance(8100);
    advance(101);
    assert.deepEqual(messages, [{ type: 'stood-still', labMs: 8200, ms: 8000 }]);
  });

  it("does not count the engine's CPU time as a stall", () => {
    pace.startAt(5e9);
    advance(900, 850);
    assert.deepEqual(messages, []);
  });

  it('counts late sends from ready to the end', () => {
    reportSends(9, 500);
    pace.startAt(5e9);
    reportSends(2, 30);
    reportSends(0, 4);
    reportSends(1, 12.3);
    pace.flush();
    assert.deepEqual(messages, [{ type: 'late', count: 3, maxMs: 30 }]);
  });

  it('sends a final report even if nothing was late', () => {
    pace.startAt(5e9);
    pace.stop();
    assert.deepEqual(messages, [{ type: 'late', count: 0, maxMs: 0 }]);
  });
});
