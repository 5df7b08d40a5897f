import { signal, type Signal } from '@preact/signals';
import { addressNow } from './address.ts';

/** What became of the last link that was to be copied; '' after a while. */
export const copied: Signal<string> = signal('');

const SHOWN_MS = 4000;
let timer = 0;

/** Puts a link to the moment that is looked at into the clipboard. */
export function copyAddress(): void {
  const say = (text: string): void => {
    copied.value = text;
    window.clearTimeout(timer);
    timer = window.setTimeout(() => {
      copied.value = '';
    }, SHOWN_MS);
  };
  // a page that came by plain http has no clipboard
  const clipboard = navigator.clipboard as Clipboard | undefined;
  const refused = (): void => {
    say('Cannot use the clipboard. Copy the link from the address bar.');
  };
  if (clipboard === undefined) refused();
  else
    clipboard.writeText(addressNow()).then(() => {
      say('Link copied');
    }, refused);
}
