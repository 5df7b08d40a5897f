import assert from 'node:assert/strict';
import { createCutFormat, formatCut } from '../../src/plugins/probe/matrix/cut-format.ts';
import { assertDeclaredValues } from './signals.ts';

describe('state signal values', () => {
  const signal = { path: 'x.y', about: '', valueType: 'state', unit: '', resolutionNs: 1 };

  it('requires declared values or the free-text format', () => {
    assert.throws(() => assertDeclaredValues(signal), /must declare either/);
    const permissiveFormat = { about: 'anything', problemOf: () => undefined };
    assert.throws(() => assertDeclaredValues({ ...signal, format: permissiveFormat }), /accepts anything/);
    assertDeclaredValues({ ...signal, states: ['up', 'down'] });
    assertDeclaredValues({ ...signal, format: 'free-text' });
  });

  it('accepts every cut that a matrix of three nodes can report', () => {
    const nodes = ['n1', 'n10', 'N1'];
    const pairs = nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => ({ from, to })));
    for (let mask = 0; mask < 2 ** pairs.length; mask += 1) {
      const text = formatCut(pairs.filter((_, i) => mask & (1 << i)));
      assert.equal(createCutFormat(pairs).problemOf(text), undefined, text);
    }
  });
});
