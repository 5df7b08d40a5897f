import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { BUNDLED_DEFAULTS } from '../../../../src/results/history/bundled-renames.ts';
import { createSweepJoiner } from '../../../../src/results/history/join-swept-runs.ts';
import { listBundledScenarios } from '../../../../src/orchestration/runner/read/named-scenarios.ts';
import { readScenarioFile } from '../../../../src/orchestration/runner/read/read-plan.ts';
import { expandSweep } from '../../../../src/input/scenario/sweep.ts';
import { makeRunEntry } from './make-run-entries.ts';

/** The scenario file is edited on day 20. */
function runOn(day, variant, paramsChecksum, fields = {}) {
  const invokedAt = `2026-12-${day}T02:00:00.000Z`;
  return makeRunEntry({ invokedAt, variant, paramsChecksum, madeOf: { scenario: String(day >= 20) }, ...fields });
}

function getNames(...runs) {
  return createSweepJoiner(runs)({ runs }).runs.map(({ variant }) => variant.join());
}

describe('the trend of a scenario that gets a sweep', () => {
  const sweep = [runOn(20, ['p=1'], 'one'), runOn(20, ['p=2'], 'two')];

  it('continues with the run that has the same parameter values, also after a change of the default', () => {
    const earlier = [runOn(10, [], 'two'), runOn(11, [], 'three'), runOn(12, [], 'one')];
    assert.deepEqual(getNames(...earlier, ...sweep), ['p=2', '', 'p=1', 'p=1', 'p=2']);
    assert.deepEqual(getNames(...sweep, earlier[2]), ['p=1', 'p=2', 'p=1']);
  });

  it('keeps values from --set and options', () => {
    const [control, set] = [runOn(10, ['--no-faults'], 'one'), runOn(10, ['q=5'], 'five')];
    const later = [runOn(20, ['p=1', '--no-faults'], 'one'), runOn(20, ['p=1', 'q=5'], 'five'), ...sweep];
    assert.deepEqual(getNames(control, set, ...later).slice(0, 2), ['p=1,--no-faults', 'p=1,q=5']);
  });

  it('is not joined without evidence, or while its name is in use', () => {
    const old = runOn(10, [], 'one');
    for (const runs of [
      [runOn(10, [], undefined), ...sweep],
      [old, runOn(20, ['p=1'], 'one', { scenario: 'other' })],
      [old, runOn(20, ['--no-faults'], 'one')],
      [old, runOn(20, ['variant=a'], 'one')],
      [old, runOn(11, ['p=1'], 'one')],
      [old, runOn(20, [], 'one'), runOn(21, ['p=1'], 'one')],
    ]) {
      assert.equal(getNames(...runs)[0], '');
    }
  });

  it('ignores a later replay of an old run', () => {
    assert.equal(getNames(runOn(10, [], 'one'), ...sweep, runOn(21, [], 'one', { isReplay: true }))[0], 'p=1');
  });

  it('uses the recorded defaults of a bundled scenario, but not for a copy or for other values', () => {
    for (const [scenario, defaults] of Object.entries(BUNDLED_DEFAULTS)) {
      const cells = expandSweep(readScenarioFile(listBundledScenarios().get(scenario)), {});
      const cell = cells.find(({ params }) => isDeepStrictEqual({ ...params }, defaults));
      assert.ok(cell, `${scenario} has no run with its recorded defaults`);
      const variant = Object.entries(cell.params).map((entry) => entry.join('='));
      const getName = (checksum, file) =>
        getNames(runOn(10, [], checksum, { scenario, file }), runOn(20, variant, 'one', { scenario }))[0];
      assert.equal(getName(undefined, `node_modules/chaos/scenarios/${scenario}.yml`), variant.join());
      assert.equal(getName('one', `scenarios/${scenario}.yml`), variant.join());
      assert.equal(getName('two', `scenarios/${scenario}.yml`), '');
      assert.equal(getName(undefined, `${scenario}.yml`), '');
    }
  });
});
