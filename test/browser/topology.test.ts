import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { bundlePage } from '../../scripts/bundle-page.mjs';
import { renderReports } from '../../src/results/report/render-reports.ts';
import { makeRun } from '../unit/results/check/make-run.ts';
import { lab } from '../unit/plugins/observe/two-site-lab.ts';
import { findAxeViolations, startChromium } from './chromium.ts';
import { largeLabRun } from './large-lab-run.ts';

const position = { file: '', line: 1, column: 1 };

describe('the topology in report.html', function () {
  this.timeout(120_000);
  let browser: Browser;
  let directory: string;

  before(async function () {
    const started = await startChromium();
    if (started === undefined) {
      console.log('      skipped: /usr/bin/chromium is not installed (apt-get install chromium)');
      this.skip();
    }
    browser = started;
    directory = mkdtempSync(join(tmpdir(), 'chaos-network-'));
    const page = await bundlePage('src/results/report/html/page');
    for (const [name, run] of Object.entries({
      'small.html': makeTakeoverRun(),
      'large.html': largeLabRun(),
      'tall.html': largeLabRun(24),
    })) {
      const html = renderReports({ ...run, host: '', page }).files['report.html'];
      writeFileSync(join(directory, name), html ?? '');
    }
  });

  after(async () => {
    await (browser as Browser | undefined)?.close();
    if ((directory as string | undefined) !== undefined) rmSync(directory, { recursive: true });
  });

  async function open(name: string, reducedMotion: 'reduce' | 'no-preference' = 'reduce'): Promise<Page> {
    const context = await browser.newContext({
      viewport: { width: 1440, height: 900 },
      reducedMotion,
    });
    const page = await context.newPage();
    await page.goto(`file://${join(directory, name)}`);
    await page.waitForSelector('.tl-axis');
    return page;
  }

  const stateList = (page: Page): Promise<string[]> => page.locator('.net-states li').allInnerTexts();
  const shownTime = (page: Page): Promise<string> => page.locator('.net-time b').innerText();

  it('starts at an interesting time and says why', async () => {
    const page = await open('small.html');
    assert.match(await page.locator('.net-time').innerText(), /^at 15 s, during step “cut”$/);
    assert.deepEqual(await stateList(page), ['dci: cut, from sw-a to sw-b (step cut)', 'fw-a: master']);
    await page.context().close();
  });

  it('steps between changes with buttons and keys, and shows the state at each', async () => {
    const page = await open('small.html');
    await page.getByRole('button', { name: 'Next change' }).click();
    assert.equal(await shownTime(page), '20 s');
    assert.deepEqual(await page.locator('.card.style-bad .card-name').allTextContents(), ['fw-a', 'fw-b']);
    await page.getByRole('button', { name: 'Next change' }).press('ArrowRight');
    assert.equal(await shownTime(page), '30 s');
    assert.deepEqual(await stateList(page), ['fw-b: master']);
    await page.locator('h1').click();
    await page.keyboard.press(',');
    await page.keyboard.press(',');
    assert.equal(await shownTime(page), '10 s');
    await page.context().close();
  });

  it('follows the slider of the timeline', async () => {
    const page = await open('small.html');
    await page.getByRole('slider').fill('40000');
    assert.deepEqual(await stateList(page), ['fw-b: master']);
    assert.equal(await page.locator('.link-state').count(), 0);
    await page.context().close();
  });

  for (const motion of ['reduce', 'no-preference'] as const) {
    it(`plays to the end and can be paused (motion: ${motion}) @extended`, async () => {
      const page = await open('small.html', motion);
      await page.getByLabel('Speed').selectOption('fast');
      await page.getByRole('button', { name: 'Play' }).click();
      await page.locator('.net-time b').getByText('50 s', { exact: true }).waitFor();
      await page.getByRole('button', { name: 'Play' }).click();
      await page.getByRole('button', { name: 'Pause' }).click();
      const pausedTime = await shownTime(page);
      await page.evaluate('new Promise((next) => requestAnimationFrame(() => requestAnimationFrame(next)))');
      assert.equal(await shownTime(page), pausedTime);
      assert.notEqual(pausedTime, '50 s');
      await page.context().close();
    });
  }

  it('shows a link fault among hundreds of nodes', async () => {
    const page = await open('large.html');
    assert.equal(await page.locator('.net.large .dot:not([class*=style-])').count(), 309);
    await page.getByRole('slider').fill('0');
    assert.equal(await page.locator('.link-state').count(), 0);
    await page.getByRole('slider').fill('30000');
    assert.equal(await page.locator('.link-state').count(), 1);
    assert.match((await page.locator('.dot-name').allTextContents()).join(), /^dci: /);
    await page.context().close();
  });

  it('fills the window on request, zooms, pans and then shows the names of hundreds of nodes @extended', async () => {
    const page = await open('large.html');
    const diagram = async () => (await page.locator('svg.net').boundingBox())!;
    const small = await diagram();
    await page.getByRole('button', { name: 'Whole window' }).click();
    assert.equal(await page.locator('h1').isVisible(), false);
    assert.ok((await diagram()).width > small.width);
    for (let i = 0; i < 3; i++) await page.getByRole('button', { name: 'Enlarge the topology' }).click();
    assert.ok((await page.locator('.dot-name.style-plain').count()) > 100);
    const zoomed = await diagram();
    await page.mouse.move(500, 400);
    await page.mouse.down();
    await page.mouse.move(400, 400);
    await page.mouse.up();
    assert.equal(Math.round(zoomed.x - (await diagram()).x), 100);
    await page.getByRole('button', { name: 'Fit' }).click();
    await page.keyboard.press('Escape');
    await page.locator('h1').waitFor();
    assert.equal((await diagram()).width, small.width);
    await page.context().close();
  });

  it('shows the cursor of a link among the events, and the names of a tall lab at full size in the whole window @extended', async () => {
    const page = await open('tall.html#t=213s');
    await page.evaluate('new Promise(requestAnimationFrame)');
    const [list, row] = await Promise.all(
      ['.scroll.log', '.cursor-row'].map((each) => page.locator(each).boundingBox()),
    );
    assert.ok(Math.abs(row.y - list.y - list.height / 3) < 5);
    const getScale = () => page.locator('svg.net').evaluate((svg) => svg.getScreenCTM().a);
    assert.ok((await getScale()) < 0.8);
    await page.getByRole('button', { name: 'Whole window' }).click();
    await page.locator('.net-frame.zoomed').waitFor();
    assert.equal((await getScale()).toFixed(2), '1.00');
    await page.context().close();
  });

  it('has no axe violation', async () => {
    const page = await open('small.html');
    assert.deepEqual(await findAxeViolations(page, '.network'), []);
    await page.context().close();
  });
});

/**
 * Returns a run in which fw-b becomes master after one direction of the inter-site link was cut. Both firewalls are
 * master for ten seconds.
 */
function makeTakeoverRun() {
  const directions = [{ link: 'dci', direction: 'a>b' as const }];
  const fault = { kind: 'black-hole', params: { match: {} }, target: { directions, endpoints: [] } };
  const cut = {
    id: 'cut',
    position,
    startNs: 0,
    endNs: 0,
    active: [],
    faults: [fault],
    describe: 'cut',
  };
  const plan = {
    topology: lab,
    observers: [{ id: 'gw', kind: 'vrrp', params: { group: 51, nodes: ['fw-a', 'fw-b'] } }],
    probes: [],
    steps: [cut],
  };
  const { run, events } = makeRun({
    signals: {
      'gw.holds["fw-a"]': [
        [0, true],
        [30, false],
      ],
      'gw.holds["fw-b"]': [
        [0, false],
        [20, true],
      ],
    },
    types: { 'gw.holds["fw-a"]': 'boolean', 'gw.holds["fw-b"]': 'boolean' },
    steps: { cut: [10, 20] },
    endS: 50,
    plan,
  });
  return { run, events: events.map((event) => `${JSON.stringify(event)}\n`).join('') };
}
