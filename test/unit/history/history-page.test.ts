import assert from 'node:assert/strict';
import { boardOf, newsOf } from '../../../src/history/board.ts';
import { indexHtml } from '../../../src/history/index-html.ts';
import { nightsOf } from '../../../src/history/nights.ts';
import { linkTo, packHistory, unpackRuns } from '../../../src/history/packed.ts';
import { runEntry } from '../../../src/history/run-entry.ts';
import { unrepeatable } from '../../../src/history/unrepeatable.ts';
import { changeText, whatChanged } from '../../../src/history/what-changed.ts';
import { changesIn, trendOf } from '../../../src/history/trends.ts';
import { renderReports } from '../../../src/report/render-reports.ts';
import { flakyWanRun } from '../../golden/flaky-wan-run.ts';
import { madeHistory } from './made-history.ts';

const made = madeHistory();
const entry = made.runs[0];

describe('nights', () => {
  const run = (scenario, invokedAt, seed = 1) => {
    return { ...entry, scenario, seed, invokedAt, startedAt: invokedAt, wallMs: 60_000 };
  };
  const ofScenarios = (runs) => nightsOf(runs).map(({ commands }) => commands.length);

  it('are commands, or several that shared the scenarios out', () => {
    const matrix = [run('a', '2026-12-01T01:00:00Z'), run('b', '2026-12-01T01:05:00Z')];
    assert.deepEqual(ofScenarios(matrix), [2]);
    assert.deepEqual(ofScenarios([...matrix, run('c', '2026-12-01T09:00:00Z')]), [2, 1]);
  });

  it('are others where a scenario runs again', () => {
    const again = [run('a', '2026-12-01T01:00:00Z'), run('a', '2026-12-01T01:05:00Z')];
    assert.deepEqual(ofScenarios(again), [1, 1]);
    assert.deepEqual(ofScenarios([again[0], { ...again[1], seed: 2 }]), [2]);
  });
});

describe('what changed between two runs', () => {
  const { madeOf } = entry;

  it('is said by name, with versions where there are some', () => {
    const after = { ...madeOf, lab: 'other', keepalived: '2.2.9' };
    const { changes, unknown } = whatChanged(madeOf, after);
    assert.deepEqual(changes.map(changeText), ['lab file', 'keepalived 2.2.7 → 2.2.9']);
    assert.deepEqual(unknown, []);
  });

  it('is not known where one of both does not say: that is never the same', () => {
    const { scenario: _, ...older } = madeOf;
    assert.deepEqual(whatChanged(older, madeOf).unknown, ['scenario']);
    assert.deepEqual(whatChanged(older, older).unknown, ['scenario']);
  });

  it('knows a daemon that is new from one that was not said', () => {
    const { frr, ...without } = madeOf;
    assert.deepEqual(whatChanged(without, madeOf).changes.map(changeText), [`frr ${frr} (added)`]);
    const { keepalived: _, ...none } = without;
    assert.deepEqual(whatChanged(none, madeOf).changes, []);
    assert.deepEqual(whatChanged(none, madeOf).unknown, ['versions of daemons']);
  });
});

describe('a run that should have repeated another', () => {
  const first = { ...entry, id: '1', digest: 'a' };
  const found = (run) => unrepeatable([first, run]).get(run)?.id;

  it('and has another digest is a fault of chaos', () => {
    assert.equal(found({ ...first, digest: 'b' }), '1');
    assert.equal(found({ ...first }), undefined);
  });

  it('is none where anything else is another, or not known', () => {
    const other = { ...first, digest: 'b' };
    for (const change of [
      { plan: 'another seed' },
      { plan: undefined },
      { clock: 'real' },
      { isAsAsked: false },
      { madeOf: { ...first.madeOf, engine: 'newer' } },
      { madeOf: { ...first.madeOf, images: undefined } },
    ]) {
      assert.equal(found({ ...other, ...change }), undefined, JSON.stringify(change));
    }
  });
});

describe('the page of all runs', () => {
  const packed = packHistory(made);
  const runs = unpackRuns(packed);
  const board = boardOf(runs, packed);
  const last = packed.nights.length - 1;

  it('has every run, with its figures, night and link', () => {
    assert.equal(runs.length, made.runs.length);
    assert.equal(packed.nights.length, 14);
    for (const [i, run] of runs.entries()) {
      const { scenario, seed, measures, answer = '', directory, report } = made.runs[i];
      assert.equal(packed.rows[run.row].scenario, scenario);
      assert.deepEqual([run.seed, run.answer], [seed, answer]);
      assert.equal(run.href, report === null ? null : `${directory}/report.html`);
      assert.deepEqual(run.values, measures.map(({ value }) => value)); // prettier-ignore
    }
  });

  it('says what is new, what still fails, what was fixed and of what nothing can be said', () => {
    const news = [...board].map(([row, cells]) => {
      const { kind, since } = newsOf(cells, last);
      return [packed.rows[row].scenario, kind, last - since];
    });
    assert.deepEqual(Object.fromEntries(news.map(([name, ...said]) => [name, said])), {
      'flaky-wan': ['good', 0],
      'stp-silent-cut': ['new', 0],
      'stp-carrier-cut': ['unknown', 0],
      'vrrp-silent-cut': ['fixed', 1],
      'redis-two-masters': ['still', 4],
      'postgres-two-primaries': ['unknown', 0],
      'floating-ip': ['unknown', 0],
      'vxlan-storm': ['good', 0],
    });
  });

  it('never takes a night without a result for a pass', () => {
    const cells = (...states) => states.map((state, night) => ({ row: 0, night, state }));
    assert.equal(newsOf(cells('fail', 'unfinished'), 1).kind, 'unknown');
    const still = newsOf(cells('pass', 'fail', 'not-run', 'fail'), 3);
    assert.deepEqual([still.kind, still.since], ['still', 1]);
    assert.equal(newsOf(cells('pass', 'inconclusive', 'fail'), 2).kind, 'new');
    assert.equal(newsOf(cells('pass'), 1), undefined);
  });

  it('marks where a figure took another level, and what was new then', () => {
    const row = packed.rows.findIndex(({ scenario }) => scenario === 'flaky-wan');
    const deaf = packed.rows[row].measures.findIndex(({ name }) => name === 'dual-master[deaf]');
    const points = trendOf(runs.filter((run) => run.row === row), deaf); // prettier-ignore
    assert.equal(points.length, 14);
    const changes = changesIn(points);
    assert.deepEqual(changes.map(({ index }) => index), [9]); // prettier-ignore
    assert.deepEqual([changes[0].from, changes[0].to].map(Math.round), [42, 12]);
    assert.deepEqual(changes[0].what.changes.map(changeText), [
      'images',
      'keepalived 2.2.7 → 2.2.8',
    ]);
  });

  it('has runs with other parameters, and control runs, in rows of their own', () => {
    const { report } = renderReports(flakyWanRun(1));
    const control = runEntry({ ...report, run: { ...report.run, noFaults: true } }, 'c', null);
    const swept = { ...control, variant: ['loss=30%'] };
    const { rows } = packHistory({ runs: [{ ...control, variant: [] }, control, swept] });
    assert.deepEqual(rows.map(({ variant }) => variant), [[], ['--no-faults'], ['loss=30%']]); // prettier-ignore
  });

  it('forgets what an interrupted loop had not begun, once it has gone on', () => {
    const { scenario, variant, seed, invokedAt } = entry;
    const stopped = { scenario, variant, seed, invokedAt, reason: 'not started: interrupted' };
    const never = { ...stopped, seed: 99 };
    const { notRun } = packHistory({ runs: [entry], notRun: [stopped, never, never] });
    assert.equal(notRun.length, 1);
  });

  it('links to directories of any name', () => {
    assert.equal(linkTo('a b/50%?#', 'report.html'), 'a%20b/50%25%3F%23/report.html');
    assert.equal(linkTo('\ud800', 'x'), '%EF%BF%BD/x');
    assert.equal(linkTo('', 'report.html'), 'report.html');
  });

  it("keeps users' texts text", () => {
    const evil = '</script><script>alert(1)</script>"\u001b[31m';
    const run = {
      ...entry,
      scenario: evil,
      about: evil,
      reason: evil,
      answer: evil,
      directory: 'x"><b>',
    };
    const html = indexHtml({ runs: [run], tables: [evil] }, { script: '', style: '' });
    assert.equal(html.match(/<script/gu).length, 2);
    assert.doesNotMatch(html, /alert\(1\)<\/script>"|\u001b|<b>/u);
  });

  it('has nothing to say of no runs', () => {
    assert.match(indexHtml({ runs: [] }, { script: '', style: '' }), /0 runs/);
  });
});
