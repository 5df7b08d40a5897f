import assert from 'node:assert/strict';
import { openLines, restLine } from '../../../../src/cli/run/outcome-lines.ts';
import type { CellOutcome } from '../../../../src/cli/run/run-cells.ts';
import { renderReports } from '../../../../src/report/render-reports.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';
import { fakeIo } from './fake-io.ts';

const { report } = renderReports(flakyWanRun(1));
const { io } = fakeIo();

function ran(seed: number, outcome = 'fail', more: Partial<CellOutcome> = {}): CellOutcome {
  const verdict = { ...report.verdict, outcome, answer: `It was ${String(seed)} s` };
  const finished = { report: { ...report, verdict }, directory: `/out/x-${String(seed)}`, bug: null };
  return { cell: { label: `x seed ${String(seed)}` }, code: 0, finished, note: '', ...more } as unknown as CellOutcome;
} // prettier-ignore

const told = (outcomes: readonly CellOutcome[]) => ({ outcomes, refused: [] });

describe('the summary of a batch', () => {
  it('lists failed runs with their answer, failed checks and report path', () => {
    const all = told([ran(1, 'pass'), ran(2), ran(3, 'pass')]);
    assert.deepEqual(openLines(all, io).split('\n'), [
      'FAIL  x seed 2  It was 2 s',
      '      ✗  dual master stays within budget: gw.masters <= 1 was false for 5.74 s in 7 episodes, longest 2.39 s',
      '      ✗  the tree never loops: tree.roots > 1 was true for 26.2 s in 1 episode',
      '      out/x-2/report.json',
    ]);
    assert.equal(restLine(all), '2 of 3 runs passed.');
    assert.equal(restLine(told([ran(1, 'pass'), ran(2, 'pass')])), 'Both runs passed.');
  });

  it('prints only two lines per run when many runs fail', () => {
    const all = told(Array.from({ length: 20 }, (_, seed) => ran(seed)));
    assert.equal(openLines(all, io).split('\n').length, 40);
    assert.equal(restLine(all), '');
  });

  it('prints a shared reason for not running once, and does not count those runs as passed', () => {
    const none = { finished: undefined, note: 'not started: interrupted' };
    const all = told([ran(1, 'pass'), ran(2, 'pass', none), ran(3, 'pass', none)]);
    assert.equal(openLines(all, io), 'NOT RUN  2 runs  not started: interrupted');
    assert.equal(restLine(all), '1 of 3 runs passed.');
    const unwritten = told([ran(1, 'pass', { note: 'reports not written' })]);
    assert.match(openLines(unwritten, io), /^pass {2}x seed 1 .*\(reports not written\)/);
  });

  it('does not nest parentheses in a note', () => {
    const note = 'kept from an interrupted batch (started 2026)';
    const failed = told([{ ...ran(1), note, kept: note }]);
    assert.match(openLines(failed, io), / \(kept from an interrupted batch, started 2026\)\n/);
  });

  it("lists an unreadable scenario and a reused run", () => {
    const refused = [{ scenario: 'bad', file: 'bad.yml', code: 64, said: 'chaos: bad.yml:1:1: what' }];
    assert.equal(openLines({ outcomes: [], refused }, io), 'NOT RUN  bad.yml  bad.yml:1:1: what');
    const note = 'kept from an interrupted loop: ran 2026';
    const kept = told([ran(1, 'pass', { note, kept: note }), ran(2, 'pass')]);
    assert.equal(openLines(kept, io), '');
    assert.equal(restLine(kept), `Both runs passed.\nx seed 1  ${note}`);
  }); // prettier-ignore
});
