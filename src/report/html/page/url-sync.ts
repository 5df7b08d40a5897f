import { batch, effect, signal, type Signal } from '@preact/signals';
import { formatViewFragment, parseViewFragment } from './view-fragment.ts';
import {
  zoomedSpan,
  cursorMs,
  data,
  isEventPanelOpen,
  pickCount,
  showWholeRun,
  showSpan,
} from './state.ts';

/** moves that follow each other this fast, ms, are one: browsers refuse more than a few new addresses a second */
const DEBOUNCE_MS = 300;

/** What the address asks for and this run does not have; '' where there is nothing to say. */
export const invalidFragment: Signal<string> = signal('');

/**
 * Keeps the moment that is looked at in the address. What somebody picked is an entry in the browser's history, so back and forward
 * go through it; what the cursor passes on its way is not.
 */
export function syncViewWithUrl(): void {
  applyUrl();
  window.addEventListener('popstate', applyUrl);
  let pending: { readonly timer: number; readonly hash: string } | undefined;
  let lastPickCount = pickCount.peek();
  effect(() => {
    const hash = formatViewFragment({ atMs: cursorMs.value, span: zoomedSpan.value });
    const isPicked = pickCount.value !== lastPickCount;
    lastPickCount = pickCount.value;
    window.clearTimeout(pending?.timer);
    if (isPicked && pending !== undefined) writeHistory('replaceState', pending.hash);
    pending = undefined;
    if (hash !== '') invalidFragment.value = '';
    if (hash === location.hash || (hash === '' && !isViewFragment(location.hash))) return;
    if (isPicked) writeHistory('pushState', hash);
    else {
      const timer = window.setTimeout(() => {
        pending = undefined;
        writeHistory('replaceState', hash);
      }, DEBOUNCE_MS);
      pending = { timer, hash };
    }
  });
}

/** The address of this page with the moment that is looked at. */
export function currentViewUrl(): string {
  const hash = formatViewFragment({ atMs: cursorMs.peek(), span: zoomedSpan.peek() });
  return `${location.href.replace(/#.*$/su, '')}${hash}`;
}

/** Shows what the address asks for. */
function applyUrl(): void {
  const requested = parseViewFragment(location.hash, data.span);
  invalidFragment.value = requested === 'wrong' ? location.hash.slice(1, 60) : '';
  if (requested === 'wrong') return;
  batch(() => {
    if (requested?.span == null) showWholeRun();
    else showSpan(requested.span);
    cursorMs.value = requested?.atMs ?? null;
    isEventPanelOpen.value = requested?.atMs != null;
  });
}

/** Not a heading, say, that somebody linked to. */
function isViewFragment(hash: string): boolean {
  return typeof parseViewFragment(hash, data.span) === 'object';
}

function writeHistory(method: 'pushState' | 'replaceState', hash: string): void {
  try {
    history[method](null, '', hash === '' ? location.href.replace(/#.*$/su, '') : hash);
  } catch {
    // a page in the sandbox of a CI server's frame has no address of its own
  }
}
