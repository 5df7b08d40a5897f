import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createImportCommand } from '../../../../src/lab/image/transfer/import-source.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('createImportCommand', () => {
  const { path } = useTempDirectory();

  it('says that a truncated archive is damaged', async () => {
    writeFileSync(join(path(), 'layer'), Buffer.alloc(50_000));
    writeFileSync(join(path(), 'cut.tar'), execFileSync('tar', ['-c', 'layer'], { cwd: path() }).subarray(0, 20_000));
    await assert.rejects(createImportCommand(join(path(), 'cut.tar'), undefined), /is damaged: the archive ends early/);
  });

  for (const member of ['index.json', 'manifest.json']) {
    it(`rejects an archive or a layout with a damaged ${member} @slow`, async () => {
      const damaged = [
        '{"manifests":[{"med',
        '',
        'null',
        '7',
        '[]',
        '[null]',
        '{"manifests":[null]}',
        '[{"RepoTags":7}]',
      ];
      for (const text of damaged) {
        writeFileSync(join(path(), member), text);
        execFileSync('tar', ['-cf', 'image.tar', member], { cwd: path() });
        for (const source of [path(), join(path(), 'image.tar')]) {
          await assert.rejects(createImportCommand(source, undefined), { code: 'invalid' }, text);
        }
      }
    });
  }
});
