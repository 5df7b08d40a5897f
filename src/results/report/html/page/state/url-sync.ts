import { batch, effect, signal, type Signal } from '@preact/signals';
import { findRow } from './find-row.ts';
import { formatViewFragment, parseViewFragment } from './view-fragment.ts';
import {
  zoomedSpan,
  cursorMs,
  data,
  isEventPanelOpen,
  linkedRowKey,
  pickCount,
  selectedRow,
  showWholeRun,
  showSpan,
} from './state.ts';

/** Cursor moves within this time cause one URL update. Browsers allow only a few updates per second. */
const DEBOUNCE_MS = 300;

/** The URL fragment if it names a time outside this run, or else ''. */
export const invalidFragment: Signal<string> = signal('');

/**
 * Keeps the cursor, the zoom and the selected row in the URL fragment. Zooming and selecting create browser history
 * entries, so Back and Forward step through them. Other cursor moves replace the current entry.
 */
export function syncViewWithUrl(): void {
  let isRestoring = false;
  const restore = (): void => {
    isRestoring = true;
    applyUrl();
    isRestoring = false;
  };
  restore();
  window.addEventListener('popstate', restore);
  let pendingUpdate: { readonly timer: number; readonly hash: string } | undefined;
  let last = { pickCount: pickCount.peek(), widthMs: getZoomWidthMs(), zoomedAt: -Infinity };
  effect(() => {
    const hash = formatCurrentView();
    const [widthMs, now] = [getZoomWidthMs(), performance.now()];
    const hasZoomed = !isRestoring && widthMs !== last.widthMs;
    // One turn of the mouse wheel zooms many times.
    const isNewEntry = pickCount.value !== last.pickCount || (hasZoomed && now - last.zoomedAt > DEBOUNCE_MS);
    last = { pickCount: pickCount.value, widthMs, zoomedAt: hasZoomed ? now : last.zoomedAt };
    window.clearTimeout(pendingUpdate?.timer);
    if (isNewEntry && pendingUpdate !== undefined) writeHistory('replaceState', pendingUpdate.hash);
    pendingUpdate = undefined;
    if (hash !== '') invalidFragment.value = '';
    if (hash === location.hash || (hash === '' && !isViewFragment(location.hash))) return;
    if (isNewEntry) writeHistory('pushState', hash);
    else {
      const timer = window.setTimeout(() => {
        pendingUpdate = undefined;
        writeHistory('replaceState', hash);
      }, DEBOUNCE_MS);
      pendingUpdate = { timer, hash };
    }
  });
}

/** Returns 0 for the whole run. The width is rounded, because panning must not change it. */
function getZoomWidthMs(): number {
  const { fromMs = 0, toMs = 0 } = zoomedSpan.value ?? {};
  return Math.round(toMs - fromMs);
}

function formatCurrentView(): string {
  const row = selectedRow.value?.getAttribute('data-row') ?? undefined;
  return formatViewFragment({ atMs: cursorMs.value, span: zoomedSpan.value, row });
}

/** Returns the URL of this page with the current view. */
export function currentViewUrl(): string {
  return getUrlWithoutFragment() + formatCurrentView();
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
    linkedRowKey.value = requestedView?.row;
    selectedRow.value = findRow([requestedView?.row]) ?? null;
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
