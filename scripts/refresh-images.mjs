#!/usr/bin/env node
// Takes the screenshots in docs/images from the sample reports: all of them, or those that are named.
// Usage: npm run build && node scripts/site/samples.mjs DIR && node scripts/refresh-images.mjs DIR [NAME...]
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';

/** Each picture shows the top `height` pixels of a page. */
const PICTURES = [
  { name: 'report', file: 'report/report.html', width: 1440, height: 900 },
  { name: 'dashboard', file: 'dashboard/index.html', height: 590 },
  { name: 'sweep', file: 'sweep/table-vrrp-loss.html', height: 1160 },
  { name: 'hunt', file: 'hunt/hunt.html', height: 735 },
  { name: 'review', file: 'audit/review.html', height: 758 },
];

const [samples, ...names] = process.argv.slice(2);
const known = PICTURES.map(({ name }) => name);
if (samples === undefined || names.some((name) => !known.includes(name))) {
  console.error(`Usage: node scripts/refresh-images.mjs DIR [${known.join('|')}]...`);
  console.error('DIR is the output of scripts/site/samples.mjs.');
  process.exit(64);
}
const browser = await chromium.launch({
  executablePath: '/usr/bin/chromium',
  args: ['--disable-lcd-text', '--disable-background-networking'],
});
try {
  for (const { name, file, width = 1280, height } of PICTURES) {
    if (names.length > 0 && !names.includes(name)) continue;
    const page = await browser.newPage({ viewport: { width, height }, reducedMotion: 'reduce' });
    await page.goto(pathToFileURL(join(samples, file)).href);
    // The timeline of a report is drawn after the first layout.
    await page.waitForSelector(name === 'report' ? '.tl-axis' : 'h1');
    await page.screenshot({ path: fileURLToPath(new URL(`../docs/images/${name}.png`, import.meta.url)) });
  }
} finally {
  await browser.close();
}
