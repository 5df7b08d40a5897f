import type { Page } from 'playwright-core';

/** Returns the start tags of the visible elements that extend beyond the window or need horizontal scrolling. */
export function findOverflowingElements(page: Page): Promise<string[]> {
  return page.locator('html, body *').evaluateAll((elements) =>
    elements
      .filter((element) => {
        const { left, right, width } = element.getBoundingClientRect();
        const isOutside = left < 0 || right > document.documentElement.clientWidth;
        const scrolls = element.matches('html, .scroll') && element.scrollWidth > element.clientWidth;
        return width > 0 && (isOutside || scrolls);
      })
      .map(({ outerHTML }) => outerHTML.slice(0, outerHTML.indexOf('>') + 1)),
  );
}
