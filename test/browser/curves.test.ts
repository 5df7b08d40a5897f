import assert from 'node:assert/strict';
import type { Browser } from 'playwright-core';
import { bundlePage } from '../../scripts/bundle-page.mjs';
import { buildRunTable } from '../../src/results/report/batch/run-table.ts';
import { makeSweep } from '../unit/results/report/curves/sample-sweep.ts';
import { startChromium } from './chromium.ts';
import { renderRunTableHtml } from '../documents.ts';

describe('the curves of a sweep in a browser', function () {
  this.timeout(120_000);
  let browser: Browser | undefined;
  let html: string;

  before(async function () {
    browser = await startChromium();
    if (browser === undefined) {
      console.log('      skipped: /usr/bin/chromium is not installed (apt-get install chromium)');
      this.skip();
    }
    const parameters = {
      delay: ['1ms', '10ms', '100ms', '1m30.5s'],
      variant: ['bfd', 'ospf-with-default-timers', 'a-very-long-name-that-needs-more-than-one-line-in-the-legend'],
    };
    const reports = makeSweep(parameters, 2, ([delay, variant], seed) => ({
      outage: delay === 3 && seed === 0 ? null : 40 ** delay * (1 + variant + seed / 50),
      recovered: variant + seed > delay,
    }));
    html = renderRunTableHtml(buildRunTable(reports), await bundlePage('src/results/report/html/static/page'));
  });

  after(async () => {
    await browser?.close();
  });

  for (const [width, colorScheme, paper] of [
    [400, 'dark', 'rgb(27, 32, 36)'],
    [1280, 'light', 'rgb(255, 255, 255)'],
  ] as const) {
    it(`cut nothing off at ${width} px in ${colorScheme} mode`, async () => {
      const page = await browser.newPage({ viewport: { width, height: 900 }, colorScheme });
      await page.setContent(html.replaceAll('<details>', '<details open>'));
      assert.equal(await page.getByRole('img', { name: /^outage \(s\) against delay, for variant=bfd/ }).count(), 1);
      assert.equal(await page.getByRole('img').count(), 4);
      assert.equal(await page.evaluate(`getComputedStyle(document.querySelector('.paper')).fill`), paper);
      assert.equal(await page.evaluate('document.documentElement.scrollWidth'), width);
      const clipped = await page.locator('svg text, svg path').evaluateAll((elements) =>
        elements
          .filter((element) => {
            const [inner, outer] = [element, element.closest('svg')].map((each) => each.getBoundingClientRect());
            return (
              inner.left < outer.left ||
              inner.right > outer.right ||
              inner.top < outer.top ||
              inner.bottom > outer.bottom
            );
          })
          .map(({ outerHTML }) => outerHTML),
      );
      assert.deepEqual(clipped, []);
      await page.close();
    });
  }
});
