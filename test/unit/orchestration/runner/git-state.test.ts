import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readGitState } from '../../../../src/orchestration/runner/provenance.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('readGitState', () => {
  const scratch = useTempDirectory();

  it('returns the commit and whether a tracked file has changed, or null without a commit', async () => {
    const directory = scratch.path();
    const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
    const git = (...args): string => execFileSync('git', [...identity, ...args], { cwd: directory, encoding: 'utf8' });
    git('init', '--quiet');
    writeFileSync(join(directory, '#tracked'), 'first');
    git('add', '.');
    assert.equal(await readGitState(directory), null);
    git('commit', '--quiet', '--message', 'First');
    const head = git('rev-parse', 'HEAD').trim();
    writeFileSync(join(directory, 'untracked'), '');
    assert.deepEqual(await readGitState(directory), { head, dirty: false });
    git('checkout', '--quiet', '--detach');
    writeFileSync(join(directory, '#tracked'), 'changed');
    assert.deepEqual(await readGitState(directory), { head, dirty: true });
  });
});
