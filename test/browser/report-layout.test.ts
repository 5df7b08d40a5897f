import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Locator, Page } from 'playwright-core';
import { bundlePage } from '../../scripts/bundle-page.mjs';
import { renderReports } from '../../src/results/report/render-reports.ts';
import { flakyWanRun } from '../golden/flaky-wan-run.ts';
import { makeConvergingRun } from '../unit/results/check/converging-run.ts';
import { always, back, edge, makeRun } from '../unit/results/check/make-run.ts';
import { splitBrainEvents } from '../unit/plugins/ledger/split-brain.ts';
import { lab } from '../unit/plugins/observe/two-site-lab.ts';
import { findAxeViolations, startChromium, waitUntil } from './chromium.ts';

const COLLAPSED_SECTIONS = ['Measures', 'Fault verification', 'Scenario'];

/** Lists the elements that hide content horizontally, and the text that lies outside the window or its chart. */
const FIND_CLIPPED_SCRIPT = `[...document.querySelectorAll('#page *')].filter((element) => {
  const box = element.getBoundingClientRect();
  if (box.width <= 1 || element.closest('.hidden') !== null) return false;
  if (element instanceof SVGElement) {
    if (element.tagName !== 'text') return false;
    const chart = element.ownerSVGElement.getBoundingClientRect();
    return box.left < chart.left - 1 || box.right > chart.right + 1;
  }
  const hidesContent = getComputedStyle(element).overflowX !== 'visible' && element.scrollWidth > element.clientWidth + 1;
  return hidesContent || box.left < 0 || box.right > innerWidth;
}).map((element) => element.outerHTML.slice(0, 120))`;

/** Returns true if the element lies within the window, and nothing covers or clips its top and bottom. */
function isOnScreen(locator: Locator): Promise<boolean> {
  return locator.evaluate((element) => {
    const { left, top, bottom, width } = element.getBoundingClientRect();
    return [top + 2, bottom - 2].every((y) => element.contains(document.elementFromPoint(left + width / 2, y)));
  });
}

function makeUnreadyRun(): ReturnType<typeof makeRun> {
  const signal = 'gw.holds["fw-a"]';
  const conditions = [{ text: signal, value: false, signals: { [signal]: false }, because: ['no advertisement'] }];
  return makeRun({
    ready: false,
    reason: 'never-ready',
    endS: 0,
    signals: { [signal]: [[-1, false]] },
    types: { [signal]: 'boolean' },
    checks: [always(signal), always(`not ${signal}`)],
    more: [{ t: 0, type: 'never-ready', conditions }],
    plan: { topology: lab },
  });
}

describe('the layout of report.html', function () {
  this.timeout(60_000);
  let browser: Browser | undefined;
  let directory: string | undefined;
  let page: Page;

  before(async function () {
    browser = await startChromium();
    if (browser === undefined) this.skip();
    const root = (directory = mkdtempSync(join(tmpdir(), 'chaos-layout-')));
    const assets = await bundlePage('src/results/report/html/page');
    const renderHtml = ({ run, events }: ReturnType<typeof makeRun>): string => {
      const lines = events.map((event) => `${JSON.stringify(event)}\n`).join('');
      return renderReports({ run, events: lines, host: '', page: assets }).files['report.html'] ?? '';
    };
    const failing = renderReports({ ...flakyWanRun(1), page: assets }).files['report.html'] ?? '';
    const renderRecorded = (name: string): string => {
      const [run, events, host] = ['run.json', 'events.ndjson', 'host.ndjson'].map((file) =>
        execFileSync('tar', ['-xOf', `test/golden/recorded/${name}.tar.xz`, file], {
          encoding: 'utf8',
          maxBuffer: Infinity,
        }),
      );
      return renderReports({ run: JSON.parse(run), events, host, page: assets }).files['report.html'] ?? '';
    };
    for (const [name, html] of Object.entries({
      'failing.html': failing,
      'four-probes.html': renderRecorded('two-site-firewall/flaky-wan'),
      'one-probe.html': renderRecorded('two-nodes/two-nodes'),
      'cluster.html': renderRecorded('postgres-sites/postgres-two-primaries-failed'),
      'many-checks.html': renderHtml(
        makeRun({
          signals: { x: [[-1, 1], [21, 0], [31, 1]] }, // prettier-ignore
          // The outage takes 10 s, so the last nine checks fail.
          checks: Array.from({ length: 30 }, (_, i) => ({
            ...always('x == 1', { total: 30.5 - i }),
            name: `check ${i}`,
          })),
        }),
      ),
      'coarse.html': renderHtml(
        makeRun({
          signals: { x: [[-1, 1], [21, 0], [31, 1]] }, // prettier-ignore
          resolutionMs: 1000,
          checks: [always('x == 1', { total: 9.9 })],
        }),
      ),
      'not-ready.html': renderHtml(makeUnreadyRun()),
      'convergence.html': renderHtml(makeConvergingRun({})),
      'no-recovery.html': renderHtml(
        makeRun({
          signals: { x: [[-1, 1], [21, 0]] }, // prettier-ignore
          steps: { cut: [20, 60] },
          checks: [back('x == 1', edge('cut', 'start'), 2)],
        }),
      ),
      'ledger.html': renderHtml(makeRun({ more: splitBrainEvents() })),
    })) {
      writeFileSync(join(root, name), html);
    }
  });

  afterEach(() => (page as Page | undefined)?.close());

  after(async () => {
    await browser?.close();
    if (directory !== undefined) rmSync(directory, { recursive: true });
  });

  async function open(name: string, { width = 1280, height = 900, hash = '' } = {}): Promise<void> {
    assert.ok(browser && directory);
    page = await browser.newPage({ viewport: { width, height }, reducedMotion: 'reduce' });
    await page.goto(`${pathToFileURL(join(directory, name)).href}${hash}`);
    await page.waitForSelector('.tl-axis');
  }

  const openSections = (): Promise<string[]> => page.locator('.collapsed > details[open] h2').allTextContents();
  const link = (name: string) => page.getByRole('link', { name, exact: true });

  it('shows the checks, then the timeline, then the collapsed sections', async () => {
    await open('failing.html');
    const titles = ['Checks', 'Timeline', 'Topology', 'Events', ...COLLAPSED_SECTIONS, 'Run details'];
    assert.deepEqual(await page.locator('main h2').allTextContents(), titles);
    assert.deepEqual(await page.locator('.section-links a').allTextContents(), titles);
    assert.deepEqual(await page.locator('.collapsed h2').allTextContents(), COLLAPSED_SECTIONS);
    assert.deepEqual(await openSections(), []);
    assert.match(await page.locator('.check summary').first().innerText(), /^Failed\s+dual master/);
  });

  it('shows the cause of a failure without a click, and leads the timeline with the failed signal', async () => {
    await open('failing.html');
    assert.equal(await page.locator('.check.fail .chain li').first().isVisible(), true);
    assert.equal(await page.locator('.lane .lane-name').first().innerText(), 'gw.masters');
    const getFill = (name) =>
      page.locator(`[data-row="lane ${name}"] .outage`).evaluate((path) => getComputedStyle(path).fill);
    assert.notEqual(await getFill('gw.masters'), await getFill('users-b.ok'));
  });

  for (const name of ['four-probes.html', 'failing.html', 'cluster.html', 'many-checks.html']) {
    it(`has the result, the checks and the start of the timeline on the first screen (${name})`, async () => {
      await open(name, { width: 1440 });
      for (const selector of ['.answer', '.check > details > summary', '.tl-row.steps', '.tl-row.lane >> nth=0']) {
        const elements = await page.locator(selector).all();
        assert.ok(elements.length > 0, selector);
        for (const element of elements) assert.ok(await isOnScreen(element), selector);
      }
    });
  }

  it('lists each check of the main example with its value and limit, and opens its source', async () => {
    await open('four-probes.html');
    assert.equal(await page.locator('.check').count(), 8);
    const check = page.locator('.check.pass').first();
    assert.deepEqual(await check.locator('.meter').allTextContents(), [
      'longest 3.04 s (limit 5 s)',
      'total 5.51 s (limit 30 s)',
    ]);
    await check.locator('summary').press('Enter');
    assert.match(await check.locator('.source pre').innerText(), /^ +- name: .*\s+always: gw\.masters <= 1\n/);
    await check.getByRole('button', { name: 'scenarios/flaky-wan.yml:57' }).click();
    assert.ok(await isOnScreen(page.locator('.scenario .marked[data-line="57"]')));
  });

  it('lists the problems first, and folds the other checks', async () => {
    await open('many-checks.html');
    assert.equal(await page.locator('.check').count(), await page.locator('.check.fail').count());
    await page.getByRole('button', { name: 'Show 22 more checks (1 failed, 21 passed)' }).click();
    assert.equal(await page.locator('.check').count(), 30);
  });

  for (const [width, height] of [
    [1440, 900],
    [1280, 720],
    [390, 844],
  ]) {
    // prettier-ignore
    it(`shows a clicked row with its events and the topology (${width} x ${height}) @extended`, async () => {
      await open('four-probes.html', { width, height });
      const rows = page.locator('.tl-row[data-row]');
      for (const row of [rows.last(), rows.first(), page.locator('[data-row="lane core.full"]')]) {
        await row.locator('> svg').click();
        assert.ok(await isOnScreen(row));
        for (const selector of ['.log .cursor-row', ...(width > 1000 ? ['.net'] : [])]) {
          assert.ok(await isOnScreen(page.locator(selector)), selector);
        }
        await page.keyboard.press('Escape');
        assert.ok(await isOnScreen(row));
      }
    });
  }

  it('labels rows and boolean values in words', async () => {
    await open('four-probes.html', { hash: '#t=400s' });
    const getLabel = async (name) =>
      (await page.locator(`[data-row="lane ${name}"] .tl-label`).innerText()).split('\n');
    assert.deepEqual(await getLabel('core.full'), ['OSPF: full adjacencies', 'core.full', 'all full']);
    assert.deepEqual(await getLabel('ping-b.ok'), ['Ping from client-b: status', 'ping-b.ok', 'down']);
    assert.doesNotMatch(await page.locator('.viewer').textContent(), /true|false/);
  });

  it('draws the bounds of an inconclusive check around its limit', async () => {
    await open('coarse.html');
    const [, low, high] = /between (.*) and (.*?s)\./.exec(
      (await page.locator('.check .note').innerText()).replaceAll('\u00a0', ' '),
    );
    assert.equal(await page.locator('.check.inconclusive .meter').innerText(), `total ${low} to ${high} (limit 9.9 s)`);
    assert.equal(await page.locator('.meter-fill').count(), 0);
    const [range, limit] = await Promise.all(
      ['.meter-range', '.meter-limit'].map((each) => page.locator(each).boundingBox()),
    );
    assert.ok(range.x < limit.x && limit.x < range.x + range.width);
  });

  it('has one card for a lab that never became ready, and marks the node', async () => {
    await open('not-ready.html');
    assert.equal(await page.locator('.check').count(), 0);
    assert.match(await page.locator('.not-ready').innerText(), /no advertisement\s+2 checks could not be evaluated/);
    assert.deepEqual(await page.locator('.card.style-bad text').allTextContents(), ['fw-a', 'not ready']);
    assert.deepEqual(await findAxeViolations(page, '.checks-section'), []);
  });

  it('shows no duration for a check that did not recover', async () => {
    await open('no-recovery.html');
    const texts = await page.locator('.meter.over-limit').allTextContents();
    assert.deepEqual(texts, ['not reached (limit 2 s)']);
  });

  it('says why the main example passes, and has one signal and one loss plot for each probe', async () => {
    await open('four-probes.html');
    assert.equal(await page.locator('.answer').innerText(), '7 of 8 checks passed, 1 expected failure.');
    assert.equal(await page.locator('[data-row="plot loss"]').count(), 4);
    assert.equal(await page.locator('.timeline .key li:visible').count(), 4);
    const rows = page.locator('[data-row^="lane ping-b."]');
    assert.equal(await rows.count(), 1);
    await page.getByRole('button', { name: 'Show 3 more rows' }).click();
    assert.equal(await rows.count(), 2);
  });

  it('folds ARP rows without a dropped packet @extended', async () => {
    await open('one-probe.html');
    const rows = page.locator('[data-row^="track arp"] [aria-label$=" 0 dropped"]');
    assert.equal(await rows.count(), 0);
    await page.getByRole('button', { name: /control packet row/ }).click();
    assert.ok((await rows.count()) > 0);
  });

  it('opens a section from the navigation, and keeps the selected time @extended', async () => {
    await open('failing.html', { hash: '#t=213s' });
    await link('Measures').click();
    assert.deepEqual(await openSections(), ['Measures']);
    assert.equal(await page.locator('section:has(#measures) table').first().isVisible(), true);
    assert.equal(new URL(page.url()).hash, '#t=213s');
  });

  it('opens the section in the URL fragment, and scrolls to it @extended', async () => {
    await open('failing.html', { hash: '#measures' });
    await waitUntil(page, `Math.abs(document.getElementById('measures').getBoundingClientRect().top) < 50`);
    assert.deepEqual(await openSections(), ['Measures']);
    await page.evaluate(`location.hash = '#dose'`);
    await page.locator('.fault-verification table').waitFor();
  });

  it('opens every section for printing, and closes them again @extended', async () => {
    await open('failing.html');
    await link('Measures').click();
    await page.evaluate(`dispatchEvent(new Event('beforeprint'))`);
    assert.deepEqual(await openSections(), COLLAPSED_SECTIONS);
    await page.evaluate(`dispatchEvent(new Event('afterprint'))`);
    assert.deepEqual(await openSections(), ['Measures']);
  });

  for (const name of ['failing.html', 'convergence.html', 'ledger.html', 'four-probes.html']) {
    it(`cuts nothing off at 400 px (${name})`, async () => {
      await open(name, { width: 400 });
      await page.evaluate(`document.querySelectorAll('details').forEach((details) => { details.open = true; })`);
      await page.evaluate(
        `document.querySelectorAll('.more button, .tick input:not(:checked)').forEach((control) => control.click())`,
      );
      assert.deepEqual(await page.evaluate(FIND_CLIPPED_SCRIPT), []);
    });
  }

  it('aligns the directions in the fault table @extended', async () => {
    await open('failing.html');
    await link('Fault verification').click();
    const leftOffsets = await page.evaluate<number[]>(
      `[...document.querySelectorAll('td.direction')].map((cell) => cell.offsetLeft + parseFloat(getComputedStyle(cell).paddingLeft))`,
    );
    assert.ok(leftOffsets.length > 3);
    assert.equal(new Set(leftOffsets).size, 1);
  });

  it('draws an outage larger than the healthy state, with a legend and y axes', async () => {
    await open('failing.html');
    const row = page.locator('[data-row="lane users-b.ok"]');
    const outage = await row.locator('.outage').boundingBox();
    const healthy = await row.locator('.healthy').boundingBox();
    assert.ok(outage && healthy && outage.height > 3 * healthy.height);
    assert.match(await page.getByRole('list', { name: 'Timeline legend' }).innerText(), /outage/);
    const ticks = page.locator('[data-row="plot loss"] .y-axis text');
    assert.deepEqual(await ticks.allTextContents(), ['0', '50', '100']);
  });

  it('opens the event list without packets, daemon logs or fault details', async () => {
    await open('failing.html');
    assert.equal(await page.locator('.log tr:is(.frame, .daemon, .probe, .detail)').count(), 0);
    assert.match(await page.locator('.log tr.fault').first().innerText(), /step "bursts" started/);
    await page.getByLabel('fault details').check();
    await page.locator('.log tr.detail').first().waitFor();
  });
});
