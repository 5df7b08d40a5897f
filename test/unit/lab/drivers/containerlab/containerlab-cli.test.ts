import assert from 'node:assert/strict';
import { parseContainerList } from '../../../../../src/lab/drivers/containerlab/containerlab-cli.ts';

const CONTAINER = { lab_name: 'x', name: 'clab-x-a', container_id: '0a', image: 'i', state: 'running' };
const OTHER_LAB_CONTAINER = { ...CONTAINER, lab_name: 'y', name: 'clab-y-a' };
const EXPECTED = [{ name: 'clab-x-a', id: '0a', state: 'running' }];

describe('parseContainerList', () => {
  it('reads a map of labs (0.68 and later)', () => {
    assert.deepEqual(parseContainerList(JSON.stringify({ x: [CONTAINER], y: [OTHER_LAB_CONTAINER] }), 'x'), EXPECTED);
  });

  it('reads a single list of containers (before 0.68)', () => {
    assert.deepEqual(
      parseContainerList(JSON.stringify({ containers: [CONTAINER, OTHER_LAB_CONTAINER] }), 'x'),
      EXPECTED,
    );
  });

  it('rejects other formats', () => {
    assert.throws(() => parseContainerList('{"x": [{"name": 1}]}', 'x'));
  });
});
