import assert from 'node:assert/strict';
import { formatChainLines } from '../../../../src/results/report/chain/format-chain.ts';
import { evaluateLogs } from '../../../../src/results/report/render-reports.ts';
import { always, back, edge, makeRun, S, that } from '../check/make-run.ts';

const target = { directions: [{ link: 'dci', direction: 'a>b' }], endpoints: [] };
const faults = [{ kind: 'black-hole', params: {}, target }];
const position = { file: 's.yml', line: 1, column: 1 };
const step = { id: 'cut', position, describe: 'black-hole dci', active: [], keep: true, faults };

/** The step lasts from 10 s to 20 s, `x` changes from 1 to 2 at 30 s, and the run ends at 100 s. */
function reportFor(check, clearedS = 100) {
  const more = Object.entries({ end: 20 * S, off: clearedS * S }).map(([name, t]) => {
    return { t, type: 'edge', step: 'cut', edge: name, scheduled: t, from: t, to: t };
  });
  const { run, events } = makeRun({
    steps: { cut: [10, null] },
    signals: {
      x: [
        [-1, 1],
        [30, 2],
      ],
    },
    checks: [check],
    plan: { steps: [step], observers: [], probes: [] },
    more,
  });
  return evaluateLogs({ run, events, digest: '', host: undefined }).report;
}

describe('the report of a kept fault', () => {
  for (const check of [always('x == 1'), that('x == 1', edge('run', 'end'))]) {
    it(`says that the fault is still active when a check with "${check.form}" fails`, () => {
      const [{ chain, excerpt }] = reportFor(check).checks;
      const text = formatChainLines(chain).join('\n');
      assert.match(text, /20\.000 s {2}step cut: ended, fault stays active/);
      assert.doesNotMatch(text, /cleared/);
      assert.match(excerpt[0], /active since 10 s/);
    });
  }

  it('ends the fault with the run, or when a guard cleared it', () => {
    const endsMs = [100, 40].map((clearedS) => reportFor(always('x == 1'), clearedS).faults[0].endMs);
    assert.deepEqual(endsMs, [100_000, 40_000]);
  });

  it('requires a recovery to last until the fault is cleared', () => {
    const check = back('x == 1', edge('cut', 'start'), 5);
    assert.match(reportFor(check).checks[0].observed, /did not recover: .* for 70 s when the run ended/);
    assert.match(reportFor(check, 40).checks[0].observed, /for 10 s when the fault of step 'cut' was cleared/);
  });
});
