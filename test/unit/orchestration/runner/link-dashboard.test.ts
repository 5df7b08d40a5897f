import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { renderHtmlPage } from '../../../../src/results/report/html/html-page.ts';
import { HISTORY_FILE } from '../../../../src/orchestration/runner/history/history-file.ts';
import { addDashboardLink } from '../../../../src/orchestration/runner/history/link-dashboard.ts';

describe('addDashboardLink', () => {
  const html = renderHtmlPage({ title: '', data: {}, noscriptHtml: '' }, { script: '', style: '' });
  let root: string;
  let run: string;

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'chaos-link-'));
    run = join(root, 'out', 'batch', 'run');
    mkdirSync(run, { recursive: true });
    writeFileSync(join(run, 'report.html'), html);
    writeFileSync(join(root, 'out', 'index.html'), '');
  });

  afterEach(() => {
    rmSync(root, { recursive: true });
  });

  it('records the path from the nearest dashboard', () => {
    writeFileSync(join(root, 'out', HISTORY_FILE), '');
    addDashboardLink(run);
    assert.ok(readFileSync(join(run, 'report.html'), 'utf8').includes('content="out/batch/run"'));
  });

  it('does not link to an index.html that is not a dashboard', () => {
    addDashboardLink(run);
    assert.equal(readFileSync(join(run, 'report.html'), 'utf8'), html);
  });

  it('ignores a run without a report', () => {
    assert.doesNotThrow(() => {
      addDashboardLink(join(root, 'missing'));
    });
  });
});
