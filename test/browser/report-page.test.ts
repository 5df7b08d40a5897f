import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { computeLogChecksum } from '../../src/results/check/log/log-state.ts';
import { readEvents } from '../../src/results/check/log/read-log.ts';
import type { PageAssets } from '../../src/results/report/html/html-page.ts';
import type { PageLine } from '../../src/results/report/html/page-data.ts';
import { createReportRenderers, evaluateLogs, renderReports } from '../../src/results/report/render-reports.ts';
import { flakyWanRun } from '../golden/flaky-wan-run.ts';
import { always, makeRun } from '../unit/results/check/make-run.ts';
import { splitBrainEvents } from '../unit/plugins/ledger/split-brain.ts';
import { bundlePage } from '../../scripts/bundle-page.mjs';
import { findAxeViolations, OPEN_SECTIONS_SCRIPT, startChromium, waitUntil } from './chromium.ts';
import { largeLabRun } from './large-lab-run.ts';

interface OpenedPage {
  readonly page: Page;
  /** Console errors, page errors, and requests for anything other than the file. */
  readonly problems: readonly string[];
}

interface OpenOptions {
  readonly width?: number;
  readonly scheme?: 'light' | 'dark';
}

describe('report.html in a browser', function () {
  this.timeout(60_000);
  let browser: Browser;
  let directory: string;

  before(async function () {
    const started = await startChromium();
    if (started === undefined) {
      console.log('      skipped: /usr/bin/chromium is not installed (apt-get install chromium)');
      this.skip();
    }
    browser = started;
    directory = mkdtempSync(join(tmpdir(), 'chaos-page-'));
    const page = await bundlePage('src/results/report/html/page');
    const write = (name: string, html: string | undefined): void => {
      writeFileSync(join(directory, name), html ?? '');
    };
    const sample = renderReports({ ...flakyWanRun(1), page });
    write('sample.html', sample.files['report.html']);
    const { run, events } = makeRun({ more: splitBrainEvents() });
    const lines = events.map((event) => `${JSON.stringify(event)}\n`).join('');
    write('ledger.html', renderReports({ run, events: lines, host: '', page }).files['report.html']);
    const checks = [
      { ...always('up', { total: 60 }), name: 'lenient' },
      { ...always('up'), name: 'strict' },
    ];
    const both = makeRun({ signals: { up: [[-1, true], [10, false], [20, true]] }, types: { up: 'boolean' }, checks }); // prettier-ignore
    const bothLines = both.events.map((event) => `${JSON.stringify(event)}\n`).join('');
    write('two-checks.html', renderReports({ run: both.run, events: bothLines, host: '', page }).files['report.html']);
    write('large.html', renderReports({ ...largeRun(), host: '', page }).files['report.html']);
    write('daemons.html', daemonsPage(page));
    write('large-lab.html', renderReports({ ...largeLabRun(), page }).files['report.html']);
  });

  after(async () => {
    await (browser as Browser | undefined)?.close();
    if ((directory as string | undefined) !== undefined) rmSync(directory, { recursive: true });
  });

  async function open(name: string, options: OpenOptions = {}): Promise<OpenedPage> {
    const { width = 1440, scheme = 'light' } = options;
    const context = await browser.newContext({
      viewport: { width, height: 900 },
      colorScheme: scheme,
      reducedMotion: 'reduce',
    });
    const page = await context.newPage();
    const problems: string[] = [];
    page.on('console', (message) => {
      if (message.type() === 'error' || message.type() === 'warning') problems.push(message.text());
    });
    page.on('pageerror', (error) => problems.push(error.message));
    page.on('request', (request) => {
      if (!request.url().startsWith(`file://${directory}`)) problems.push(request.url());
    });
    await page.goto(`file://${join(directory, name)}`);
    await page.waitForSelector('h1');
    // The timeline is drawn after the first frame, once its width is known.
    if ((await page.locator('.tl').count()) > 0) await page.waitForSelector('.tl-axis');
    return { page, problems };
  }

  // every-page.test.ts covers the ordinary reports.
  for (const name of ['ledger.html', 'large.html', 'large-lab.html']) {
    for (const [width, scheme, tag] of [
      [375, 'light', ''],
      [1440, 'dark', ' @soak'],
    ] as const) {
      it(`has no axe violations, errors or overflow: ${name}, ${scheme}, ${String(width)} px${tag}`, async () => {
        const { page, problems } = await open(name, { width, scheme });
        await page.evaluate(OPEN_SECTIONS_SCRIPT);
        assert.deepEqual(await findAxeViolations(page), []);
        const scrollWidth = await page.evaluate('document.documentElement.scrollWidth');
        assert.equal(scrollWidth, width);
        assert.deepEqual(problems, []);
        await page.context().close();
      });
    }
  }

  it('shows the result, with the failed check first', async () => {
    const { page } = await open('sample.html');
    assert.match(await page.locator('.answer').innerText(), /^Failed: "dual master stays within budget"/);
    assert.match(await page.locator('.check').first().innerText(), /dual master/);
    assert.equal(await page.locator('.pill').innerText(), 'Fail');
    await page.context().close();
  });

  it('shows a violation in the timeline when it is clicked, with values at the cursor', async () => {
    const { page } = await open('sample.html');
    await page.locator('.check.fail .when button').first().click();
    const values = await page.locator('.lane .tl-label').allInnerTexts();
    assert.ok(
      values.some((text) => /gw\.masters\s+2/.test(text)),
      values.join('|'),
    );
    assert.equal(await page.getByRole('button', { name: 'Whole run' }).isEnabled(), true);
    const rows = await page.locator('.log tbody tr').allInnerTexts();
    assert.ok(
      rows.some((text) => text.includes('gw.masters = 2')),
      rows.join('|'),
    );
    await page.context().close();
  });

  it('zooms by dragging, and shows the whole run again with a button @extended', async () => {
    const { page } = await open('sample.html');
    const ticks = (): Promise<string[]> => page.locator('.tl-axis text').allTextContents();
    const before = await ticks();
    await page.locator('.tl').scrollIntoViewIfNeeded();
    const box = await page.locator('.tl .lane svg').first().boundingBox();
    assert.ok(box);
    await page.mouse.move(box.x + 100, box.y + 5);
    await page.mouse.down();
    await page.mouse.move(box.x + 300, box.y + 5, { steps: 4 });
    await page.mouse.up();
    assert.notDeepEqual(await ticks(), before);
    await page.getByRole('button', { name: 'Whole run' }).click();
    assert.deepEqual(await ticks(), before);
    await page.context().close();
  });

  it('supports the slider, zoom, details and search with the keyboard alone', async () => {
    const { page } = await open('sample.html');
    await page.getByRole('slider').focus();
    await page.keyboard.press('ArrowRight');
    assert.match(await page.locator('.tools .at').innerText(), /^0\.5 s$/);
    await page.getByRole('button', { name: 'Zoom in' }).focus();
    await page.keyboard.press('Enter');
    assert.equal(await page.getByRole('button', { name: 'Whole run' }).isEnabled(), true);
    await page.locator('.excerpt summary').first().focus();
    await page.keyboard.press('Enter');
    assert.equal(await page.locator('.excerpt pre').first().isVisible(), true);
    await page.getByRole('searchbox').fill('several');
    const rows = await page.locator('.log tbody tr:not(.cursor-row)').allInnerTexts();
    assert.ok(rows.length > 0 && rows.every((text) => text.includes('several')), rows.join('\n'));
    await page.context().close();
  });

  it('reaches every control with Tab @extended', async () => {
    const { page } = await open('sample.html');
    await page.evaluate(`document.querySelectorAll('details').forEach((details) => { details.open = true; })`);
    const controlCount = await page.evaluate(
      `document.querySelectorAll('button:not([disabled]), input, summary, [tabindex="0"]').length`,
    );
    const reached = new Set<string>();
    for (let i = 0; i < Number(controlCount) + 5; i += 1) {
      await page.keyboard.press('Tab');
      const focusedIndex = await page.evaluate(
        `[...document.querySelectorAll('*')].indexOf(document.activeElement).toString()`,
      );
      reached.add(String(focusedIndex));
    }
    assert.ok(reached.size >= Number(controlCount), `${String(reached.size)} of ${String(controlCount)}`);
    await page.context().close();
  });

  /** Returns the screen position of a time in the named timeline row. */
  async function screenPosition(page: Page, rowKey: string, ms: number): Promise<[number, number]> {
    const svg = page.locator(`[data-row="${rowKey}"] > svg`).first();
    await svg.scrollIntoViewIfNeeded();
    const box = await svg.boundingBox();
    assert.ok(box);
    // The sample run lasts 497 s.
    return [box.x + (ms / 497_000) * box.width, box.y + box.height / 2];
  }

  const getHash = (page: Page): string => new URL(page.url()).hash;

  it('shows the events around a clicked episode, and links each event to the timeline', async () => {
    const { page } = await open('sample.html');
    // There are two masters from 212.939 s to 214.33 s.
    await page.mouse.click(...(await screenPosition(page, 'lane gw.masters', 213_500)));
    const selectedRow = page.locator('.log tr.cursor-row');
    assert.match(await selectedRow.innerText(), /212\.939 s\s+gw\.masters = 2 for 1\.39\ss, a violation of/);
    assert.equal(await selectedRow.isVisible(), true);
    const next = await selectedRow.locator('xpath=following-sibling::tr[1]').innerText();
    assert.match(next, /212\.939 s\s+signal\s+gw\.masters = 2/);
    assert.equal(getHash(page), '#t=212.939s&row=lane+gw.masters');
    // Control packets are listed, and can be filtered out.
    assert.ok((await page.locator('.log tr.frame').count()) > 0);
    await page.getByLabel('control packets').uncheck();
    assert.equal(await page.locator('.log tr.frame').count(), 0);
    await page.locator('.log tr.signal .link').first().click();
    assert.doesNotMatch(getHash(page), /t=212\.939s/);
    await page.context().close();
  });

  it('describes a clicked frame, step and second of loss', async () => {
    const { page } = await open('sample.html');
    const selectedRow = page.locator('.log tr.cursor-row');
    await page.mouse.click(...(await screenPosition(page, 'track vrrp, sw-a to sw-b', 30_310)));
    assert.match(await selectedRow.innerText(), /30\.31 s\s+control packet \(vrrp, sw-a to sw-b\): dropped/);
    await page.locator('.step-bar', { hasText: 'flapping' }).click();
    assert.match(await selectedRow.innerText(), /340 s\s+step flapping: /);
    await page.getByRole('button', { name: 'Close the event panel' }).click();
    await page.mouse.click(...(await screenPosition(page, 'plot loss', 100_500)));
    assert.match(await selectedRow.innerText(), /loss: users-a \d/);
    await page.context().close();
  });

  it('steps through the picked times with back and forward @extended', async () => {
    const { page } = await open('sample.html');
    const violationButtons = page.locator('.check.fail .when button');
    await violationButtons.nth(0).click();
    const first = getHash(page);
    assert.match(first, /^#t=31\.939s&from=/);
    await violationButtons.nth(1).click();
    const second = getHash(page);
    // Moving the cursor creates no history entries.
    for (let i = 0; i < 5; i += 1) await page.keyboard.press('ArrowRight');
    await waitUntil(page, `location.hash !== ${JSON.stringify(second)}`);
    await page.goBack();
    assert.equal(getHash(page), first);
    assert.match(await page.locator('#log').innerText(), /around 31\.939 s/);
    await page.goBack();
    assert.equal(getHash(page), '');
    assert.equal(await page.locator('#log').innerText(), 'Events');
    await page.goForward();
    assert.match(await page.locator('#log').innerText(), /around 31\.939 s/);
    await page.context().close();
  });

  it('opens at the time in a link, and warns if that time is not in the run @extended', async () => {
    const { page } = await open('sample.html#t=213s&from=200s&to=230s');
    assert.match(await page.locator('#log').innerText(), /around 213 s/);
    assert.equal(await page.locator('.events.open').isVisible(), true);
    assert.equal(await page.locator('.tl-axis text').first().textContent(), '200 s');
    assert.equal(await page.locator('.tl').isVisible(), true);
    assert.ok((await page.evaluate<number>('scrollY')) > 300);
    for (const invalidHash of ['#t=9000s', '#t=%3Cimg%20src=x%3E', '#t=1s&from=9s&to=3s']) {
      const other = await open(`sample.html${invalidHash}`);
      assert.match(await other.page.locator('.tools .at').innerText(), /time “t=.*” is not in this run/);
      assert.equal(await other.page.locator('.events.open').count(), 0);
      assert.deepEqual(other.problems, []);
      await other.page.context().close();
    }
    await page.context().close();
  });

  it('selects the row of a link, undoes a zoom with Back, and keeps the keyboard in the events @extended', async () => {
    const { page } = await open('sample.html#t=213s&row=lane+gw.masters');
    await page.locator('[data-row="lane gw.masters"][data-selected]').waitFor();
    await page.getByRole('button', { name: 'Zoom in' }).click();
    assert.match(getHash(page), /from=/);
    await page.goBack();
    assert.equal(getHash(page), '#t=213s&row=lane+gw.masters');
    assert.equal(await page.getByRole('button', { name: 'Whole run' }).isEnabled(), false);

    const rowCount = await page.locator('.log tr').count();
    await page.evaluate('document.querySelector(".scroll.log").scrollTop = 1e6');
    await waitUntil(page, `document.querySelectorAll('.log tr').length > ${rowCount}`);
    const button = page.locator('.log tr.signal .link').last();
    const time = await button.innerText();
    await button.press('Enter');
    await page.locator('#log').getByText(time).waitFor();
    await page.locator('.log .link:focus').getByText(time).waitFor();

    await page.getByRole('searchbox').fill('no such text');
    await page.getByText('No events match the filters.').waitFor();
    await page.keyboard.press('Escape');
    await page.locator('.events:not(.open)').waitFor();
    await page.context().close();
  });

  it('blames the failed check for an outage that a passed check also reads', async () => {
    const { page } = await open('two-checks.html');
    await page.locator('[data-row="lane up"] .outage').click({ force: true });
    assert.match(await page.locator('.log tr.cursor-row').innerText(), /a violation of “strict”/);
    await page.context().close();
  });

  it('copies a link to the current time @extended', async () => {
    const { page } = await open('sample.html#t=213s');
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await page.keyboard.press('c');
    await page.getByText('Link copied').waitFor();
    assert.equal(await page.evaluate('navigator.clipboard.readText()'), page.url());
    await page.context().close();
  });

  it('has shortcuts for violations, zoom, the cursor and events, except while typing @extended', async () => {
    const { page, problems } = await open('sample.html');
    await page.keyboard.press('n');
    const title = page.locator('#log');
    assert.match(await title.innerText(), /around 31\.939 s/);
    await page.keyboard.press('n');
    await page.keyboard.press('p');
    assert.match(await title.innerText(), /around 31\.939 s/);
    await page.keyboard.press('Shift+ArrowRight');
    assert.doesNotMatch(await title.innerText(), /around 31\.939 s/);
    const ticks = (): Promise<string[]> => page.locator('.tl-axis text').allTextContents();
    const before = await ticks();
    await page.keyboard.press('+');
    assert.notDeepEqual(await ticks(), before);
    const zoomed = await ticks();
    await page.getByRole('searchbox').pressSequentially('n+p0e?');
    assert.deepEqual(await ticks(), zoomed);
    assert.equal(await page.getByRole('dialog').count(), 0);
    await page.getByRole('searchbox').blur();
    await page.keyboard.press('0');
    await page.keyboard.press('Escape');
    assert.equal(await page.locator('.events.open').count(), 0);
    await page.keyboard.press('Escape');
    assert.equal(await title.innerText(), 'Events');
    // On a signal name, the arrow keys move from change to change.
    await page.getByRole('button', { name: 'gw.masters' }).focus();
    await page.keyboard.press('ArrowRight');
    assert.match(await page.locator('.log tr.cursor-row').innerText(), /31\.939 s\s+gw\.masters = 2 for 391\sms/);
    await page.keyboard.press('ArrowRight');
    assert.match(await page.locator('.log tr.cursor-row').innerText(), /32\.33 s\s+gw\.masters = 1/);
    await page.keyboard.press('ArrowLeft');
    assert.match(await page.locator('.log tr.cursor-row').innerText(), /31\.939 s/);
    await page.keyboard.press('?');
    assert.match(await page.getByRole('dialog').innerText(), /next or previous violation/);
    assert.deepEqual(await findAxeViolations(page), []);
    await page.keyboard.press('Escape');
    assert.equal(await page.getByRole('dialog').count(), 0);
    assert.deepEqual(problems, []);
    await page.context().close();
  });

  it('shows the daemon logs at that time as text, and filters them by node', async () => {
    const { page, problems } = await open('daemons.html#t=31.94s');
    const daemonRows = page.locator('.log tr.daemon');
    assert.equal(await daemonRows.count(), 2);
    const [first = ''] = await daemonRows.allInnerTexts();
    assert.match(first, /fw-b keepalived: <img src=x onerror=alert\(1\)><\/script> /);

    assert.doesNotMatch(first, /[\u001b\u202e]/);
    await page.getByRole('combobox', { name: 'Node' }).selectOption('fw-a');
    assert.deepEqual((await daemonRows.allInnerTexts()).length, 1);
    assert.match((await daemonRows.allInnerTexts())[0] ?? '', /Entering BACKUP STATE/);
    assert.deepEqual(problems, []);
    await page.context().close();
  });

  it('fits the width of a printed page @extended', async () => {
    const { page } = await open('sample.html#t=213s');
    // The width of A4 without margins.
    await page.setViewportSize({ width: 688, height: 1000 });
    await page.emulateMedia({ media: 'print' });
    await page.evaluate(`dispatchEvent(new Event('beforeprint'))`);
    await waitUntil(page, `document.querySelector('.tl .lane svg').clientWidth < 700`);
    assert.ok(Number(await page.evaluate('document.documentElement.scrollWidth')) <= 688);
    assert.equal(await page.locator('.events').isVisible(), false);
    await page.evaluate(`dispatchEvent(new Event('afterprint'))`);
    await page.context().close();
  });

  it('prints in full, without its controls @extended', async () => {
    const { page } = await open('sample.html');
    await page.emulateMedia({ media: 'print' });
    assert.equal(await page.locator('.tools:visible').count(), 0);
    assert.equal(await page.locator('.tl').isVisible(), true);
    const pdf = await page.pdf({ format: 'A4' });
    assert.ok(pdf.length > 20_000);
    await page.context().close();
  });
});

/** Daemon output is untrusted. It may contain markup, terminal escapes and bidirectional control characters. */
const HOSTILE_OUTPUT = '<img src=x onerror=alert(1)></script> \u001b[31mred\u001b[0m \u202egnp.exe';

/** Renders the sample run with two daemon log lines, one of which is hostile. */
function daemonsPage(page: PageAssets): string | undefined {
  const { run, events, host } = flakyWanRun(1);
  const daemonLines = (): PageLine[] => [
    { t: 31_940, kind: 'daemon', node: 'fw-b', text: `fw-b keepalived: ${HOSTILE_OUTPUT}` },
    {
      t: 31_941,
      kind: 'daemon',
      node: 'fw-a',
      text: 'fw-a keepalived: (gw) Entering BACKUP STATE',
    },
  ];
  const logs = {
    run,
    events: readEvents(events).records,
    digest: computeLogChecksum(events),
    host,
  };
  return createReportRenderers(evaluateLogs({ ...logs, daemonLines }), page)['report.html']?.();
}

/** Returns a run with 240,000 events from signals that change constantly. */
function largeRun(): { readonly run: ReturnType<typeof makeRun>['run']; readonly events: string } {
  const values: [number, number][] = [];
  for (let i = 0; i < 120_000; i += 1) values.push([i / 1200, i % 3]);
  const signals = { 'gw.masters': values, 'gw.claimants': values };
  const { run, events } = makeRun({ signals, checks: [always('gw.masters <= 1')] });
  return { run, events: events.map((event) => `${JSON.stringify(event)}\n`).join('') };
}
