import { strict as assert } from 'node:assert';
import { closeSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runBuildCommand } from '../../../../src/experiment/kernel/build/build-command.ts';

describe('runBuildCommand', () => {
  let cwd = '';
  let lock = -1;
  const run = (script: string): Promise<void> =>
    runBuildCommand(['sh', '-c', script], { cwd, lockFd: lock, log: join(cwd, 'log') });

  beforeEach(() => {
    cwd = mkdtempSync(join(tmpdir(), 'build-command-'));
    lock = openSync(cwd, 'r');
  });

  afterEach(() => {
    closeSync(lock);
    rmSync(cwd, { recursive: true, force: true });
  });

  it('reports its first error, not an error of an earlier command', async () => {
    await run('echo "old.c:1: error: earlier"');
    await assert.rejects(run('echo start; echo "new.c:2: error: cause" >&2; echo end; exit 2'), {
      code: 'cannot-run-here',
      message: 'sh failed (exit 2): new.c:2: error: cause\nstart\nend',
    });
  });

  it('reports an interruption, also through a shell around the command', async () => {
    for (const script of ['kill -TERM $$', 'exit 130', 'exit 129'])
      await assert.rejects(run(script), { code: 'interrupted' });
  });

  it('reports SIGKILL as a failure, because the OOM killer sends it', async () => {
    await assert.rejects(run('kill -KILL $$'), { code: 'cannot-run-here' });
  });
});
