import assert from 'node:assert/strict';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { lockRunDirectory } from '../../src/orchestration/runner/directory/run-directory.ts';
import { flakyWanRun } from '../golden/flaky-wan-run.ts';
import { useTempDirectory } from '../scratch.ts';
import { runInProcess } from './chaos.ts';

describe('chaos why', () => {
  const { path } = useTempDirectory();
  const stored = flakyWanRun(1);
  const failedCheck = 'the tree never loops';

  /** Stores the sample run with the given changes, expects `chaos why` to reject it, and returns the stderr. */
  async function errorFor(args, { events = stored.events, ...changes } = {}) {
    writeFileSync(join(path(), 'run.json'), JSON.stringify({ ...stored.run, ...changes }));
    writeFileSync(join(path(), 'events.ndjson'), events);
    writeFileSync(join(path(), 'host.ndjson'), stored.host);
    const { code, stderr } = await runInProcess(['why', path(), ...args]);
    assert.equal(code, 64, stderr);
    assert.ok(!existsSync(join(path(), '.why/1')));
    return stderr;
  }

  it('requires a failed check', async () => {
    assert.match(
      await errorFor([]),
      /2 failed checks and 1 expected failure; specify which check to explain\n.*"the tree never loops"/,
    );
    assert.match(await errorFor(['the tree nevr loops']), /did you mean "the tree never loops"\?/);
    assert.match(await errorFor(['settled']), /"settled" passed in this run/);
  });

  it('requires at least three tries', async () => {
    assert.match(await errorFor([failedCheck, '--tries', '2']), /--tries: must be at least 3/);
  });

  it('rejects runs that cannot be repeated', async () => {
    assert.match(await errorFor([failedCheck], { driver: 'attach' }), /it used an existing lab/);
    assert.match(await errorFor([failedCheck], { pauseAt: 'deaf' }), /changed manually/);
    assert.match(
      await errorFor([failedCheck], { events: stored.events.slice(0, 50_000) }),
      /did not complete \(the log is truncated: .*; its last event is at [\d.]+ m?s\)/,
    );
  });

  it('rejects a check that reads a guard', async () => {
    const renameToGuard = (text) => text.replaceAll('tree.roots', 'guard.roots');
    const plan = JSON.parse(renameToGuard(JSON.stringify(stored.run.plan)));
    assert.match(
      await errorFor([failedCheck], { plan, events: renameToGuard(stored.events) }),
      /the check reads guard\.roots/,
    );
  });

  it('does not touch the runs of another chaos why', async () => {
    mkdirSync(join(path(), '.why/2'), { recursive: true });
    using _lock = lockRunDirectory(join(path(), '.why'));
    assert.match(await errorFor([failedCheck]), /another 'chaos why' command is running/);
    assert.ok(existsSync(join(path(), '.why/2')));
  });
});
