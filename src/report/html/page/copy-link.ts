import { signal, type Signal } from '@preact/signals';
import { currentViewUrl } from './url-sync.ts';

/** What became of the last link that was to be copied; '' after a while. */
export const copyStatus: Signal<string> = signal('');

const SHOWN_MS = 4000;
let timer = 0;

/** Puts a link to the moment that is looked at into the clipboard. */
export function copyViewLink(): void {
  const showStatus = (text: string): void => {
    copyStatus.value = text;
    window.clearTimeout(timer);
    timer = window.setTimeout(() => {
      copyStatus.value = '';
    }, SHOWN_MS);
  };
  // a page that came by plain http has no clipboard
  const clipboard = navigator.clipboard as Clipboard | undefined;
  const showFailure = (): void => {
    showStatus('Cannot use the clipboard. Copy the link from the address bar.');
  };
  if (clipboard === undefined) showFailure();
  else
    clipboard.writeText(currentViewUrl()).then(() => {
      showStatus('Link copied');
    }, showFailure);
}
