import assert from 'node:assert/strict';
import { findPitfalls } from '../../../../src/experiment/plan/pitfalls.ts';
import { listDefinitions } from '../../../../src/results/report/sections/definitions.ts';
import { getProblemAtMark, plan, replaceInBase } from './fixture.ts';

const SCENARIO = replaceInBase('flap: { on: 2s, off: 4s }', 'times: 2, every: 10m').replace(
  'measure:',
  `measure:
  down: { time: not users-a.ok, of: flapping.start }
  up: { time: not users-a.ok, of: flapping.end }
  outage: { time: not users-a.ok, during: deaf }
  last: { value: gw.master, at: run.end }
  extra: { max: users-a.loss, only: $n > 5 }`,
);
const withCheck = (entry: string) => `${SCENARIO}  - { name: it, ${entry} }\n`;

describe('checks on measures in a plan', () => {
  // prettier-ignore
  for (const [text, ...expected] of [
    ['outage < 2s and last == fw-a', 'it: outage, last'],
    ['dual-master < outage', 'it[bursts]: dual-master[bursts], outage', 'it[flapping[1]]: dual-master[flapping[1]], outage', 'it[flapping[2]]: dual-master[flapping[2]], outage', 'it[deaf]: dual-master[deaf], outage'],
    ['down + up < 2s', 'it: down, up[flapping[1]]', 'it[flapping[2]]: down[flapping[2]], up'],
    ['dual-master["deaf"] < down["flapping[1]"]', 'it: dual-master[deaf], down'],
  ]) {
    it(`reads the right measures for ${text}`, () => {
      const [, ...checks] = plan(withCheck(`that: '${text}'`)).checks;
      const describe = ({ name, measures }) => `${name}: ${Object.values(measures).map((each) => each.name).join(', ')}`;
      assert.deepEqual(checks.map(describe), expected);
    });
  }

  // prettier-ignore
  for (const [entry, message, detail = /./u] of [
    ['that: ¶outage >= 0s', /cannot fail/u],
    ['that: ¶outag < 2s', /unknown measure 'outag'/u, /"outage"/u],
    [`that: '¶dual-master["cut"] < 2s'`, /unknown measure/u, /dual-master\[\\"deaf/u],
    ['that: ¶outage-up < 2s', /unknown measure/u, /outage - up/u],
    ['that: outage < ¶2', /same type/u],
    ['that: last == ¶fw-c', /not a state/u],
    ['that: outage < 2s and ¶users-a.ok', /needs 'at', because users-a\.ok is not a measure/u],
    ['that: ¶max(dual-master) < 2s', /in an aggregate/u, /for each of them/u],
    ['that: outage < 2s, ¶during: deaf', /takes its window from the measures/u],
    ['that: ¶$n > 1', /reads no measure/u],
    ['that: ¶extra < 5%', /its 'only' excludes it/u, /only: \$n > 5/u],
    ['that: ¶down < dual-master', /exist for different steps/u],
    ['that: outage < ¶previous(outage)', /cannot use 'previous' here/u],
    ['that: ¶outage < 2s, at: run.end', /is a measure, not a signal/u, /without 'at'/u],
    ['always: ¶outage < 2s', /is a measure, not a signal/u],
  ]) {
    it(`rejects ${entry}`, () => {
      const problem = getProblemAtMark(withCheck(entry));
      assert.match(problem.message, message);
      assert.match(JSON.stringify(problem), detail);
    });
  }

  it("reads a state that has the name of a measure as a state, if the check has 'at'", () => {
    const scenario = withCheck('that: gw.master == fw-a, at: run.end').replace('last:', 'fw-a:');
    assert.equal(plan(scenario).checks.at(-1).expression.right.value, 'fw-a');
  });

  it('warns about a limit that is as long as the window', () => {
    const find = (text) =>
      findPitfalls(plan(withCheck(`that: ${text}`)))
        .map(({ message }) => message)
        .join();
    assert.match(find('outage < 45s'), /as long as its window \(45s\)/u);
    assert.equal(find('outage < 44s') + find('outage > 1s'), '');
  });

  it('changes the definition of the check with that of its measure', () => {
    const define = (from, to) => listDefinitions(plan(withCheck('that: outage < 2s').replace(from, to)))[1];
    const changes = [['', ''], ['during: deaf', 'of: deaf.start'], ['outage: { time', 'outage: { longest'], ['rate: 100/s', 'rate: 1/s']]; // prettier-ignore
    assert.equal(new Set(changes.map(([from, to]) => JSON.stringify(define(from, to)))).size, changes.length);
  });
});
