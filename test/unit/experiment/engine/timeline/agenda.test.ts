import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { Agenda } from '../../../../../src/experiment/engine/timeline/agenda.ts';

/** A clock that the test advances explicitly. */
class ManualClock {
  #nowNs = 0;
  readonly #sleepers = new Set<() => void>();

  readonly sleepUntil = async (atNs: number, signal: AbortSignal): Promise<void> => {
    await new Promise<void>((resolve, reject) => {
      const check = (): void => {
        if (this.#nowNs >= atNs) resolve();
      };
      this.#sleepers.add(check);
      signal.throwIfAborted();
      signal.addEventListener('abort', () => {
        reject(signal.reason as Error);
      });
      check();
    });
  };

  async advanceTo(nowNs: number): Promise<void> {
    this.#nowNs = nowNs;
    for (const check of this.#sleepers) check();
    await sleep(1);
  }
}

const neverAborted = new AbortController().signal;

describe('Agenda', () => {
  let clock: ManualClock;
  let agenda: Agenda<string>;
  const lines: string[] = [];
  const finishByTask = new Map<string, () => void>();
  /** Logs the start and the end of a task. The task runs until the test calls its entry in `finishByTask`. */
  const runTask = async (task: string, atNs: number): Promise<void> => {
    lines.push(`${task} ${String(atNs)}`);
    await new Promise<void>((resolve) => finishByTask.set(task, resolve));
    lines.push(`${task} done`);
  };
  const schedule = (...tasks: readonly (readonly [string, number])[]): void => {
    agenda.plan(tasks.map(([key, atNs]) => ({ key, atNs, task: key })));
  };

  beforeEach(() => {
    clock = new ManualClock();
    agenda = new Agenda(clock.sleepUntil);
    lines.length = 0;
    finishByTask.clear();
  });

  it('starts each task once and on time, without waiting for others', async () => {
    schedule(['slow', 1], ['next', 2]);
    const running = agenda.run(runTask, neverAborted);
    await clock.advanceTo(2);
    assert.deepEqual(lines, ['slow 1', 'next 2']);
    schedule(['slow', 1], ['next', 2], ['last', 3]);
    agenda.finish();
    await clock.advanceTo(3);
    assert.deepEqual(lines.slice(2), ['last 3']);
    for (const end of finishByTask.values()) end();
    await running;
    assert.deepEqual(lines.slice(3).sort(), ['last done', 'next done', 'slow done']);
  });

  it('is done when all tasks have finished, and notifies the listener', async () => {
    let notifications = 0;
    agenda = new Agenda(clock.sleepUntil, () => {
      notifications += agenda.isDone ? 1 : 0;
    });
    schedule(['only', 1]);
    const running = agenda.run(runTask, neverAborted);
    assert.equal(agenda.isDone, false);
    await clock.advanceTo(1);
    assert.equal(agenda.isDone, false);
    finishByTask.get('only')?.();
    await clock.advanceTo(1);
    assert.deepEqual([agenda.isDone, notifications], [true, 1]);
    agenda.finish();
    await running;
  });

  it('replaces the schedule', async () => {
    schedule(['late', 9]);
    const running = agenda.run(runTask, neverAborted);
    await clock.advanceTo(1);
    schedule(['early', 1]);
    await clock.advanceTo(1);
    finishByTask.get('early')?.();
    agenda.finish();
    await running;
    assert.deepEqual(lines, ['early 1', 'early done']);
  });

  it('rejects on the first failure or on abort, while other tasks are still running', async () => {
    schedule(['slow', 1], ['bad', 2]);
    const failing = agenda.run(
      (task, atNs) => (task === 'bad' ? Promise.reject(new Error('task failed')) : runTask(task, atNs)),
      neverAborted,
    );
    const failed = assert.rejects(failing, /^Error: task failed$/);
    await clock.advanceTo(2);
    await failed;
    const abort = new AbortController();
    schedule(['other', 3]);
    const aborted = assert.rejects(agenda.run(runTask, abort.signal), /stopped by the test/);
    await clock.advanceTo(3);
    abort.abort(new Error('stopped by the test'));
    await aborted;
  });
});
