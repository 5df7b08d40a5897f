import { signal, type Signal } from '@preact/signals';

/** The page is on its way to paper, which has no window: everything is drawn, at the width of a page. */
export const isPrinting: Signal<boolean> = signal(false);

/** The collapsed sections that were opened for printing. They are closed again afterwards. */
const opened = new Set<HTMLDetailsElement>();

window.addEventListener('beforeprint', () => {
  isPrinting.value = true;
  for (const details of document.querySelectorAll<HTMLDetailsElement>('.print-open:not([open])')) {
    details.open = true;
    opened.add(details);
  }
});
window.addEventListener('afterprint', () => {
  isPrinting.value = false;
  for (const details of opened) details.open = false;
  opened.clear();
});
