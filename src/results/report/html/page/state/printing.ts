import { signal, type Signal } from '@preact/signals';

/**
 * True while the page is being printed. Parts that are normally drawn lazily are then all drawn, at the width of the
 * paper.
 */
export const isPrinting: Signal<boolean> = signal(false);

/** The collapsed sections that were opened for printing. They are closed again afterwards. */
const sectionsOpenedForPrint = new Set<HTMLDetailsElement>();

window.addEventListener('beforeprint', () => {
  isPrinting.value = true;
  for (const details of document.querySelectorAll<HTMLDetailsElement>('.print-open:not([open])')) {
    details.open = true;
    sectionsOpenedForPrint.add(details);
  }
});
window.addEventListener('afterprint', () => {
  isPrinting.value = false;
  for (const details of sectionsOpenedForPrint) details.open = false;
  sectionsOpenedForPrint.clear();
});
