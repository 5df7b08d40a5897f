import assert from 'node:assert/strict';
import { compareRuns } from '../../../../src/results/history/compare/compare.ts';
import { makeBatchEntries, makeRunEntry } from './make-run-entries.ts';
import { createNoiseSources } from './noise-sources.ts';
import { renderComparisonText } from '../../../documents.ts';

const compare = (before, after) => compareRuns(before, after, { tolerance: 0.1 });
const singleScenario = ({ scenarios }) => {
  assert.equal(scenarios.length, 1);
  return scenarios[0];
};

describe('compareRuns', () => {
  const { normal } = createNoiseSources(11);
  const baselineValue = () => 10 + normal();

  it('reports a significant change and its size', () => {
    const [measure] = singleScenario(
      compare(
        makeBatchEntries('a', 10, baselineValue),
        makeBatchEntries('b', 10, () => 14 + normal()),
      ),
    ).measures;
    assert.equal(measure.judged, 'moved');
    assert.ok(measure.difference.low > 1.5 && measure.difference.high < 6.5);
  });

  it('distinguishes an unchanged measure from one that may have changed', () => {
    const lowNoise = () => 10 + normal() / 10;
    assert.equal(
      singleScenario(compare(makeBatchEntries('a', 10, lowNoise), makeBatchEntries('b', 10, lowNoise))).measures[0]
        .judged,
      'steady',
    );
    const highNoise = () => 10 + 5 * normal();
    assert.equal(
      singleScenario(compare(makeBatchEntries('a', 10, highNoise), makeBatchEntries('b', 10, highNoise))).measures[0]
        .judged,
      'open',
    );
  });

  it('shows the difference between single runs, and says that more runs are needed', () => {
    const comparison = compare(
      makeBatchEntries('a', 1, () => 1),
      makeBatchEntries('b', 1, () => 9),
    );
    assert.equal(singleScenario(comparison).measures[0].judged, 'too-few');
    const text = renderComparisonText(comparison);
    assert.match(text, /these values differ, but more runs are needed/);
    assert.match(text, /outage +1 s +9 s +\+8 s/);
  });

  it('counts only the scenarios that differ in the headline', () => {
    const [same] = compare(
      makeBatchEntries('a', 1, () => 1),
      makeBatchEntries('b', 1, () => 1),
    ).scenarios;
    const comparison = compare(
      makeBatchEntries('a', 1, () => 1),
      makeBatchEntries('b', 1, () => 9),
    );
    assert.match(renderComparisonText(comparison), /^Results differ in 1 scenario, but/);
    const scenarios = [...comparison.scenarios, same, same];
    assert.match(renderComparisonText({ ...comparison, scenarios }), /^Results differ in 1 of 3 scenarios, but/);
  });

  it('counts identical runs as one sample', () => {
    const batch = makeBatchEntries('a', 3, baselineValue);
    const comparison = compare(batch, batch);
    assert.equal(singleScenario(comparison).measures[0].judged, 'steady');
    assert.match(renderComparisonText(comparison), /^The runs are identical in 1 scenario/);
    // Five batches of the same three runs are not fifteen samples.
    const batches = Array.from({ length: 5 }, () => batch).flat();
    assert.equal(
      singleScenario(compare(batches, makeBatchEntries('b', 10, baselineValue))).measures[0].before.length,
      3,
    );
  });

  it('treats inconclusive runs as unknown, never as zero', () => {
    const inconclusive = makeBatchEntries('b', 10, () => null, {
      isAsAsked: false,
      outcome: 'inconclusive',
    });
    const scenario = singleScenario(compare(makeBatchEntries('a', 10, baselineValue), inconclusive));
    assert.equal(scenario.after.proofs, 0);
    assert.deepEqual(scenario.measures[0].after, []);
    assert.equal(scenario.measures[0].judged, 'unknown');
    const { after, judged } = scenario.checks[0];
    assert.deepEqual([after, judged], [{ held: 0, failed: 0, known: 0 }, 'unknown']);
  });

  it('counts the failed checks of a run that ended early, but not its passed checks', () => {
    const checks = [
      { name: 'failover', outcome: 'fail' },
      { name: 'recovery', outcome: 'pass' },
    ];
    const ended = makeRunEntry({ batch: 'b', outcome: 'fail', isAsAsked: false, checks });
    const [failedCheck, passedCheck] = singleScenario(compare([makeRunEntry({ checks })], [ended])).checks;
    assert.deepEqual([failedCheck.after.failed, passedCheck.after.held], [1, 0]);
  });

  it('compares non-numeric values by their frequency', () => {
    const [leader] = singleScenario(
      compare(
        makeBatchEntries('a', 10, () => 'fw-a'),
        makeBatchEntries('b', 10, () => 'fw-b'),
      ),
    ).measures;
    assert.equal(leader.judged, 'moved');
    assert.equal(leader.difference.difference, -1);
  });

  it('finds no change in pure noise, even with many measures @slow', () => {
    const rounds = 40;
    let falsePositives = 0;
    for (let round = 0; round < rounds; round++) {
      const measures = () => Array.from({ length: 20 }, (_, i) => ({ name: `m${i}`, unit: 's', value: normal() }));
      const batch = (name) =>
        Array.from({ length: 10 }, (_, i) => makeRunEntry({ batch: name, seed: i, measures: measures() }));
      const { measures: all } = singleScenario(compare(batch('a'), batch('b')));
      if (all.some(({ judged }) => judged === 'moved')) falsePositives++;
    }
    // At a false positive rate of 1 %, more than 3 in 40 rounds have a probability of about 0.001.
    assert.ok(falsePositives <= 3, `${falsePositives} of ${rounds}`);
  });

  it('lists the scenarios that are on one side only', () => {
    const { onlyBefore, onlyAfter, scenarios } = compare(
      [makeRunEntry({ scenario: 'old' })],
      [makeRunEntry({ scenario: 'old', variant: ['loss=10%'] })],
    );
    assert.deepEqual(scenarios, []);
    assert.deepEqual(onlyBefore, [{ scenario: 'old', variant: [] }]);
    assert.deepEqual(onlyAfter, [{ scenario: 'old', variant: ['loss=10%'] }]);
  });

  it('prints within 80 columns and without escape sequences', () => {
    const name = 'blackout-of-users-b[flapping]';
    const batch = (label, level) =>
      makeBatchEntries(label, 10, () => null).map((run) => ({
        ...run,
        measures: [{ name, unit: 's', value: level + normal() }],
        checks: [{ name: 'a\u001b[2J', outcome: 'pass' }],
      }));
    const text = renderComparisonText(compare(batch('a', 10), batch('b', 60)), { isVerbose: true });
    assert.ok(!text.includes('\u001b'));
    const longest = Math.max(...text.split('\n').map((line) => line.length));
    assert.ok(longest <= 80, text);
  });
});
