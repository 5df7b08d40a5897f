import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { toRunEntry } from '../../../../src/results/history/run-entry.ts';

const golden = JSON.parse(readFileSync(new URL('../../../golden/flaky-wan/report.json', import.meta.url), 'utf8'));

describe('a run entry', () => {
  it('recognizes a replay by its ID, even if the name of the scenario starts with replay', () => {
    const isReplay = (scenario, name) =>
      toRunEntry({ ...golden, run: { ...golden.run, scenario, seed: 1, id: `20261220-020000-${name}` } }, '', null)
        .isReplay;
    assert.equal(isReplay('wan', 'replay-wan-1'), true);
    assert.equal(isReplay('replay-wan', 'replay-wan-1'), undefined);
    assert.equal(isReplay('replay-wan', 'replay-replay-wan-1'), true);
  });
});
