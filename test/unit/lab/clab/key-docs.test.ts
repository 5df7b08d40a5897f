import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { format, resolveConfig } from 'prettier';
import { renderLabKeyDocs } from '../../../../src/lab/clab/key-docs.ts';
import { nodeKeys, LAB_FILE_DRIVERS } from '../../../../src/lab/clab/node-keys.ts';
import { drivers } from '../../../../src/lab/registry.ts';

describe('lab key reference', () => {
  it('matches docs/reference/lab-keys.md (CHAOS_UPDATE_DOCS=1 updates it)', async () => {
    const file = new URL('../../../../docs/reference/lab-keys.md', import.meta.url).pathname;
    const style = (await resolveConfig(file)) ?? {};
    const formatted = await format(renderLabKeyDocs(), { ...style, filepath: file });
    if (process.env['CHAOS_UPDATE_DOCS'] !== undefined) writeFileSync(file, formatted);
    assert.equal(readFileSync(file, 'utf8'), formatted);
  });

  it('has a column for every driver that starts labs from files', () => {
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
