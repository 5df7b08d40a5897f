import assert from 'node:assert/strict';
import { serializeEngineFile } from '../../../../src/experiment/run-file/engine-file.ts';
import { makeRun } from '../../results/check/make-run.ts';

describe('engine.json', () => {
  it('does not depend on the descriptive fields of the plan', () => {
    const { run } = makeRun({});
    const descriptiveFields = {
      about: 'another question',
      file: 'elsewhere.yml',
      answers: [{ when: null, parts: ['The outage lasted ', { measure: 'outage' }] }],
    };
    const text = serializeEngineFile(run);
    assert.equal(serializeEngineFile({ ...run, plan: { ...run.plan, ...descriptiveFields } }), text);
    assert.notEqual(serializeEngineFile({ ...run, plan: { ...run.plan, seed: 99 } }), text);
    // It does not depend on the lab's drawing either.
    const topology = { ...run.plan.topology, drawing: { places: { 'fw-a': { x: 1, y: 2 } } } };
    assert.equal(serializeEngineFile({ ...run, plan: { ...run.plan, topology } }), text);
  });
});
