import { signal, type Signal } from '@preact/signals';
import { currentViewUrl } from './url-sync.ts';

/** The result message of the last copy. It is reset to '' after a few seconds. */
export const copyStatus: Signal<string> = signal('');

const STATUS_DURATION_MS = 4000;
let timer = 0;

function showStatus(text: string): void {
  copyStatus.value = text;
  window.clearTimeout(timer);
  timer = window.setTimeout(() => (copyStatus.value = ''), STATUS_DURATION_MS);
}

/** Copies a link to the current view to the clipboard. */
export function copyViewLink(): void {
  // A page that was loaded over plain HTTP has no clipboard.
  const clipboard = navigator.clipboard as Clipboard | undefined;
  const showFailure = (): void => showStatus('Cannot use the clipboard. Copy the link from the address bar.');
  if (clipboard === undefined) showFailure();
  else clipboard.writeText(currentViewUrl()).then(() => showStatus('Link copied'), showFailure);
}
