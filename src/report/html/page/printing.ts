import { signal, type Signal } from '@preact/signals';

/** True while the page is being printed. Everything is then drawn, at the width of the paper. */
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
