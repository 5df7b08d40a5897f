import type { LiveState } from '../live-state.ts';

/** Follows what the page shows: the server says every second whether there is more. */

const POLL_INTERVAL_MS = 1000;
/** a server that is gone is asked for more seldom */
const RETRY_INTERVAL_MS = 5000;

const pagePath = window.location.pathname;
const data = document.getElementById('data');
const statusBar = document.createElement('aside');
statusBar.className = 'live';
statusBar.setAttribute('aria-label', 'Live status');
statusBar.hidden = true;

let shownVersion = document.documentElement.dataset['version'];
let timer: number | undefined;
let lastStatus = '';

/** @returns undefined: the server reads the runs, and will know soon */
async function fetchFromServer(query: 'live' | 'data'): Promise<Response | undefined> {
  const response = await fetch(`${pagePath}?${query}`, { cache: 'no-store' });
  if (response.status === 503) return undefined;
  if (!response.ok) throw new Error(String(response.status));
  return response;
}

/** @returns whether there will be more */
async function pollOnce(): Promise<boolean> {
  const state = (await (await fetchFromServer('live'))?.json()) as LiveState | undefined;
  if (state === undefined) return true;
  if (!state.isGoingOn) {
    // the run has ended: from here on the page is its report
    if (shownVersion !== state.version) window.location.reload();
    return false;
  }
  showStatus(state);
  if (state.version !== shownVersion && data !== null) {
    const text = await (await fetchFromServer('data'))?.text();
    if (text === undefined) return true;
    data.textContent = text;
    data.dispatchEvent(new Event('change'));
    shownVersion = state.version;
  }
  return true;
}

/** Written anew only where it says something else: who selects it, or hears it, is left in peace. */
function showStatus({ said: status, running }: LiveState): void {
  const next = JSON.stringify([status, running]);
  if (next === lastStatus) return;
  lastStatus = next;
  statusBar.classList.remove('lost');
  statusBar.replaceChildren(
    ...(status === '' ? [] : [createText(status)]),
    ...running.map(({ href, text }) => createLink(href, text)),
    ...(pagePath.lastIndexOf('/') === 0 ? [] : [createLink('/', 'All runs')]),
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
  // nobody sees it: it goes on when somebody does
  if (document.hidden) return;
  pollOnce().then(
    (isGoingOn) => {
      if (isGoingOn) timer = window.setTimeout(poll, POLL_INTERVAL_MS);
    },
    () => {
      lastStatus = '';
      statusBar.classList.add('lost');
      statusBar.replaceChildren(
        createText('chaos serve is not responding. This page may be out of date.'),
      );
      statusBar.hidden = false;
      timer = window.setTimeout(poll, RETRY_INTERVAL_MS);
    },
  );
}

document.body.prepend(statusBar);
document.addEventListener('visibilitychange', poll);
poll();
