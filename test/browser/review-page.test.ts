import assert from 'node:assert/strict';
import type { Browser } from 'playwright-core';
import { bundlePage } from '../../scripts/bundle-page.mjs';
import { runModeledReview } from '../unit/search/review/modeled-review.ts';
import { startChromium } from './chromium.ts';
import { renderReviewHtml } from '../documents.ts';

describe('the page of a review in a browser', () => {
  let browser: Browser | undefined;

  before(async function () {
    browser = await startChromium();
    if (browser === undefined) this.skip();
  });

  after(() => browser?.close());

  /** Calls `inspect` in two widths and both color schemes. */
  async function checkPage(models, inspect): Promise<void> {
    const { report, topology } = await runModeledReview(models);
    const html = renderReviewHtml(report, topology, await bundlePage('src/results/report/html/static/page'));
    for (const [width, colorScheme] of [
      [400, 'dark'],
      [1280, 'light'],
    ] as const) {
      const page = await browser.newPage({ viewport: { width, height: 900 }, colorScheme });
      await page.setContent(html);
      await inspect(page);
      await page.close();
    }
  }

  const losing = (ms: number) => ({
    outage: (failure) => (failure === 'black-hole core' ? ms : failure === 'node-stop r1' ? Infinity : 0),
  });

  it('draws the two timelines side by side, on the same scale', () =>
    checkPage({ old: losing(10_000), new: losing(40_000) }, async (page) => {
      const bars = await page.locator('.timelines tbody tr').first().locator('.outage').all();
      const [before, after] = await Promise.all(bars.map((bar) => bar.boundingBox()));
      assert.equal(before.y, after.y);
      assert.ok(after.x > before.x + before.width);
      assert.equal(Math.round(after.width / before.width), 4);
    }));

  it('colors the topology by outage', () =>
    checkPage({ new: losing(4000) }, async (page) => {
      const titles = (level: string) => page.locator(`.diagram > svg .${level} title`).allTextContents();
      assert.match((await titles('critical')).join('|'), /^When node r1 is powered off[^|]*$/);
      assert.match((await titles('medium')).join('|'), /^When link core fails silently[^|]*$/);
      const strokes = await page
        .locator('.diagram > svg :is(path, rect)')
        .evaluateAll((shapes) => shapes.map((shape) => getComputedStyle(shape).stroke));
      assert.match((await titles('untested')).join('|'), /no traffic between other nodes is left to judge/);
      assert.equal(new Set(strokes).size, 4);
    }));
});
