import type { LiveState } from '../live-state.ts';

/** Follows what the page shows: the server says every second whether there is more. */

const EVERY_MS = 1000;
/** a server that is gone is asked for more seldom */
const LOST_EVERY_MS = 5000;

const here = window.location.pathname;
const data = document.getElementById('data');
const line = document.createElement('aside');
line.className = 'live';
line.setAttribute('aria-label', 'Live status');
line.hidden = true;

let shown = document.documentElement.dataset['version'];
let timer: number | undefined;
let lastSaid = '';

/** @returns undefined: the server reads the runs, and will know soon */
async function ask(what: 'live' | 'data'): Promise<Response | undefined> {
  const response = await fetch(`${here}?${what}`, { cache: 'no-store' });
  if (response.status === 503) return undefined;
  if (!response.ok) throw new Error(String(response.status));
  return response;
}

/** @returns whether there will be more */
async function look(): Promise<boolean> {
  const state = (await (await ask('live'))?.json()) as LiveState | undefined;
  if (state === undefined) return true;
  if (!state.isGoingOn) {
    // the run has ended: from here on the page is its report
    if (shown !== state.version) window.location.reload();
    return false;
  }
  say(state);
  if (state.version !== shown && data !== null) {
    const text = await (await ask('data'))?.text();
    if (text === undefined) return true;
    data.textContent = text;
    data.dispatchEvent(new Event('change'));
    shown = state.version;
  }
  return true;
}

/** Written anew only where it says something else: who selects it, or hears it, is left in peace. */
function say({ said, running }: LiveState): void {
  const next = JSON.stringify([said, running]);
  if (next === lastSaid) return;
  lastSaid = next;
  line.classList.remove('lost');
  line.replaceChildren(
    ...(said === '' ? [] : [textOf(said)]),
    ...running.map(({ href, text }) => linkTo(href, text)),
    ...(here.lastIndexOf('/') === 0 ? [] : [linkTo('/', 'All runs')]),
  );
  line.hidden = said === '' && running.length === 0;
}

function textOf(text: string): HTMLElement {
  const part = document.createElement('span');
  part.textContent = text;
  return part;
}

function linkTo(href: string, text: string): HTMLElement {
  const link = document.createElement('a');
  link.href = href;
  link.textContent = text;
  return link;
}

function follow(): void {
  window.clearTimeout(timer);
  // nobody sees it: it goes on when somebody does
  if (document.hidden) return;
  look().then(
    (isGoingOn) => {
      if (isGoingOn) timer = window.setTimeout(follow, EVERY_MS);
    },
    () => {
      lastSaid = '';
      line.classList.add('lost');
      line.replaceChildren(textOf('chaos serve is not responding. This page may be out of date.'));
      line.hidden = false;
      timer = window.setTimeout(follow, LOST_EVERY_MS);
    },
  );
}

document.body.prepend(line);
document.addEventListener('visibilitychange', follow);
follow();
