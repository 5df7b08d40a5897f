#!/usr/bin/env node
// Runs the main example and takes the README's screenshot of its report.
// Usage: npm run build && node scripts/refresh-readme.mjs
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const SCENARIO = 'scenarios/flaky-wan.yml';

async function takeScreenshot(run, picture) {
  const browser = await chromium.launch({
    executablePath: '/usr/bin/chromium',
    args: process.getuid?.() === 0 ? ['--no-sandbox'] : [],
  });
  try {
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
    await page.goto(`file://${join(run, 'report.html')}`);
    const section = page.locator('.timeline-and-topology');
    await section.waitFor();
    await page.waitForTimeout(500); // Plots are drawn after the first layout.
    // Only the upper part, so that the README's commands stay on its first screen.
    const { x, y, width } = await section.boundingBox();
    const clip = { x: x - 16, y: y + 24, width: width + 32, height: 506 };
    await page.screenshot({ path: picture, fullPage: true, clip });
  } finally {
    await browser.close();
  }
}

const out = join(mkdtempSync(join(tmpdir(), 'readme-')), 'run');
const argv = [join(root, 'dist/cli/main.js'), 'run', SCENARIO, '--out', out];
const { status } = spawnSync(process.execPath, argv, { cwd: root, stdio: 'inherit' });
if (status !== 0 && status !== 1) process.exit(status ?? 70);
await takeScreenshot(out, join(root, 'docs', 'report.png'));
rmSync(dirname(out), { recursive: true, force: true });
