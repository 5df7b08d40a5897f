import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { distDirectory } from '../../src/kernel/package-paths.ts';
import { compileBundle } from '../../src/linux/process/load-bundle.ts';

const PROGRAMS = ['commands.js', 'engine/engine-main.js', 'undo/watchdog-main.js'];

describe('the built programs', () => {
  for (const program of PROGRAMS) {
    it(`${program} finds all modules that it imports`, () => {
      // Files from earlier builds may still exist, so check only those that are imported.
      const found = new Set([join(distDirectory(), program)]);
      for (const path of found) {
        assert.ok(existsSync(path), path);
        const text = readFileSync(path, 'utf8');
        for (const [, next = ''] of text.matchAll(/\b(?:from|import|IMPORT)\s*\(?"(\.[^"]+\.js)"/g)) {
          found.add(join(dirname(path), next));
        }
      }
      assert.ok(found.size > 4);
    });
  }

  it('loads the commands from the code cache', () => {
    assert.equal(compileBundle(join(distDirectory(), 'commands.js')).cachedDataRejected, false);
  });
});
