import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { chromium, type Browser, type Page } from 'playwright-core';

const CHROMIUM_PATH = '/usr/bin/chromium';

/** Starts Debian's Chromium without background network traffic. Returns undefined if it is not installed. */
export async function startChromium(): Promise<Browser | undefined> {
  if (!existsSync(CHROMIUM_PATH)) return undefined;
  return chromium.launch({
    executablePath: CHROMIUM_PATH,
    args: [
      '--no-sandbox',
      '--disable-gpu',
      '--disable-quic',
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
    ],
  });
}

/**
 * Waits until a condition is true in the page. Playwright's `waitForFunction` evaluates a string when it polls again,
 * which the content security policy of these pages forbids.
 */
export async function waitUntil<Argument>(
  page: Page,
  condition: string | ((argument: Argument) => unknown),
  argument?: Argument,
): Promise<void> {
  while (!(await page.evaluate(condition as (argument: unknown) => unknown, argument))) {
    await page.waitForTimeout(20);
  }
}

/** A script for `page.evaluate` that opens every collapsed section of a report. */
export const OPEN_SECTIONS_SCRIPT: string = `document.querySelectorAll('details.print-open').forEach((details) => { details.open = true; })`;

/** The source of axe, the accessibility checker. */
export const AXE_SCRIPT: string = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
