import assert from 'node:assert/strict';
import { setImmediate as settled } from 'node:timers/promises';
import { Interrupts } from '../../../src/runner/interrupts.ts';
import { Turns } from '../../../src/runner/turns.ts';

const nodes = Array.from({ length: 2 }, () => ({ mappedImage: 'frr' }));
const plan = { needs: {}, topology: { nodes } } as never;
const onRunningLab = { needs: {}, topology: { nodes, attached: { lab: 'x' } } } as never;

describe('Scheduler', () => {
  /** Which of them have their turn, after each of them that ends. */
  const follow = async (plans: readonly never[], machine) => {
    const turns = new Turns(() => machine);
    const running = new Map<number, Disposable>();
    plans.forEach((one, place) => {
      void turns.take(one, new Interrupts()).then((turn) => running.set(place, turn));
    });
    const seen: string[] = [];
    for (;;) {
      await settled();
      const [first] = running;
      if (first === undefined) return seen;
      seen.push([...running.keys()].join(' '));
      running.delete(first[0]);
      first[1][Symbol.dispose]();
    }
  };

  const cases = [
    ['run one per core, in their order', [plan, plan, plan, plan], { cores: 2, freeMb: 2 ** 15 }, ['0 1', '1 2', '2 3', '3']],
    ['run as far as there is memory for them', [plan, plan, plan], { cores: 8, freeMb: 1000 }, ['0 1', '1 2', '2']],
    ['run, one at least', [plan, plan], { cores: 8, freeMb: 1 }, ['0', '1']],
    ['have a lab that runs already for themselves', [plan, onRunningLab, plan, plan], { cores: 8, freeMb: 2 ** 15 }, ['0', '1', '2 3', '3']],
  ] as const; // prettier-ignore
  for (const [what, plans, machine, expected] of cases)
    it(what, async () => assert.deepEqual(await follow(plans, machine), expected));

  it('removes an interrupted run from the queue and starts the next one', async () => {
    const turns = new Turns(() => ({ cores: 1, freeMb: 2 ** 15 }));
    const first = await turns.take(plan, new Interrupts());
    const interrupts = new Interrupts();
    const second = turns.take(plan, interrupts);
    const third = turns.take(plan, new Interrupts());
    interrupts.interrupt('SIGINT');
    await assert.rejects(second, { code: 'interrupted' });
    await assert.rejects(turns.take(plan, interrupts), { code: 'interrupted' });
    first[Symbol.dispose]();
    (await third)[Symbol.dispose]();
  });
});
