import assert from 'node:assert/strict';
import { listServiceIndicators } from '../../../../src/search/review/lab/service-indicators.ts';
import { assessFailures } from '../../../../src/search/review/sampling/assess-failures.ts';
import { toOutageValue } from '../../../../src/search/review/sampling/read-outage.ts';
import { toReadings } from '../../../../src/search/review/sampling/sample.ts';

describe('the severity of a failure in an audit', () => {
  const traffic = { virtualAddresses: ['10.0.0.254'], endpoints: [] };
  const [unassigned, duplicate] = listServiceIndicators({ topology: { nodes: [], links: [] } }, 'new', traffic, []);
  const [a, b] = ['a', 'b'].map((name) => ({ kind: 'node-stop', element: { type: 'node', name } }));

  /** Returns a case in which the indicator is violated until the end of one phase. */
  function createCase(parts, indicator, phase) {
    const readings = toReadings([{ of: toOutageValue(indicator, phase, 10_000), value: Infinity }]);
    return { failure: { parts }, reviewCase: { samples: { new: [{ readings }] } } };
  }

  const assessLast = (...cases) => assessFailures(cases, { surveys: {}, traffic }).at(-1).severity;

  it('counts a duplicate address only if it outlasts the failure', () => {
    assert.equal(assessLast(createCase([a], duplicate, 'failure')), 'none');
    assert.equal(assessLast(createCase([a], duplicate, 'recovery')), 'no-recovery');
    assert.equal(assessLast(createCase([a], unassigned, 'failure')), 'single-point');
  });

  it('ignores the recovery from an outage that one failure of a pair causes alone', () => {
    const alone = createCase([a], unassigned, 'failure');
    assert.equal(assessLast(alone, createCase([a, b], unassigned, 'recovery')), 'none');
    assert.equal(assessLast(alone, createCase([a, b], duplicate, 'recovery')), 'no-recovery');
  });
});
