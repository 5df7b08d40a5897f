import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { compareLayers } from '../../../../../src/orchestration/runner/attached/file-changes.ts';

describe('compareLayers', () => {
  it('lists added and modified files, but not an unchanged copy or the content of an ignored directory', () => {
    const root = mkdtempSync(join(tmpdir(), 'layers-'));
    const files = {
      'lower/etc/same': 'a',
      'lower/etc/edited': 'a',
      'upper/etc/same': 'a',
      'upper/etc/edited': 'ab',
      'upper/opt/new': '',
      'upper/run/pid': '',
    };
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text);
      utimesSync(join(root, path), 1, 1);
    }
    const changes = compareLayers(join(root, 'upper'), [join(root, 'lower')], (path) => path === '/run');
    rmSync(root, { recursive: true });
    assert.deepEqual(changes.map(({ Path, Kind }) => `${Kind} ${Path}`).sort(), [
      '0 /etc/edited',
      '1 /opt',
      '1 /opt/new',
      '1 /run',
    ]);
  });
});
