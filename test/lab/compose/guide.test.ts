import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { packageRoot } from '../../../src/experiment/kernel/package-paths.ts';
import { useTempDirectory } from '../../scratch.ts';
import { assertOutputMatches, codeBlocks } from '../run/documented-output.ts';
import { REDIS_IMAGES } from './redis-image.ts';
import { useTestImages } from './test-images.ts';

describe('the guide for Compose files @extended', () => {
  const directory = useTempDirectory();
  const store = useTestImages(REDIS_IMAGES);

  it('finds the lost writes, and passes after the fix', () => {
    const blocks = codeBlocks('docs/guides/compose.md');
    const env = { ...process.env, ...store().env, NODE: process.execPath, MAIN: join(packageRoot, 'dist/cli/main.js') };
    const exitCodes = blocks.flatMap(({ language, code }, index) => {
      if (language !== 'sh') return [];
      const script = `set -e; exec 2>&1; chaos() { "$NODE" "$MAIN" "$@"; }\n${code}`;
      const { status, stdout } = spawnSync('bash', ['-c', script], { cwd: directory.path(), encoding: 'utf8', env });
      if (blocks[index + 1].language === 'text') assertOutputMatches(stdout, blocks[index + 1].code);
      return status;
    });
    assert.deepEqual(exitCodes, [0, 0, 1, 0]);
  });
});
