import assert from 'node:assert/strict';
import { planBatch } from '../../../../../src/cli/run/batch/plan-batch.ts';
import { createFakeIo } from '../fake-io.ts';

describe('planBatch', () => {
  for (const [options, message] of [
    [{ seeds: '5..1' }, /^invalid seeds '5\.\.1'/],
    [{ set: ['a=1', 'a=2'] }, /^--set a is given twice$/],
    [{ image: ['a=b', 'a=c'] }, /^--image a is given twice$/],
  ]) {
    it(`throws a usage error for ${JSON.stringify(options)}, instead of rejecting the scenario`, async () => {
      const settings = { file: ['scenarios/two-nodes.yml'], tag: [], set: [], image: [], ...options };
      await assert.rejects(planBatch(settings, createFakeIo().io), { code: 'usage', message });
    });
  }
});
