import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createImportCommand } from '../../../src/image/transfer/import-source.ts';
import { useTempDirectory } from '../../scratch.ts';

describe('createImportCommand', () => {
  const { path } = useTempDirectory();

  for (const member of ['index.json', 'manifest.json']) {
    it(`rejects an archive or a layout with a damaged ${member}`, async () => {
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
