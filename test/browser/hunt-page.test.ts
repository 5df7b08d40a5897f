import assert from 'node:assert/strict';
import type { Browser } from 'playwright-core';
import { bundlePage } from '../../scripts/bundle-page.mjs';
import { renderHuntHtml } from '../../src/hunt/report/hunt-html.ts';
import { useTempDirectory } from '../scratch.ts';
import { isFault, prepare, runModeledHunt } from '../unit/hunt/modeled-hunt.ts';
import { findAxeViolations, startChromium } from './chromium.ts';
import { findOverflowingElements } from './overflowing-elements.ts';

describe('the page of a hunt in a browser', () => {
  const { path } = useTempDirectory();
  let browser: Browser | undefined;

  before(async function () {
    browser = await startChromium();
    if (browser === undefined) this.skip();
  });

  after(() => browser?.close());

  it('has no axe violation and cuts nothing off', async () => {
    const model = ({ steps }) => ({
      failed: steps.some((step) => isFault(step, 'pause')) ? ['safe'] : [],
      ...(steps.length > 1 && { outcome: 'inconclusive' }),
    });
    const { report } = await runModeledHunt(await prepare(path()), model);
    const html = renderHuntHtml(report, await bundlePage('src/report/html/static/page'));
    for (const width of [400, 1280]) {
      const page = await browser.newPage({ viewport: { width, height: 900 } });
      await page.setContent(html.replaceAll('<details>', '<details open>'));
      assert.match(await page.locator('h1').innerText(), /^fail \d findings? in 40 schedules/i);
      assert.equal(
        await page
          .locator('article')
          .first()
          .evaluate((card) => getComputedStyle(card).borderRadius),
        '8px',
      );
      assert.deepEqual(await findOverflowingElements(page), []);
      assert.deepEqual(await findAxeViolations(page), []);
      await page.close();
    }
  });
});
