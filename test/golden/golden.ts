import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const here = dirname(fileURLToPath(import.meta.url));

/**
 * Compares text with a file under test/golden. With UPDATE_GOLDEN=1 it writes the file instead, so that you can review
 * the diff.
 */
export function assertGolden(name: string, text: string): void {
  const path = join(here, name);
  if (process.env['UPDATE_GOLDEN'] === '1') {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    return;
  }
  assert.ok(existsSync(path), `${name} does not exist. Set UPDATE_GOLDEN=1 to create it.`);
  assert.equal(text, readFileSync(path, 'utf8'), `${name} differs. Set UPDATE_GOLDEN=1 if the change is intended.`);
}
