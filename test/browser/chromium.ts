import { existsSync } from 'node:fs';
import { chromium, type Browser, type Page } from 'playwright-core';

const CHROMIUM_PATH = '/usr/bin/chromium';

/** Debian's chromium, which asks nobody anything; undefined where it is not installed. */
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
 * Wait until this holds in the page. Playwright's own waiting evaluates text there, which the policy of our pages forbids as soon as it
 * has to ask twice.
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
export const OPEN_SECTIONS: string = `document.querySelectorAll('details.print-open').forEach((details) => { details.open = true; })`;
