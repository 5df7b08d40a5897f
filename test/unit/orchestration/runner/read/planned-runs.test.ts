import assert from 'node:assert/strict';
import { withUniqueNames } from '../../../../../src/orchestration/runner/read/planned-runs.ts';

describe('withUniqueNames', () => {
  it('gives runs with the same name separate directories', () => {
    const plannedRun = (name, file) => ({ name, label: name, file });
    const plannedRuns = [
      plannedRun('wan-1', 'a.yml'),
      plannedRun('wan-1', 'copy of a.yml'),
      plannedRun('wan-1-2', 'b.yml'),
      plannedRun('wan-1', 'c.yml'),
    ];
    assert.deepEqual(
      withUniqueNames(plannedRuns).map(({ name, label }) => [name, label]),
      [
        ['wan-1', 'wan-1'],
        ['wan-1-3', 'wan-1 (copy of a.yml)'],
        ['wan-1-2', 'wan-1-2'],
        ['wan-1-4', 'wan-1 (c.yml)'],
      ],
    );
  });
});
