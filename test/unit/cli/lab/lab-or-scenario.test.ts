import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isLabFile } from '../../../../src/orchestration/runner/read/is-lab-file.ts';
import { useTempDirectory } from '../../../scratch.ts';

const LAB = 'name: x\ntopology:\n  nodes: { a: { kind: linux } }\n';

describe('isLabFile', () => {
  const directory = useTempDirectory();
  const isLab = (text) => {
    const path = join(directory.path(), 'file');
    writeFileSync(path, text);
    return isLabFile(path);
  };

  it('recognizes the topology key in any formatting and encoding', () => {
    for (const text of [
      LAB,
      LAB.replaceAll(/^/gm, '  '),
      LAB.replace('topology', '"topology" '),
      JSON.stringify({ name: 'x', topology: { nodes: {} } }, undefined, '\t'),
      Buffer.from(`\uFEFF${LAB}`, 'utf16le'),
    ])
      assert.equal(isLab(text), true, text.toString());
  });

  it('rejects a file that only mentions a topology in a string', () => {
    assert.equal(isLab('name: x\nabout: "topology: a ring"\nlab: x\n'), false);
  });
});
