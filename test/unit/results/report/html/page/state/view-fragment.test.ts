import assert from 'node:assert/strict';
import {
  formatViewFragment,
  parseViewFragment,
} from '../../../../../../../src/results/report/html/page/state/view-fragment.ts';

const wholeRun = { fromMs: -2000, toMs: 497_000.0004 };

describe('the view in the URL fragment', () => {
  it('round-trips the cursor and the zoomed span', () => {
    const span = { fromMs: 30_000, toMs: 50_500 };
    const fragment = formatViewFragment({ atMs: 41_200.123, span });
    assert.equal(fragment, '#t=41.200123s&from=30s&to=50.5s');
    assert.deepEqual(parseViewFragment(fragment, wholeRun), { atMs: 41_200.123, span });
    assert.deepEqual(parseViewFragment('#t=497.000s', wholeRun), { atMs: 497_000, span: null });
    assert.equal(formatViewFragment({ atMs: null, span: null }), '');
  });

  it('accepts times in several units', () => {
    for (const text of ['t=90', 't=90s', 't=90000ms', 't=1.5m', 't=1.5min', 't= 90s']) {
      assert.deepEqual(parseViewFragment(`#${text}`, wholeRun), { atMs: 90_000, span: null }, text);
    }
    assert.deepEqual(parseViewFragment('#t=-1s&to=5s', wholeRun), {
      atMs: -1000,
      span: { fromMs: -2000, toMs: 5000 },
    });
  });

  it('rejects invalid times and times outside the run, and ignores other fragments', () => {
    for (const text of ['t=498s', 't=-3s', 't=', 't=soon', 't=1e3', 't=5s&from=9s&to=9s', 'to=%ZZ']) {
      assert.equal(parseViewFragment(`#${text}`, wholeRun), 'wrong', text);
    }
    for (const text of ['', '#', '#checks', '#time=5s']) assert.equal(parseViewFragment(text, wholeRun), undefined);
  });
});
