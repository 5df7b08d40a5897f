import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Creates a temporary directory for each test, and removes it afterwards. */
export function useTempDirectory(): { readonly path: () => string } {
  let path = '';
  beforeEach(() => {
    path = mkdtempSync(join(tmpdir(), 'chaos-test-'));
  });
  afterEach(() => {
    rmSync(path, { recursive: true, force: true });
  });
  return { path: () => path };
}
