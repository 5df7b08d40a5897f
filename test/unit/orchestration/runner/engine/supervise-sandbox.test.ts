import assert from 'node:assert/strict';
import { computeWallLimitMs } from '../../../../../src/orchestration/runner/engine/supervise-sandbox.ts';

describe('computeWallLimitMs', () => {
  const ready = { withinNs: 60e9, holdNs: 0, that: [] };
  const topology = { nodes: [{}, {}, {}] };

  it('returns four times the longest duration plus ten minutes and ten seconds per node, or the limit of the scenario', () => {
    assert.equal(
      computeWallLimitMs({ topology, ready, steps: [], longestNs: 60e9, wallLimitNs: null }),
      480_000 + 630_000,
    );
    assert.equal(computeWallLimitMs({ topology, ready, steps: [], longestNs: 60e9, wallLimitNs: 5e9 }), 5000);
  });

  it('does not exceed the longest Node.js timer', () => {
    const week = 7 * 86_400e9;
    assert.equal(computeWallLimitMs({ topology, ready, steps: [], longestNs: week, wallLimitNs: null }), 2 ** 31 - 1);
  });
});
