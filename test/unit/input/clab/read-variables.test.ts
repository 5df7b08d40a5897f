import assert from 'node:assert/strict';
import { readVariables } from '../../../../src/input/clab/read-variables.ts';

const read = (text) => readVariables(text, 'x.clab_vars.yml');

describe('readVariables', () => {
  it('returns the values that Go reads', () => {
    const text = 'a: 010\nb: 1_0\nc: 0x10\nd: yes\ne: "010"\nf: 1.50\ng: [1, {h: n}]\ni:\n';
    assert.deepEqual(read(text), {
      a: 8,
      b: 10,
      c: 16,
      d: true,
      e: '010',
      f: 1.5,
      g: [1, { h: false }],
      i: undefined,
    });
  });

  it('accepts a file without variables', () => {
    for (const text of ['', '\uFEFF# nothing yet\r\n\r\n', '---\n', '{}']) {
      assert.deepEqual(read(text) ?? {}, {}, JSON.stringify(text));
    }
  });

  it('rejects a file that is not a map', () => {
    for (const text of ['- a\n', 'a\n']) {
      assert.throws(() => read(text), {
        code: 'invalid',
        problems: [
          {
            position: { file: 'x.clab_vars.yml', line: 1, column: 1 },
            message: 'the variables must be a map',
            expected: 'name: value',
          },
        ],
      });
    }
  });
});
