import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readUserFile } from '../../../../../src/orchestration/runner/read/read-lab.ts';
import { useTempDirectory } from '../../../../scratch.ts';

describe('readUserFile', () => {
  const directory = useTempDirectory();

  it('suggests a similar file, but not a directory', () => {
    const read = () => readUserFile(join(directory.path(), 'ring.yml'), 'the lab file');
    mkdirSync(join(directory.path(), 'rings.yml'));
    assert.throws(read, ({ code, hint }) => code === 'not-found' && !/did you mean/.test(hint ?? ''));
    writeFileSync(join(directory.path(), 'ring.yaml'), '');
    assert.throws(read, { hint: /did you mean .*ring\.yaml\?/ });
  });
});
