import { chmodSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/**
 * Creates a temporary directory for each test, and removes it afterwards. Its parent is empty too, because chaos looks
 * for setup scripts in the parent of a lab's directory.
 */
export function useTempDirectory(): { readonly path: () => string } {
  let path = '';
  beforeEach(() => {
    path = join(mkdtempSync(join(tmpdir(), 'chaos-')), 'test');
    chmodSync(dirname(path), 0o755);
    mkdirSync(path, { mode: 0o700 });
  });
  afterEach(() => {
    rmSync(dirname(path), { recursive: true, force: true });
  });
  return { path: () => path };
}
