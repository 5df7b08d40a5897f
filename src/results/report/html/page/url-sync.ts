import { batch, effect, signal, type Signal } from '@preact/signals';
import { formatViewFragment, parseViewFragment } from './view-fragment.ts';
import { zoomedSpan, cursorMs, data, isEventPanelOpen, pickCount, showWholeRun, showSpan } from './state.ts';

/** Cursor moves within this time cause one URL update. Browsers allow only a few updates per second. */
const DEBOUNCE_MS = 300;

/** The URL fragment if it names a time outside this run, or else ''. */
export const invalidFragment: Signal<string> = signal('');

/**
 * Keeps the cursor and the zoom in the URL fragment. Selecting a time or an item creates a browser history entry, so
 * Back and Forward step through the selections. Other cursor moves replace the current entry.
 */
export function syncViewWithUrl(): void {
  applyUrl();
  window.addEventListener('popstate', applyUrl);
  let pendingUpdate: { readonly timer: number; readonly hash: string } | undefined;
  let lastPickCount = pickCount.peek();
  effect(() => {
    const hash = formatViewFragment({ atMs: cursorMs.value, span: zoomedSpan.value });
    const isPicked = pickCount.value !== lastPickCount;
    lastPickCount = pickCount.value;
    window.clearTimeout(pendingUpdate?.timer);
    if (isPicked && pendingUpdate !== undefined) writeHistory('replaceState', pendingUpdate.hash);
    pendingUpdate = undefined;
    if (hash !== '') invalidFragment.value = '';
    if (hash === location.hash || (hash === '' && !isViewFragment(location.hash))) return;
    if (isPicked) writeHistory('pushState', hash);
    else {
      const timer = window.setTimeout(() => {
        pendingUpdate = undefined;
        writeHistory('replaceState', hash);
      }, DEBOUNCE_MS);
      pendingUpdate = { timer, hash };
    }
  });
}

/** Returns the URL of this page with the current cursor and zoom. */
export function currentViewUrl(): string {
  const hash = formatViewFragment({ atMs: cursorMs.peek(), span: zoomedSpan.peek() });
  return getUrlWithoutFragment() + hash;
}

function getUrlWithoutFragment(): string {
  return location.href.replace(/#.*$/su, '');
}

/** Restores the view that the URL describes. */
function applyUrl(): void {
  const requestedView = parseViewFragment(location.hash, data.span);
  invalidFragment.value = requestedView === 'wrong' ? location.hash.slice(1, 60) : '';
  if (requestedView === 'wrong') return;
  batch(() => {
    if (requestedView?.span == null) showWholeRun();
    else showSpan(requestedView.span);
    cursorMs.value = requestedView?.atMs ?? null;
    isEventPanelOpen.value = requestedView?.atMs != null;
  });
}

/**
 * Returns true if the fragment describes a valid timeline view. Returns false for others, such as a link to a heading.
 */
function isViewFragment(hash: string): boolean {
  return typeof parseViewFragment(hash, data.span) === 'object';
}

function writeHistory(method: 'pushState' | 'replaceState', hash: string): void {
  try {
    history[method](null, '', hash === '' ? getUrlWithoutFragment() : hash);
  } catch {
    // A page in a CI server's sandboxed frame cannot change its URL.
  }
}
