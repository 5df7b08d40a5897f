import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { planBatch } from '../../../../../src/orchestration/batch/planning/plan-batch.ts';
import { useTempDirectory } from '../../../../scratch.ts';

const context = { log: () => {}, onRejected: () => {}, createInstaller: () => async (read) => read() };

describe('planBatch', () => {
  for (const [options, message] of [
    [{ seeds: '5..1' }, /^invalid seeds '5\.\.1'/],
    [{ set: ['a=1', 'a=2'] }, /^--set a is given twice$/],
    [{ image: ['a=b', 'a=c'] }, /^--image a is given twice$/],
  ]) {
    it(`throws a usage error for ${JSON.stringify(options)}, instead of rejecting the scenario`, async () => {
      const settings = { file: ['scenarios/two-nodes.yml'], tag: [], set: [], image: [], ...options };
      await assert.rejects(planBatch(settings, context), { code: 'usage', message });
    });
  }

  describe('with a sweep', () => {
    const { path } = useTempDirectory();
    const plan = (sweep: string) => {
      const file = join(path(), 'sweep.yml');
      writeFileSync(join(path(), 'lab.yml'), readFileSync('labs/two-nodes/two-nodes.clab.yml'));
      const timeline = 'timeline: [{ id: a, at: 10s - $early, for: 1s, black-hole: { link: wire } }]';
      writeFileSync(file, `name: sweep\nlab: lab.yml\nparams: { early: 0s }\nsweep: ${sweep}\n${timeline}\n`);
      return planBatch({ file: [file], tag: [], set: [], image: [], driver: 'netns' }, context);
    };

    it('plans a sample in advance, and the others from the files that it read first', async () => {
      const { runs, samples, rejected } = await plan('{ seeds: 1..10000 }');
      assert.deepEqual(rejected, []);
      assert.equal(runs.length, 10_000);
      assert.ok(samples.length <= 24);
      writeFileSync(join(path(), 'lab.yml'), 'edited in the meantime');
      const request = await runs[4].plan();
      assert.deepEqual([request.plan.seed, request.labText], [5, samples[0].labText]);
    });

    it('lets the first run of each seed save the past that the next one shares', async () => {
      const listHints = async (sweep: string) =>
        Promise.all((await plan(sweep)).runs.map(async (run) => (await run.plan()).sharedUntilNs));
      assert.deepEqual(await listHints('{ early: [2s, 1s], seeds: 1..2 }'), [[0, 8e9], [0, 8e9], undefined, undefined]);
      assert.deepEqual(await listHints('{ seeds: 1..2 }'), [undefined, undefined]);
    });

    it('rejects the scenario if the end of a range is invalid', async () => {
      const { runs, rejected } = await plan('{ early: { from: 0s, to: 10010ms, step: 10ms } }');
      assert.deepEqual([runs.length, rejected[0].error.code], [0, 'invalid']);
    });
  });
});
