import assert from 'node:assert/strict';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Interrupts } from '../../../../src/orchestration/runner/interrupts.ts';
import { createRunnerExecutor } from '../../../../src/orchestration/batch/runner-executor.ts';
import { Scheduler } from '../../../../src/orchestration/batch/scheduler.ts';
import { estimateDemand } from '../../../../src/orchestration/runner/machine-capacity.ts';

const nodes = Array.from({ length: 2 }, () => ({ mappedImage: 'frr' }));
const plan = estimateDemand({ needs: {}, topology: { nodes } });
const onExistingLab = estimateDemand({ needs: {}, topology: { nodes, attached: { lab: 'x' } } });
const schedulerFor = (machine) => new Scheduler([createRunnerExecutor({ getMachineCapacity: () => machine })]);
const none = new Set();

describe('Scheduler', () => {
  /** Ends the runs one by one, and returns the active runs before each one ends. */
  const traceActiveRuns = async (plans: readonly never[], machine) => {
    const scheduler = schedulerFor(machine);
    const running = new Map<number, Disposable>();
    plans.forEach((runPlan, index) => {
      void scheduler.acquire(runPlan, none, new Interrupts()).then((slot) => running.set(index, slot));
    });
    const trace: string[] = [];
    for (;;) {
      await nextTurn();
      const [first] = running;
      if (first === undefined) return trace;
      trace.push([...running.keys()].join(' '));
      running.delete(first[0]);
      first[1][Symbol.dispose]();
    }
  };

  // Each row has a title, the plans, the machine's capacity, and the indexes of the active runs over time.
  const cases = [
    ['starts one run per core, in order', [plan, plan, plan, plan], { cores: 2, freeMb: 2 ** 15 }, ['0 1', '1 2', '2 3', '3']],
    ['starts as many runs as fit in memory', [plan, plan, plan], { cores: 8, freeMb: 1000 }, ['0 1', '1 2', '2']],
    ['starts at least one run', [plan, plan], { cores: 8, freeMb: 1 }, ['0', '1']],
    ['starts a run on an existing lab alone', [plan, onExistingLab, plan, plan], { cores: 8, freeMb: 2 ** 15 }, ['0', '1', '2 3', '3']],
  ] as const; // prettier-ignore
  for (const [title, plans, machine, expected] of cases)
    it(title, async () => assert.deepEqual(await traceActiveRuns(plans, machine), expected));

  it('removes an interrupted run from the queue and starts the next one', async () => {
    const scheduler = schedulerFor({ cores: 1, freeMb: 2 ** 15 });
    const first = await scheduler.acquire(plan, none, new Interrupts());
    const interrupts = new Interrupts();
    const second = scheduler.acquire(plan, none, interrupts);
    const third = scheduler.acquire(plan, none, new Interrupts());
    interrupts.interrupt('SIGINT');
    assert.equal(await second, undefined);
    assert.equal(await scheduler.acquire(plan, none, interrupts), undefined);
    first[Symbol.dispose]();
    (await third)[Symbol.dispose]();
  });
});
