import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Locator } from 'playwright-core';
import { upgradeBatchCheck } from '../../src/results/report/batch/old-gate-reason.ts';
import { renderDashboardHtml } from '../../src/results/history/dashboard-html.ts';
import { bundlePage } from '../../scripts/bundle-page.mjs';
import { makeSampleHistory } from '../unit/results/history/sample-history.ts';
import { makeRunEntry } from '../unit/results/history/make-run-entries.ts';
import { findAxeViolations, startChromium, waitUntil } from './chromium.ts';
import { findOverflowingElements } from './overflowing-elements.ts';

describe('index.html in a browser', function () {
  this.timeout(60_000);
  let browser;
  let directory;

  before(async function () {
    browser = await startChromium();
    if (browser === undefined) {
      console.log('      skipped: /usr/bin/chromium is not installed (apt-get install chromium)');
      this.skip();
    }
    directory = mkdtempSync(join(tmpdir(), 'chaos-index-'));
    const assets = await bundlePage('src/results/history/page');
    const write = (name, data) => {
      writeFileSync(join(directory, name), renderDashboardHtml(data, assets));
    };
    const history = makeSampleHistory();
    write('sample.html', history);
    write('single-run.html', { runs: history.runs.slice(0, 1) });
    const [run] = history.runs;
    const hostileText = '<b>"x" & \u202e#?% y</b>';
    const hostile = {
      ...run,
      scenario: hostileText,
      about: hostileText,
      answer: hostileText,
      reason: hostileText,
      variant: ['a=<i>'],
    };
    write('hostile.html', {
      runs: [
        { ...hostile, directory: 'a b/50%?#<' },
        { ...hostile, report: null },
      ],
    });
    const batchAtMinute = (minute) => {
      const time = `2026-12-20T02:0${minute}:00.000Z`;
      return { batch: `n${minute}`, invokedAt: time, startedAt: time };
    };
    const running = makeRunEntry({ ...batchAtMinute(2), scenario: 'good', outcome: 'unfinished' });
    write('rerun.html', {
      runs: [
        makeRunEntry({ ...batchAtMinute(0), scenario: 'broken', outcome: 'fail' }),
        makeRunEntry({ ...batchAtMinute(0), scenario: 'broken', seed: 2 }),
        makeRunEntry({ ...batchAtMinute(0), scenario: 'good' }),
        makeRunEntry({ ...batchAtMinute(1), scenario: 'broken', seed: 2 }),
        makeRunEntry({ ...batchAtMinute(1), scenario: 'good' }),
        running,
      ],
      running: [running.directory],
    });
    const longName = 'a_very_long_name_without_a_place_to_break_'.repeat(2);
    write('long.html', {
      runs: [0, 1].flatMap((minute) =>
        Array.from({ length: 20 }, (_, i) => {
          const measures = [{ name: longName, unit: 'kbit/s', value: 90_000 + 1000 * minute + i }];
          const outcome = i < 2 ? 'fail' : 'pass';
          const checks = [{ name: `${longName}${String(i)}`, outcome }];
          const reason = i < 2 ? checks[0].name : 'all 4 checks passed';
          return makeRunEntry({
            ...batchAtMinute(minute),
            scenario: longName,
            seed: i + 1,
            measures,
            outcome,
            checks,
            reason,
          });
        }),
      ),
    });
    const gated = [3, 4, 8].map((value, i) =>
      makeRunEntry({ scenario: 'cut', seed: i + 1, report: null, measures: [{ name: 'outage', unit: 's', value }] }),
    );
    const { scenario, variant, invokedAt } = gated[0];
    const reason =
      '"outage" got worse: 3 s → 5 s. Changed: r1.conf. To accept this, add this line to cut.yml: accept: x';
    const checks = [
      upgradeBatchCheck({ kind: 'gate', scenario, variant, name: 'no regression', outcome: 'fail', reason }),
    ];
    write('gated.html', {
      runs: gated,
      records: [{ scenario, invokedAt, variants: [variant], checks, distrusted: [] }],
    });
    write('large.html', makeSampleHistory({ batches: 200, seeds: 5 }));
  });

  after(async () => {
    await browser?.close();
    if (directory !== undefined) rmSync(directory, { recursive: true });
  });

  async function open(name, { width = 1280, scheme = 'light', hash = '' } = {}) {
    const context = await browser.newContext({
      viewport: { width, height: 900 },
      colorScheme: scheme,
    });
    const page = await context.newPage();
    const problems = [];
    page.on('console', (message) => {
      if (['error', 'warning'].includes(message.type())) problems.push(message.text());
    });
    page.on('pageerror', (error) => problems.push(error.message));
    page.on('request', (request) => {
      if (!request.url().startsWith(`file://${directory}`)) problems.push(request.url());
    });
    await page.goto(`file://${join(directory, name)}${hash}`);
    await page.waitForSelector('h1');
    return { page, problems };
  }

  for (const [name, width, scheme, hash, tag = ''] of [
    ['sample.html', 400, 'light', '#scenario=flaky-wan'],
    ['hostile.html', 400, 'light', ''],
    ['single-run.html', 1280, 'dark', '', ' @soak'],
    ['sample.html', 1920, 'dark', '#scenario=flaky-wan', ' @soak'],
    ['large.html', 1920, 'light', '', ' @soak'],
  ]) {
    it(`has no axe violations, errors or overflow: ${name}${hash}, ${scheme}, ${String(width)} px${tag}`, async () => {
      const { page, problems } = await open(name, { width, scheme, hash });
      assert.deepEqual(await findAxeViolations(page), []);
      assert.equal(await page.evaluate('document.documentElement.scrollWidth'), width);
      assert.deepEqual(problems, []);
      await page.context().close();
    });
  }

  const rowNames = (page) => page.locator('.board-row h3').allInnerTexts();

  it('shows new failures first, and lists failing scenarios at the top', async () => {
    const { page } = await open('sample.html');
    assert.equal(await page.locator('h1').innerText(), '2 of 8 scenarios failing, 1 could not run, 2 inconclusive');
    assert.match(await page.locator('.status-list').first().innerText(), /^New failures\s+stp-silent-cut/);
    assert.match(await page.locator('.unrepeatable-runs').innerText(), /stp-carrier-cut/);
    assert.deepEqual((await rowNames(page)).slice(0, 2), ['redis-two-masters', 'stp-silent-cut']);
    await page.context().close();
  });

  it('stays red after passing seeds were rerun, and counts a run in progress', async () => {
    const { page } = await open('rerun.html');
    assert.equal(await page.locator('.hero.fail h1').innerText(), '1 of 2 scenarios failing, 1 running');
    assert.match(await page.locator('.status-list').innerText(), /broken/);
    assert.deepEqual(await page.locator('.board-row .badge').allTextContents(), ['Fail', 'Pass']);
    await page.context().close();
  });

  it('keeps its filters in the URL for back, forward and reload @extended', async () => {
    const { page } = await open('sample.html');
    await page.getByRole('combobox', { name: 'Scenario' }).selectOption('flaky-wan');
    await page.waitForSelector('#measures');
    const table = page.getByRole('link', { name: 'Compare these runs side by side' });
    assert.equal(await table.getAttribute('href'), '2026-12-21/table-flaky-wan.html');
    await page.getByRole('button', { name: 'Pass' }).click();
    await waitUntil(page, () => location.hash.includes('outcome=pass'));
    const url = page.url();
    await page.goBack();
    assert.equal(await page.getByRole('button', { name: 'Pass' }).getAttribute('aria-pressed'), 'false');
    await page.goBack();
    await page.waitForSelector('#measures', { state: 'detached' });
    assert.equal((await rowNames(page)).length, 8);
    await page.goForward();
    await page.goForward();
    assert.equal(page.url(), url);
    await page.reload();
    assert.deepEqual(await rowNames(page), ['flaky-wan']);
    await page.context().close();
  });

  it('searches while typing, without a history entry per letter @extended', async () => {
    const { page } = await open('sample.html');
    const before = await page.evaluate('history.length');
    await page.getByRole('searchbox').pressSequentially('acknowledged orders');
    assert.deepEqual(await rowNames(page), ['redis-two-masters']);
    assert.equal(await page.evaluate('history.length'), before);
    await page.getByRole('link', { name: 'Clear filters' }).click();
    await waitUntil(page, () => location.hash === '');
    assert.equal((await rowNames(page)).length, 8);
    await page.context().close();
  });

  it('shows a new filter before the browser runs its next task @extended', async () => {
    const { page } = await open('sample.html');
    const rowCount = await page.evaluate(`location.hash = '#scenario=flaky-wan';
      Promise.resolve().then(() => document.querySelectorAll('.board-row').length)`);
    assert.equal(rowCount, 1);
    await page.context().close();
  });

  it('marks a step change and names the inputs that changed with it', async () => {
    const { page } = await open('sample.html');
    const changed = page.locator('section:has(#moved) .measure');
    await changed.first().waitFor();
    assert.match(
      await changed.first().innerText(),
      /dual-master\[deaf\][^]*42\.\d+ s → 12\.\d+ s\. Changed at the same time: images and keepalived 2\.2\.7 → 2\.2\.8/,
    );
    await page.context().close();
  });

  it('moves between batches and rows with the arrow keys, and opens a cell with Enter @extended', async () => {
    const { page } = await open('sample.html');
    const focusedLabel = () => page.evaluate('document.activeElement.getAttribute("aria-label")');
    await page.locator('.board-row').first().locator('a.cell[tabindex="0"]').focus();
    assert.match(await focusedLabel(), /^redis-two-masters, 21 Dec: 2 fail/);
    await page.keyboard.press('ArrowLeft');
    assert.match(await focusedLabel(), /^redis-two-masters, 20 Dec/);
    await page.keyboard.press('ArrowDown');
    assert.match(await focusedLabel(), /^stp-silent-cut, 20 Dec: 2 pass/);
    await page.keyboard.press('Enter');
    await waitUntil(page, () => location.hash.includes('night='));
    assert.equal(await page.locator('.runs tbody .seeds a').count(), 2);
    await page.context().close();
  });

  it('links each run to its report, even with special characters in the directory name', async () => {
    const { page } = await open('hostile.html');
    const links = page.locator('.runs tbody th a');
    assert.equal(await links.count(), 1);
    const { pathname } = new URL(await links.first().evaluate((link) => link.href));
    assert.equal(decodeURIComponent(pathname), join(directory, 'a b/50%?#</report.html'));
    assert.equal(await page.locator('b, i:not(.part)').count(), 0);
    await page.context().close();
  });

  it('renders only the first rows of ten thousand runs', async () => {
    const { page } = await open('large.html');
    assert.ok((await page.locator('.runs tbody tr').count()) <= 40);
    assert.ok((await page.locator('*').count()) < 4000);
    await page.getByRole('button', { name: /runs hidden/ }).click();
    assert.ok((await page.locator('.runs tbody tr').count()) > 200);
    await page.context().close();
  });

  it('draws each trend on a labeled y axis, with a legend', async () => {
    const { page } = await open('sample.html', { hash: '#scenario=flaky-wan' });
    const measure = page.locator('.measure', { hasText: 'dual-master[deaf]' });
    const labels = measure.locator('.y-axis span');
    assert.deepEqual(await labels.allInnerTexts(), ['0 s', '20 s', '40 s', '60 s']);
    const centerY = async (locator: Locator): Promise<number> => {
      const { y, height } = await locator.boundingBox();
      return y + height / 2;
    };
    const [zeroY, sixtyY] = [await centerY(labels.first()), await centerY(labels.last())];
    const drawnSeconds = (60 * (zeroY - (await centerY(measure.locator('.dot').first())))) / (zeroY - sixtyY);
    assert.ok(Math.abs(drawnSeconds - 42) < 1.5, `the first batch is drawn at ${String(drawnSeconds)} s`);
    assert.match(await page.locator('#measures + .legend').innerText(), /Median[^]*Lowest to highest[^]*Step change/);
    assert.match(await page.locator('#scenarios + .legend').innerText(), /one batch[^]*Fail[^]*Pass/);
    await page.context().close();
  });

  it('shows the previous value of a measure, and all earlier values on request', async () => {
    const { page } = await open('sample.html', { hash: '#scenario=flaky-wan' });
    const measure = page.locator('.measure', { hasText: 'dual-master[deaf]' });
    assert.match(await measure.locator('.previous').innerText(), /^previous 12\.\d+ s$/);
    await measure.getByText('Values of 14 batches').click();
    const rows = measure.locator('tbody tr');
    assert.match(await rows.last().innerText(), /^8 Dec\s+4[12](\.\d+)? s/);
    assert.equal(await rows.count(), 14);
    await page.context().close();
  });

  it('lists seeds with the same result in one row, and different failures apart', async () => {
    const { page } = await open('long.html', { hash: '#last=1' });
    const rows = page.locator('.runs tbody tr');
    assert.deepEqual(await rows.locator('.badge').allInnerTexts(), ['Fail', 'Fail', 'Pass']);
    assert.equal(await page.locator('.runs').getByText('All 4 checks passed.').count(), 1);
    await rows.last().getByRole('button', { name: 'Show 6 more' }).click();
    await rows
      .last()
      .getByRole('link', { name: /seed 20$/ })
      .waitFor();
    assert.equal(await rows.last().getByRole('link').count(), 18);
    await page.context().close();
  });

  it('separates a regression from its advice, labels median and mean, and lists removed runs once', async () => {
    const { page } = await open('gated.html', { hash: '#scenario=cut' });
    assert.deepEqual(await page.locator('header :is(.answer, .judgement)').allTextContents(), [
      '"outage" got worse: 3 s → 5 s.',
      'Changed: r1.conf.',
      'To accept this, add this line to cut.yml: accept: x',
    ]);
    assert.match(await page.locator('.latest-values').innerText(), /median 4\ss[^]*mean 5\ss/);
    assert.equal(await page.locator('.seeds').innerText(), 'seeds 1, 2, 3 (removed)');
    await page.context().close();
  });

  it('collapses the summaries of further seeds', async () => {
    const { page } = await open('sample.html', { hash: '#scenario=flaky-wan&last=1' });
    const row = page.locator('.runs tbody tr');
    assert.equal((await row.innerText()).match(/Both firewalls/g).length, 1);
    await row.getByText('5 more summaries').click();
    await row.getByText(/^Seed 6: Both firewalls/).waitFor();
    await page.context().close();
  });

  for (const [name, hash] of [
    ['sample.html', ''],
    ['sample.html', '#scenario=flaky-wan'],
    ['long.html', ''],
    ['long.html', `#scenario=${'a_very_long_name_without_a_place_to_break_'.repeat(2)}`],
  ]) {
    it(`cuts nothing off at 400 px, and keeps each seed on one line: ${name}${hash.slice(0, 20)}`, async () => {
      const { page } = await open(name, { width: 400, hash });
      if (hash !== '') {
        await page.locator('.values summary').first().click();
        await page.locator('.values table').waitFor();
      }
      assert.deepEqual(await findOverflowingElements(page), []);
      const heights = await page
        .locator('.seeds > *')
        .evaluateAll((seeds) => seeds.map((seed) => seed.getBoundingClientRect().height));
      assert.ok(heights.length > 0 && Math.max(...heights) < 30, String(heights));
      await page.context().close();
    });
  }

  it('prints without its controls @extended', async () => {
    const { page } = await open('sample.html');
    await page.emulateMedia({ media: 'print' });
    assert.equal(await page.locator('.filters').isVisible(), false);
    assert.equal(await page.locator('.board').isVisible(), true);
    await page.context().close();
  });

  it('lists the newest runs without JavaScript', async () => {
    const context = await browser.newContext({ javaScriptEnabled: false });
    const page = await context.newPage();
    await page.goto(`file://${join(directory, 'sample.html')}`);
    const items = page.locator('li');
    assert.match(await items.first().innerText(), /^Fail: .*seed/);
    assert.match(await items.first().locator('a').getAttribute('href'), /report\.html$/);
    await context.close();
  });
});
