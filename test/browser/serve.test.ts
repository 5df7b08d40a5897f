import assert from 'node:assert/strict';
import { appendFileSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { lockRunDirectory } from '../../src/orchestration/runner/directory/run-directory.ts';
import { sendNotice } from '../../src/orchestration/serve/reply.ts';
import { runInProcess } from '../cli/chaos.ts';
import { ServeProcess, writeLogs, writeRun } from '../cli/serve-process.ts';
import { flakyWanRun } from '../golden/flaky-wan-run.ts';
import { OPEN_SECTIONS_SCRIPT, startChromium, waitUntil } from './chromium.ts';

describe('chaos serve in a browser', function () {
  this.timeout(120_000);
  let browser: Browser;
  let root: string;
  let serveProcess: ServeProcess;

  before(async function () {
    const started = await startChromium();
    if (started === undefined) {
      console.log('      skipped: /usr/bin/chromium is not installed (apt-get install chromium)');
      this.skip();
    }
    browser = started;
    root = mkdtempSync(join(tmpdir(), 'chaos-serve-'));
    await writeRun(join(root, 'old'), 2);
    serveProcess = await ServeProcess.start(root);
  });

  after(async () => {
    await (serveProcess as ServeProcess | undefined)?.stop();
    await (browser as Browser | undefined)?.close();
    if ((root as string | undefined) !== undefined) rmSync(root, { recursive: true });
  });

  const normalizedText = async (page: Page, selector: string): Promise<string> =>
    (await page.locator(selector).first().innerText()).replaceAll(/\s+/gu, ' ');

  it('reloads the loading notice until the page is ready', async () => {
    let isReady = false;
    const server = createServer((request, response) => {
      sendNotice(request, response, {
        status: 200,
        text: isReady ? 'Ready' : 'Loading',
        autoRefresh: !isReady,
      });
      isReady = true;
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const page = await browser.newPage();
    try {
      await page.goto(`http://127.0.0.1:${server.address().port}/`);
      await page.waitForSelector('h1:text("Ready")');
    } finally {
      await page.close();
      server.close();
    }
  });

  it('follows a run from its start to its report without disturbing the view', async () => {
    const page = await (await browser.newContext({ viewport: { width: 1280, height: 700 } })).newPage();
    const problems: string[] = [];
    page.on('console', (message) => {
      if (message.type() === 'error' || message.type() === 'warning') problems.push(message.text());
    });
    page.on('pageerror', (error) => problems.push(error.message));
    await page.goto(serveProcess.url.href);
    await page.waitForSelector('h1:not(:text("Loading runs"))');

    const run = flakyWanRun(1);
    const lines = run.events.split('\n').filter((line) => line !== '');
    const directory = join(root, 'new #1');
    let writtenLines = 0;
    /** Appends lines as the engine does, sometimes with a partial line. */
    const writeUntil = (fraction: number): void => {
      const until = Math.floor(lines.length * fraction);
      const text = lines
        .slice(writtenLines, until)
        .map((line) => `${line}\n`)
        .join('');
      appendFileSync(join(directory, 'events.ndjson'), text.slice(0, 100));
      appendFileSync(join(directory, 'events.ndjson'), text.slice(100));
      writtenLines = until;
    };
    writeLogs(directory, { run: run.run, events: '', host: run.host.split('\n')[0] ?? '' });
    const lock = lockRunDirectory(directory);

    // The dashboard shows the new run without a reload.
    await page.locator('.live a').click();
    await page.waitForSelector('.pill');
    assert.equal(await normalizedText(page, '.pill'), 'Running');

    writeUntil(0.4);
    await page.waitForSelector('.live:has-text("of lab time so far")');
    await page.waitForSelector('.tl .lane');
    const pageText = await normalizedText(page, '#page');
    assert.doesNotMatch(pageText, /\bPass\b|\bpassed\b|Cleanup OK/i);
    assert.match(pageText, /in progress/i);

    // Zoom in, search and scroll down.
    await page.getByRole('button', { name: 'Zoom in' }).click();
    await page.getByRole('searchbox').first().fill('masters');
    await page.evaluate('window.scrollTo(0, 500)');
    await page.evaluate('document.body.dataset.mark = "same"');
    const axis = await page.locator('.tl-axis text').allTextContents();
    const labTime = async () => /[\d.]+ s of lab time/.exec(await normalizedText(page, '.live'))[0];
    const before = await labTime();
    // A failed check will appear above the timeline. The browser scrolls by its height, so the view must not move.
    const timelineTop = async () => (await page.locator('#timeline').boundingBox()).y;
    const topBefore = await timelineTop();
    writeUntil(0.8);
    await waitUntil(page, (old) => !document.querySelector('.live').textContent.includes(old), before);
    // The status bar updates before the page does.
    await page.waitForSelector(`.hero:has-text("${await labTime()}")`);
    assert.equal(await page.evaluate('document.body.dataset.mark'), 'same');
    assert.deepEqual(await page.locator('.tl-axis text').allTextContents(), axis);
    assert.equal(await page.getByRole('searchbox').first().inputValue(), 'masters');
    assert.ok(Math.abs((await timelineTop()) - topBefore) < 50);

    // The updated page matches a freshly loaded one.
    await page.getByRole('searchbox').first().fill('');
    await page.getByRole('button', { name: 'Whole run' }).click();
    const freshPage = await page.context().newPage();
    await freshPage.goto(page.url().split('#')[0] ?? '');
    await freshPage.waitForSelector('.tl-axis');
    for (const tab of [page, freshPage]) await tab.evaluate(OPEN_SECTIONS_SCRIPT);
    for (const selector of ['.hero', '.checks', '.steps', '.log']) {
      assert.equal(await normalizedText(page, selector), await normalizedText(freshPage, selector), selector);
    }
    await freshPage.close();

    writeUntil(1);
    writeFileSync(join(directory, 'host.ndjson'), run.host);
    lock[Symbol.dispose]();
    const { code, stderr } = await runInProcess(['report', directory]);
    assert.equal(code, 0, stderr);
    await page.waitForSelector('.pill:not(:text("Running"))');
    assert.equal(await normalizedText(page, '.pill'), 'Fail');
    assert.equal(existsSync(join(directory, 'report.html')), true);
    assert.deepEqual(problems, []);
    await page.context().close();
  });

  it('isolates a stored page from the rest of the server', async () => {
    const page = await browser.newPage();
    await page.goto(new URL(`old/report.html${serveProcess.url.search}`, serveProcess.url).href);
    await page.waitForSelector('.tl-axis');
    assert.equal(await page.evaluate('self.origin'), 'null');
    const fetchResult = await page.evaluate(`fetch('/').then(() => 'fetched', () => 'refused')`);
    assert.equal(fetchResult, 'refused');

    // The page still works as it does from a file, including time links and a missing clipboard.
    const problems: string[] = [];
    page.on('pageerror', (error) => problems.push(error.message));
    await page.locator('.log tbody button').nth(3).click();
    await page.waitForURL(/#.*t=/);
    await page.getByRole('button', { name: 'Copy link' }).click();
    await page.goBack();
    assert.deepEqual(problems, []);
    await page.close();
  });
});
