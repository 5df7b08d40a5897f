import assert from 'node:assert/strict';
import { baseScenario, plan } from './fixture.ts';

/** Plans a scenario with one step for each `only` condition. */
function isEmptied(...conditions: string[]): true | undefined {
  const steps = conditions.map((only, i) => `{ id: s${i}, at: 1s, for: 1s, only: ${only}, black-hole: { link: dci } }`);
  const timeline = steps.length === 0 ? '' : `timeline: [${steps.join(', ')}]\n`;
  return plan(`${baseScenario.split('timeline:')[0]}${timeline}expect: [{ always: users-a.ok }]\n`).isEmptiedByOnly;
}

describe("a timeline with 'only'", () => {
  it('is marked if no fault remains', () => {
    assert.equal(isEmptied('$n > 5'), true);
    assert.equal(isEmptied('$n > 5', '$n < 5'), undefined);
    assert.equal(isEmptied(), undefined);
  });
});
