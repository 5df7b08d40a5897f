import type { LiveState } from '../live-state.ts';

/** The page polls the server for updates at this interval. */
const POLL_INTERVAL_MS = 1000;
/** The interval while the server does not respond. */
const RETRY_INTERVAL_MS = 5000;

const pagePath = window.location.pathname;
const dataElement = document.getElementById('data');
const statusBar = document.createElement('aside');
statusBar.className = 'live';
statusBar.setAttribute('aria-label', 'Live status');
statusBar.hidden = true;

let shownVersion = document.documentElement.dataset['version'];
let timer: number | undefined;
let lastStatus = '';

/** Returns undefined if the server is still reading the runs. */
async function fetchFromServer(query: 'live' | 'data'): Promise<Response | undefined> {
  const response = await fetch(`${pagePath}?${query}`, { cache: 'no-store' });
  if (response.status === 503) return undefined;
  if (!response.ok) throw new Error(String(response.status));
  return response;
}

/** Fetches and applies an update. Returns true if more updates may follow. */
async function pollOnce(): Promise<boolean> {
  const state = (await (await fetchFromServer('live'))?.json()) as LiveState | undefined;
  if (state === undefined) return true;
  if (!state.isLive) {
    // The run has ended, so reload to show its final report.
    if (shownVersion !== state.version) window.location.reload();
    return false;
  }
  showStatus(state);
  if (state.version !== shownVersion && dataElement !== null) {
    const text = await (await fetchFromServer('data'))?.text();
    if (text === undefined) return true;
    dataElement.textContent = text;
    dataElement.dispatchEvent(new Event('change'));
    shownVersion = state.version;
  }
  return true;
}

/** Updates the status bar only if its content changed, so that text selections and screen readers are not disturbed. */
function showStatus({ status, running }: LiveState): void {
  const serializedStatus = JSON.stringify([status, running]);
  if (serializedStatus === lastStatus) return;
  lastStatus = serializedStatus;
  statusBar.classList.remove('lost');
  statusBar.replaceChildren(
    ...(status === '' ? [] : [createText(status)]),
    ...running.map(({ href, text }) => createLink(href, text)),
  );
  statusBar.hidden = status === '' && running.length === 0;
}

function createText(text: string): HTMLElement {
  const part = document.createElement('span');
  part.textContent = text;
  return part;
}

function createLink(href: string, text: string): HTMLElement {
  const link = document.createElement('a');
  link.href = href;
  link.textContent = text;
  return link;
}

function poll(): void {
  window.clearTimeout(timer);
  // Polling pauses while the page is hidden.
  if (document.hidden) return;
  pollOnce().then(
    (isLive) => {
      if (isLive) timer = window.setTimeout(poll, POLL_INTERVAL_MS);
    },
    () => {
      lastStatus = '';
      statusBar.classList.add('lost');
      statusBar.replaceChildren(createText('chaos serve is not responding. This page may be out of date.'));
      statusBar.hidden = false;
      timer = window.setTimeout(poll, RETRY_INTERVAL_MS);
    },
  );
}

document.body.prepend(statusBar);
document.addEventListener('visibilitychange', poll);
poll();
