import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { distDirectory } from '../../src/kernel/package-paths.ts';

const PROGRAMS = ['cli/dispatch.js', 'engine/engine-main.js', 'undo/watchdog-main.js'];

describe('the built programs', () => {
  for (const program of PROGRAMS) {
    it(`${program} finds all modules that it imports`, () => {
      // Files from earlier builds may still exist, so check only those that are imported.
      const found = new Set([join(distDirectory(), program)]);
      for (const path of found) {
        assert.ok(existsSync(path), path);
        const text = readFileSync(path, 'utf8');
        for (const [, next = ''] of text.matchAll(/\b(?:from|import)\s*\(?"(\.[^"]+\.js)"/g)) {
          found.add(join(dirname(path), next));
        }
      }
      assert.ok(found.size > 4);
    });
  }
});
