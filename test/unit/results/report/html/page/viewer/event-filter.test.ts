import assert from 'node:assert/strict';
import {
  findLineIndex,
  filterEventLines,
} from '../../../../../../../src/results/report/html/page/viewer/event-filter.ts';

const lines = [
  { t: 1, kind: 'frame', text: 'r1:eth1 -> r10:eth1  OSPF hello' },
  { t: 2, kind: 'frame', text: 'r10:eth2 -> r1-b:eth1  OSPF hello' },
  { t: 2, kind: 'fault', text: 'cut on' },
  { t: 3, kind: 'daemon', node: 'r1', text: 'ospfd: neighbour is down' },
  { t: 4, kind: 'signal', text: 'core.state["r1","r2"] = full' },
] as const;
const allKinds = new Set(['frame', 'fault', 'daemon', 'signal', 'run'] as const);

describe('the event filter', () => {
  it('keeps the lines that mention a node or belong to it, and all fault lines', () => {
    const forNode = (node: string) => filterEventLines(lines, { kinds: allKinds, node, search: '' });
    assert.deepEqual(forNode('r1'), [lines[0], lines[2], lines[3], lines[4]]);
    assert.deepEqual(forNode('r1-b'), [lines[1], lines[2]]);
    assert.deepEqual(forNode('r.*'), [lines[2]]);
    assert.deepEqual(forNode(''), lines);
  });

  it('filters by kind and search text', () => {
    const kinds = new Set(['frame', 'daemon'] as const);
    const found = filterEventLines(lines, { kinds, node: '', search: 'OSPF' });
    assert.deepEqual(found, [lines[0], lines[1], lines[3]]);
  });

  it('finds the first line at or after a time', () => {
    assert.deepEqual(
      [0, 1, 2, 2.5, 9].map((ms) => findLineIndex(lines, ms)),
      [0, 0, 1, 3, 5],
    );
  });
});
