import assert from 'node:assert/strict';
import { engineFileText } from '../../../src/record/engine-file.ts';
import { makeRun } from '../check/make-run.ts';

describe('engine.json', () => {
  it('does not depend on the descriptive fields of the plan', () => {
    const { run } = makeRun({});
    const told = {
      ...{ about: 'another question', file: 'elsewhere.yml' },
      answers: [{ when: null, parts: ['It held for ', { measure: 'outage' }] }],
    };
    const text = engineFileText(run);
    assert.equal(engineFileText({ ...run, plan: { ...run.plan, ...told } }), text);
    assert.notEqual(engineFileText({ ...run, plan: { ...run.plan, seed: 99 } }), text);
    // nor of the lab's picture
    const topology = { ...run.plan.topology, drawing: { places: { 'fw-a': { x: 1, y: 2 } } } };
    assert.equal(engineFileText({ ...run, plan: { ...run.plan, topology } }), text);
  });
});
