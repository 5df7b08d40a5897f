import assert from 'node:assert/strict';
import { withOwnNames } from '../../../../src/runner/read/cells.ts';

describe('withUniqueNames', () => {
  it('gives runs with the same name separate directories', () => {
    const cellOf = (name, file) => ({ name, label: name, inputs: { scenario: { file } } });
    const cells = [
      cellOf('wan-1', 'a.yml'),
      cellOf('wan-1', 'copy of a.yml'),
      cellOf('wan-1-2', 'b.yml'),
      cellOf('wan-1', 'c.yml'),
    ];
    assert.deepEqual(
      withOwnNames(cells).map(({ name, label }) => [name, label]),
      [
        ['wan-1', 'wan-1'],
        ['wan-1-3', 'wan-1 (copy of a.yml)'],
        ['wan-1-2', 'wan-1-2'],
        ['wan-1-4', 'wan-1 (c.yml)'],
      ],
    );
  });
});
