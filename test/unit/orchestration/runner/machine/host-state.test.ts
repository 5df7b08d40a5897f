import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  withoutUnrelatedChanges,
  hashHostState,
  SandboxProcessTracker,
  readHostState,
  readProcessBaseline,
  readStateAfterRun,
} from '../../../../../src/orchestration/runner/machine/host-state.ts';
import { descendants, listProcesses } from '../../../../../src/base/linux/process/processes.ts';

describe('the leftovers of a run', () => {
  it('finds none if nothing changed', async () => {
    const before = await readHostState('/nowhere');
    const { leftovers, state } = await readStateAfterRun(before, '/nowhere', undefined);
    assert.deepEqual(leftovers, []);
    assert.equal(hashHostState(withoutUnrelatedChanges(before, state)), hashHostState(before));
  });

  it('ignores names that another program removed during the run', async () => {
    const after = await readHostState('/nowhere');
    for (const kind of ['files', 'mounts', 'namespaces', 'interfaces'] as const) {
      const before = { ...after, [kind]: [...after[kind], 'chaos-other-program'] };
      assert.equal(hashHostState(withoutUnrelatedChanges(before, after)), hashHostState(before), kind);
      assert.notEqual(hashHostState(withoutUnrelatedChanges(after, before)), hashHostState(after), kind);
    }
  });

  it('reports a remaining chaos temporary directory', async () => {
    const before = await readHostState('/nowhere');
    const path = mkdtempSync(join(tmpdir(), 'chaos-'));
    try {
      const { leftovers } = await readStateAfterRun(before, '/nowhere', undefined);
      assert.deepEqual(leftovers, [`file ${path}`]);
    } finally {
      rmSync(path, { recursive: true });
    }
  });

  it('finds a process that left its parent and its session', async () => {
    const baseline = readProcessBaseline('embedded');
    // The shell starts a background process in a new session and exits, like a daemon.
    const shell = spawn('sh', ['-c', 'setsid sleep 30 & read line'], {
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    const tracker = new SandboxProcessTracker(shell.pid ?? 0, baseline);
    const sleepPid = await waitForProcess(shell.pid ?? 0, 'sleep');
    tracker.scan();
    shell.stdin.end('\n');
    await once(shell, 'exit');
    try {
      assert.deepEqual(
        tracker.listRemainingProcesses().map(({ pid }) => pid),
        [sleepPid],
      );
    } finally {
      process.kill(sleepPid, 'SIGKILL');
    }
    await waitForExit(sleepPid);
    assert.deepEqual(tracker.listRemainingProcesses(), []);
  });
});

async function waitForProcess(root: number, command: string): Promise<number> {
  for (;;) {
    const found = descendants(root, listProcesses()).find((entry) => entry.command === command);
    if (found !== undefined) return found.pid;
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

async function waitForExit(pid: number): Promise<void> {
  while (listProcesses().some((entry) => entry.pid === pid && entry.state !== 'Z')) {
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}
