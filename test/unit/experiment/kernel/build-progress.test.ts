import { strict as assert } from 'node:assert';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  waitForBuild,
  readBuildProgress,
  BuildReporter,
  type BuildListener,
} from '../../../../src/experiment/kernel/build/build-progress.ts';
import { useTempDirectory } from '../../../scratch.ts';

const silentListener: BuildListener = { onStep: () => undefined };

describe('kernel build progress file', () => {
  const directory = useTempDirectory();
  const file = (): string => join(directory.path(), 'progress.json');

  it('is world-readable during the build, and removed afterwards', () => {
    const reported: string[] = [];
    const umask = process.umask(0o077);
    try {
      using build = new BuildReporter(directory.path(), 'r', {
        onStep: (line) => reported.push(line),
      });
      build.onStep('compiling');
      const progress = readBuildProgress(directory.path());
      assert.deepEqual([progress?.doing, progress?.recipe, progress?.pid], ['compiling', 'r', process.pid]);
      assert.equal(statSync(file()).mode & 0o777, 0o644);
    } finally {
      process.umask(umask);
    }
    assert.deepEqual(reported, ['compiling']);
    assert(!existsSync(file()));
    assert.equal(readBuildProgress(directory.path()), undefined);
  });

  it('is ignored after the build was killed', async () => {
    const build = spawn('sleep', ['1000']);
    const stat = readFileSync(`/proc/${build.pid}/stat`, 'utf8');
    const startTicks = stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19];
    const schema = 'chaos.kernel-progress/1';
    const leftover = {
      schema,
      recipe: 'r',
      pid: build.pid,
      startTicks,
      doing: 'compiling',
      beat: 7,
    };
    writeFileSync(file(), JSON.stringify(leftover));
    assert.equal(readBuildProgress(directory.path())?.beat, 7);
    const lines: string[] = [];
    const waited = waitForBuild(directory.path(), { onStep: (line) => lines.push(line) });
    build.kill('SIGKILL');
    await once(build, 'exit');
    assert.equal(await waited, 'ended');
    assert.deepEqual(lines, ['compiling']);
    // Another process has reused the PID.
    writeFileSync(file(), JSON.stringify({ ...leftover, pid: process.pid }));
    assert.equal(readBuildProgress(directory.path()), undefined);
    assert.equal(await waitForBuild(directory.path(), silentListener), 'ended');
  });
});
