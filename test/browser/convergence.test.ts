import assert from 'node:assert/strict';
import { bundlePage } from '../../scripts/bundle-page.mjs';
import { renderReports } from '../../src/results/report/render-reports.ts';
import { reportSchema } from '../../src/results/report/report.schema.ts';
import { makeConvergingRun, routeChange, routingStep } from '../unit/results/check/converging-run.ts';
import { findAxeViolations, startChromium } from './chromium.ts';

const MARKUP = '<img src=x> is down';

describe('convergence in report.html', () => {
  let browser, page, cutSection;

  before(async function () {
    browser = await startChromium();
    if (browser === undefined) this.skip();
    const otherRouteChanges = ['r2', 'fw-a', 'fw-b', 'client-a'].map((node) => routeChange(13.5, node));
    const { run, events } = makeConvergingRun({
      more: [...otherRouteChanges, routingStep(13, 'r1', 'flooded', MARKUP)],
    });
    const { files } = renderReports({
      run,
      host: '',
      page: await bundlePage('src/results/report/html/page'),
      events: events.map((event) => `${JSON.stringify(event)}\n`).join(''),
    });
    reportSchema.parse(JSON.parse(files['report.json']));
    page = await browser.newPage({ viewport: { width: 1440, height: 900 }, bypassCSP: true });
    await page.setContent(files['report.html']);
    await page.locator('#convergence').click();
    cutSection = page.getByRole('group', { name: 'cut starts at 10 s' });
  });

  after(() => browser?.close());

  it('draws the phases of a flow to scale', async () => {
    const bar = cutSection.locator('.phase-bar').first();
    const [barBox, detectionBox] = [await bar.boundingBox(), await bar.locator('.phase-detected').boundingBox()];
    assert.ok(Math.abs(detectionBox.width / barBox.width - 3 / 4) < 0.02);
  });

  it('shows daemon messages as text, and all nodes on request', async () => {
    await cutSection.locator('summary').first().click();
    assert.ok((await cutSection.innerText()).includes(`3000.000 ms, r1: ${MARKUP}`));
    assert.equal(await cutSection.locator('.node-row').count(), 1);
    await cutSection.getByRole('button').click();
    assert.equal(await cutSection.locator('.node-row').count(), 5);
  });

  it('comes after the timeline, and has a link in the section navigation', async () => {
    const links = page.getByRole('navigation', { name: 'Sections' }).getByRole('link');
    const titles = await links.allInnerTexts();
    assert.equal(titles.length, await page.locator('main h2').count());
    assert.deepEqual(titles.slice(0, 4), ['Timeline', 'Topology', 'Events', 'Convergence']);
    await links.getByText('Convergence').click();
    assert.equal(await page.evaluate('document.activeElement.firstChild.id'), 'convergence');
    assert.ok((await page.evaluate('window.scrollY')) > 0);
  });

  it('is accessible and fits the width of a phone', async () => {
    await page.setViewportSize({ width: 375, height: 800 });
    assert.deepEqual(await findAxeViolations(page, '.convergence'), []);
    assert.equal(await page.evaluate('document.documentElement.scrollWidth'), 375);
  });
});
