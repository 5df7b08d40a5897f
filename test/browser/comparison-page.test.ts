import assert from 'node:assert/strict';
import type { Browser } from 'playwright-core';
import { bundlePage } from '../../scripts/bundle-page.mjs';
import { compareRuns } from '../../src/history/compare/compare.ts';
import { renderComparisonHtml } from '../../src/history/comparison-page/comparison-html.ts';
import type { RunEntry } from '../../src/history/run-entry.ts';
import { makeSampleHistory } from '../unit/history/sample-history.ts';
import { findAxeViolations, startChromium } from './chromium.ts';
import { findOverflowingElements } from './overflowing-elements.ts';

describe('the comparison page in a browser', function () {
  this.timeout(60_000);
  let browser: Browser | undefined;
  let html: string;

  before(async function () {
    browser = await startChromium();
    if (browser === undefined) {
      console.log('      skipped: /usr/bin/chromium is not installed (apt-get install chromium)');
      this.skip();
    }
    const { runs } = makeSampleHistory();
    const runsOnDay = (day: string): RunEntry[] => runs.filter(({ invokedAt }) => invokedAt.startsWith(day));
    html = renderComparisonHtml({
      comparison: compareRuns(runsOnDay('2026-12-10'), runsOnDay('2026-12-21'), { tolerance: 0.1 }),
      before: { name: 'reports@2026-12-10', path: '' },
      after: { name: 'reports@last', path: '' },
      assets: await bundlePage('src/report/html/static/page'),
    });
  });

  after(async () => {
    await browser?.close();
  });

  for (const width of [400, 1280]) {
    it(`has no axe violation and cuts nothing off at ${String(width)} px`, async () => {
      const page = await browser.newPage({ viewport: { width, height: 900 } });
      await page.setContent(html.replaceAll('<details>', '<details open>'));
      assert.match(await page.locator('h1').innerText(), /^2 regressions and 1 other change in 7 scenarios/);
      assert.deepEqual(await findOverflowingElements(page), []);
      assert.deepEqual(await findAxeViolations(page), []);
      await page.close();
    });
  }
});
