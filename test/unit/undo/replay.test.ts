import assert from 'node:assert/strict';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { argvOf, listProcesses, readProcess } from '../../../src/host/processes.ts';
import { ActingRuns, isActing, readRun } from '../../../src/undo/acting-runs.ts';
import { endSession } from '../../../src/undo/end-session.ts';
import { journalFile, JournalBusy } from '../../../src/undo/journal-file.ts';
import { UndoJournal, type UndoScope } from '../../../src/undo/journal.ts';
import { replayJournal, stepsLeftIn } from '../../../src/undo/replay.ts';
import type { ProcessMark, UndoAct } from '../../../src/undo/undo-act.ts';
import { undoRun } from '../../../src/undo/undo-run.ts';

const never = new AbortController().signal;
const canEnterNamespaces = process.getuid?.() === 0;

describe('replayJournal', () => {
  let directory = '';
  let path = '';
  const at = (name: string): string => join(directory, name);
  const made = (): string[] => readdirSync(directory).filter((name) => name.startsWith('chaos-'));
  const states = (): string[] =>
    readFileSync(path, 'utf8')
      .split('\n')
      .flatMap((line) => /"id":(\d+).*"state":"([a-z-]+)"/.exec(line)?.slice(1, 3).join(' ') ?? []);

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'replay-'));
    path = at('undo.ndjson');
  });
  afterEach(() => {
    rmSync(directory, { recursive: true, force: true });
  });

  /** Makes a directory that undoing removes. */
  async function make(scope: UndoScope, name: string, undo?: UndoAct): Promise<void> {
    await scope.step({
      about: `remove ${name}`,
      act: () => {
        mkdirSync(at(name));
      },
      undo: undo ?? { do: 'remove-directories', paths: [at(name)] },
    });
  }

  /** What an engine that is killed then leaves behind. */
  async function leave(
    body: (scope: UndoScope, journal: UndoJournal) => Promise<void>,
  ): Promise<void> {
    const file = journalFile(path);
    const journal = new UndoJournal(file, () => Promise.resolve(''));
    await body(journal.scope('cut', never), journal);
    file.close();
  }

  it('undoes the remaining steps once, in reverse order', async () => {
    await leave(async (scope, journal) => {
      await make(journal.scope('over', never), 'chaos-over');
      await make(scope, 'chaos-a');
      await make(scope, 'chaos-b');
      await journal.undo('over');
    });
    assert.deepEqual(
      stepsLeftIn(path).map(({ about }) => about),
      ['remove chaos-b', 'remove chaos-a'],
    );
    const { undone, failures } = await replayJournal(path);
    assert.deepEqual(undone, [`${at('chaos-b')} removed`, `${at('chaos-a')} removed`]);
    assert.deepEqual(failures, []);
    // the engine has undone that, as far as the journal knows
    assert.deepEqual(made(), ['chaos-over']);
    assert.deepEqual(states().slice(-4), ['3 undoing', '3 undone', '2 undoing', '2 undone']);
    const lines = states().length;
    assert.deepEqual(await replayJournal(path), { undone: [], failures: [] });
    assert.equal(states().length, lines);
  });

  it('does nothing if there is no journal', async () => {
    const { undone, failures } = await replayJournal(path);
    assert.deepEqual([...undone, ...failures], []);
  });

  it('reads a journal that is truncated at any point', async () => {
    await leave(async (scope) => {
      await make(scope, 'chaos-a');
      await make(scope, 'chaos-b');
    });
    const whole = readFileSync(path);
    const secondPlanned = whole.indexOf('{"id":2');
    for (let bytes = secondPlanned; bytes < whole.length; bytes += 7) {
      for (const name of ['chaos-a', 'chaos-b']) mkdirSync(at(name), { recursive: true });
      rmSync(path);
      appendFileSync(path, whole.subarray(0, bytes), { mode: 0o600 });
      const { failures } = await replayJournal(path);
      assert.deepEqual(failures, []);
      const isPlanned = bytes >= whole.indexOf('\n', secondPlanned);
      assert.deepEqual(made(), isPlanned ? [] : ['chaos-b'], `truncated at ${bytes}`);
      assert.equal(stepsLeftIn(path).length, 0);
    }
  });

  it('continues after a failure, and keeps the failed step in the journal', async () => {
    await leave(async (scope) => {
      await make(scope, 'chaos-a');
      await make(scope, 'chaos-b', { do: 'start-service', node: 'r1', service: 'zebra' });
      await make(scope, 'chaos-c');
    });
    const { failures } = await replayJournal(path);
    assert.deepEqual(failures, [
      'remove chaos-b: start-service: only the original engine process could undo this, and it has exited',
    ]);
    assert.deepEqual(made(), ['chaos-b']);
    assert.deepEqual(
      stepsLeftIn(path).map(({ id }) => id),
      [2],
    );
    assert.equal((await replayJournal(path)).failures.length, 1);
  });

  it('applies a timeout per step and a total timeout', async function () {
    if (!canEnterNamespaces) this.skip();
    const slow = await started('sh', ['-c', 'trap "" TERM; while :; do sleep 1; done']);
    const node = { name: 'r1', init: slow.mark };
    try {
      await leave(async (scope) => {
        await make(scope, 'chaos-a');
        const argv = ['sleep', '60'];
        await make(scope, 'chaos-b', { do: 'run', node, argv, rc: 0 });
      });
      const { failures } = await replayJournal(path, { stepBudgetMs: 100 });
      assert.deepEqual(failures, ['remove chaos-b: the undo timed out after 0.1 s']);
      assert.deepEqual(made(), ['chaos-b']);
      const none = await replayJournal(path, { budgetMs: 0 });
      assert.deepEqual(none.failures, [
        'remove chaos-b: skipped because the cleanup ran out of time',
      ]);
    } finally {
      slow.child.kill('SIGKILL');
    }
  });

  it('waits for a concurrent replay', async () => {
    await leave(async (scope) => {
      for (const name of ['a', 'b', 'c']) await make(scope, `chaos-${name}`);
    });
    const both = await Promise.all([replayJournal(path), replayJournal(path)]);
    assert.deepEqual(both.map(({ undone }) => undone.length).sort(), [0, 3]);
    assert.deepEqual(made(), []);
  });

  it('does not touch the journal of a running engine', async () => {
    const file = journalFile(path);
    const journal = new UndoJournal(file, () => Promise.resolve(''));
    await make(journal.scope('cut', never), 'chaos-a');
    await assert.rejects(replayJournal(path, { budgetMs: 100 }), JournalBusy);
    assert.deepEqual(made(), ['chaos-a']);
    file.close();
    await replayJournal(path);
    assert.deepEqual(made(), []);
  });

  it('finds a node by its init process, and ignores a reused PID', async function () {
    if (!canEnterNamespaces) this.skip();
    const one = await started('sleep', ['60']);
    const touch = ['touch', at('ran')];
    const run = (init: ProcessMark): UndoAct => {
      return { do: 'run', node: { name: 'r1', init }, argv: touch, rc: 0 };
    };
    const other = { ...one.mark, startTicks: `${one.mark.startTicks}0` };
    try {
      await leave((scope) => make(scope, 'chaos-a', run(other)));
      assert.deepEqual((await replayJournal(path)).undone, ['r1: no longer exists']);
      assert.equal(existsSync(at('ran')), false);
      await leave((scope) => make(scope, 'chaos-b', run(one.mark)));
      assert.deepEqual((await replayJournal(path)).undone, [`r1: ${touch.join(' ')}`]);
      assert.equal(existsSync(at('ran')), true);
    } finally {
      one.child.kill('SIGKILL');
    }
    await leave((scope) => make(scope, 'chaos-c', run(one.mark)));
    await once(one.child, 'exit');
    assert.deepEqual((await replayJournal(path)).undone, ['r1: no longer exists']);
  });

  it('accepts a failing undo command if the engine died during that step', async function () {
    if (!canEnterNamespaces) this.skip();
    const one = await started('sleep', ['60']);
    const undo: UndoAct = {
      ...{ do: 'run', node: { name: 'r1', init: one.mark }, argv: ['false'], rc: 0 },
    };
    try {
      await leave((scope) => make(scope, 'chaos-a', undo));
      assert.equal((await replayJournal(path)).failures.length, 1);
      assert.equal((await replayJournal(path)).failures.length, 1);
      const whole = readFileSync(path, 'utf8');
      // as if it had ended before the act did, and before its undoing did
      for (const end of ['"planned"', '"undoing"']) {
        truncateSync(path, 0);
        appendFileSync(path, whole.slice(0, whole.indexOf('\n', whole.indexOf(end)) + 1));
        const { undone, failures } = await replayJournal(path);
        assert.deepEqual(failures, []);
        assert.match(
          undone.join(),
          /the engine died during this step, and the undo command reported: r1: false: exit code 1/,
        );
      }
    } finally {
      one.child.kill('SIGKILL');
    }
  });

  it('fails if a restarted program exits shortly afterwards', async function () {
    if (!canEnterNamespaces) this.skip();
    const one = await started('sleep', ['60']);
    const argv = ['sleep', `96.${String(process.pid)}`];
    const isIt = ({ pid }: { readonly pid: number }): boolean => argvOf(pid).join() === argv.join();
    const killer = setInterval(() => {
      const found = listProcesses().find(isIt);
      // it has been seen to run by then, or hasn't: it was not started again either way
      if (found !== undefined) setTimeout(() => kill(found.pid), 300);
    }, 100);
    try {
      await leave(async (scope) => {
        await scope.step({
          about: 'start sleep',
          act: () => undefined,
          undo: {
            do: 'start-programs',
            node: { name: 'r1', init: one.mark },
            programs: [{ command: 'sleep', argv, env: [], directory: '/' }],
          },
        });
      });
      const { undone, failures } = await replayJournal(path);
      assert.deepEqual(undone, []);
      assert.match(
        failures.join(),
        /^start sleep: r1: sleep .*(is no longer running|failed to restart)$/,
      );
      assert.equal(stepsLeftIn(path).length, 1);
    } finally {
      clearInterval(killer);
      one.child.kill('SIGKILL');
    }
  });

  it('unregisters a run once it is fully undone, and records the cleanup in its host log', async () => {
    const runs = new ActingRuns(at('runs'));
    const { mark, child } = await started('sleep', ['60']);
    const run = { runDirectory: directory, runner: mark, engine: null };
    const file = runs.add(run);
    assert.deepEqual(
      runs.list().map((each) => each.run),
      [run],
    );
    assert.equal(isActing(run), true);
    child.kill('SIGKILL');
    await once(child, 'exit');
    assert.equal(isActing(run), false);
    await leave((scope) =>
      make(scope, 'chaos-a', { do: 'start-service', node: 'r1', service: 'zebra' }),
    );
    await undoRun(file, run, 'cleanup');
    assert.deepEqual(readRun(file), run);
    await leave((scope) => make(scope, 'chaos-b'));
    await undoRun(file, run, 'watchdog');
    assert.equal(readRun(file), undefined);
    const log = readFileSync(at('host.ndjson'), 'utf8').trimEnd().split('\n');
    assert.deepEqual(
      log.map((line) => (JSON.parse(line) as { by: string }).by),
      ['cleanup', 'watchdog'],
    );
  });

  it('neither executes nor writes files that another user controls', async function () {
    if (process.getuid?.() !== 0) this.skip();
    const runs = new ActingRuns(at('runs'));
    const runner = { pid: 1, startTicks: '0', command: 'node' };
    const run = { runDirectory: directory, runner, engine: null };
    const file = runs.add(run);
    await leave((scope) => make(scope, 'chaos-a'));
    chownSync(path, 65534, 65534);
    symlinkSync(at('elsewhere'), at('host.ndjson'));
    assert.throws(
      () => stepsLeftIn(path),
      /cannot use .*undo.ndjson: it is a file owned by user nobody/,
    );
    const { undone, failures } = await undoRun(file, run, 'cleanup');
    assert.deepEqual(undone, []);
    assert.match(
      failures.join('\n'),
      /undo.ndjson: it is a file .*\n.*host.ndjson: it is a link owned by user root/,
    );
    assert.deepEqual(made(), ['chaos-a']);
    assert.equal(existsSync(at('elsewhere')), false);
    assert.deepEqual(readRun(file), run);
  });

  it('registers a run while another process removes its last one', async () => {
    const program = fileURLToPath(new URL('./programs/register-and-forget.ts', import.meta.url));
    const argv = ['--import', 'tsx', program, at('runs')];
    const both = [1, 2].map(() => spawn(process.execPath, argv, { stdio: 'inherit' }));
    const codes = await Promise.all(both.map((child) => once(child, 'exit')));
    assert.deepEqual(codes, [
      [0, null],
      [0, null],
    ]);
    assert.equal(existsSync(at('runs')), false);
  });

  it("ends all processes of the engine's session, and no others", async () => {
    const script = 'sleep 60 & sleep 60 & echo up; wait';
    const engine = spawn('sh', ['-c', script], {
      detached: true,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const other = await started('sleep', ['60']);
    await once(engine.stdout, 'data');
    const leader = readProcess(engine.pid ?? 0);
    assert(leader !== undefined);
    engine.kill('SIGKILL');
    await once(engine, 'exit');
    await endSession({ ...leader, startTicks: `${leader.startTicks}0` });
    const left = (): number =>
      listProcesses().filter(
        ({ session, state }) => session === leader.pid && !['Z', 'X'].includes(state),
      ).length;
    assert.equal(left(), 2);
    await endSession(leader);
    assert.equal(left(), 0);
    assert.equal(other.child.exitCode, null);
    other.child.kill('SIGKILL');
  });
});

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // it was killed before
  }
}

async function started(
  program: string,
  args: readonly string[],
): Promise<{ readonly child: ChildProcess; readonly mark: ProcessMark }> {
  const child = spawn(program, args, { stdio: 'ignore' });
  await once(child, 'spawn');
  const seen = readProcess(child.pid ?? 0);
  assert(seen !== undefined);
  const { pid, startTicks, command } = seen;
  return { child, mark: { pid, startTicks, command } };
}
