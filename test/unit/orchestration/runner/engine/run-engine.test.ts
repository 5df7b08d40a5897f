import assert from 'node:assert/strict';
import { detectOutOfMemory } from '../../../../../src/orchestration/runner/engine/out-of-memory.ts';

const killedBy = (signal, killReason = null) => ({
  exit: { code: null, signal, stall: null },
  killReason,
});
const kernelOutput = [
  'Out of memory: Killed process 50 (node) total-vm:1389916kB, anon-rss:34328kB',
  'Out of memory: Killed process 71 (ospfd) total-vm:1kB',
  'Out of memory: Killed process 72 (ospfd) total-vm:1kB',
].join('\n');

describe('detectOutOfMemory', () => {
  it('detects any OOM kill in the output of the embedded kernel', () => {
    const end = { exit: { code: 0, signal: null, stall: null }, killReason: null };
    assert.deepEqual(detectOutOfMemory(kernelOutput, end, { guestMemoryMb: 2048, hostOomKills: 0 }), {
      type: 'out-of-memory',
      guestMemoryMb: 2048,
      killed: ['node', 'ospfd'],
    });
  });

  const machine = { guestMemoryMb: null, hostOomKills: 1 };
  it("detects a killed engine if the host's OOM counter increased", () => {
    assert.deepEqual(detectOutOfMemory('', killedBy('SIGKILL'), machine), {
      type: 'out-of-memory',
      guestMemoryMb: null,
      killed: ['the engine'],
    });
  });

  const otherCauses = [
    ['a crash', killedBy('SIGSEGV'), machine],
    ['a kill by the runner', killedBy('SIGKILL', 'second interrupt'), machine],
    ['a kill by another process', killedBy('SIGKILL'), { ...machine, hostOomKills: 0 }],
  ];
  for (const [label, end, counters] of otherCauses)
    it(`does not mistake ${label} for an OOM kill`, () =>
      assert.equal(detectOutOfMemory('', end, counters), undefined));
});
