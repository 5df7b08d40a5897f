import assert from 'node:assert/strict';
import { Pace } from '../../../src/engine/pace.ts';

describe('PaceMonitor', () => {
  let clock;
  let told;
  let pace;
  const pass = (ms, busyMs = 0) => {
    clock.ns += ms * 1e6;
    clock.busyMs += busyMs;
    pace.look();
  };
  const sent = (lateSends, maxLateMs) =>
    pace.report({ type: 'stream', lateSends, maxLateNs: maxLateMs * 1e6 });

  beforeEach(() => {
    clock = { ns: 5e9, busyMs: 0 };
    told = [];
    pace = new Pace({
      now: () => clock.ns,
      busyMs: () => clock.busyMs,
      tell: (message) => told.push(message),
    });
  });
  afterEach(() => pace.end());

  it('reports the length and the end of a stall', () => {
    pace.startAt(5e9);
    pass(100);
    pass(8100);
    pass(101);
    assert.deepEqual(told, [{ type: 'stood-still', labMs: 8200, ms: 8000 }]);
  });

  it("does not count the engine's CPU time as a stall", () => {
    pace.startAt(5e9);
    pass(900, 850);
    assert.deepEqual(told, []);
  });

  it('counts late sends from ready to the end', () => {
    sent(9, 500);
    pace.startAt(5e9);
    sent(2, 30);
    sent(0, 4);
    sent(1, 12.3);
    pace.tell();
    assert.deepEqual(told, [{ type: 'late', count: 3, maxMs: 30 }]);
  });

  it('sends a final report even if nothing was late', () => {
    pace.startAt(5e9);
    pace.end();
    assert.deepEqual(told, [{ type: 'late', count: 0, maxMs: 0 }]);
  });
});
