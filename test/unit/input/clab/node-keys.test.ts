import assert from 'node:assert/strict';
import { nodeKeys, LAB_FILE_DRIVERS } from '../../../../src/input/clab/node-keys.ts';
import { drivers } from '../../../../src/lab/drivers/registry.ts';

describe('the table of node keys', () => {
  it('covers every driver that starts labs from files', () => {
    // An attached lab was started by containerlab.
    const labFileDrivers = Object.keys(drivers).filter((name) => name !== 'attach');
    assert.deepEqual([...LAB_FILE_DRIVERS].sort(), labFileDrivers.sort());
  });

  for (const [key, supportByDriver] of Object.entries(nodeKeys)) {
    for (const driver of LAB_FILE_DRIVERS) {
      const support = supportByDriver[driver];
      if (!('ignoredNote' in support)) continue;
      it(`${key}: explains why ${driver} ignores it and gives a remedy`, () => {
        assert.match(support.ignoredNote, /^[^.]{10,}; [^.]{8,}[^.]$/);
      });
    }
  }
});
