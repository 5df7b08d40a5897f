import assert from 'node:assert/strict';
import { getDashboardHref, withDashboardPath } from '../../../../../src/results/report/html/dashboard-link.ts';
import { renderHtmlPage } from '../../../../../src/results/report/html/html-page.ts';

describe('the link from a report to the dashboard', () => {
  const href = (url: string, recorded = 'reports/batch/run'): string | undefined =>
    getDashboardHref(recorded, new URL(url));

  it('points to the dashboard, even after the whole directory was moved', () => {
    assert.equal(href('file:///home/a/reports/batch/run/report.html'), '../../index.html');
    assert.equal(href('https://ci.test/7/reports/batch/run/report.html'), '../../index.html');
    assert.equal(href('file:///reports/a%20@b/report.html', 'reports/a%20%40b'), '../index.html');
  });

  it('works when the dashboard is the root of a server', () => {
    assert.equal(href('http://localhost/batch/run/report.html'), '../../index.html');
  });

  it('is absent for a copied report, and for a report without a dashboard', () => {
    assert.equal(href('file:///tmp/report.html'), undefined);
    assert.equal(href('file:///tmp/batch/run/report.html'), undefined);
    assert.equal(href('file:///batch/run/report.html'), undefined);
    assert.equal(href('file:///old-reports/batch/run/report.html'), undefined);
    assert.equal(href('file:///100%/report.html'), undefined);
    assert.equal(href('file:///reports/run/report.html', ''), undefined);
  });

  it('records one escaped path in the page', () => {
    const html = renderHtmlPage({ title: '', data: {}, noscriptHtml: '' }, { script: '', style: '' });
    const linked = withDashboardPath(withDashboardPath(html, ['old', 'run']), ['"><$&', 'run']);
    assert.deepEqual(linked.match(/<meta name="chaos-dashboard".*/gu), [
      '<meta name="chaos-dashboard" content="%22%3E%3C%24%26/run">',
    ]);
  });
});
