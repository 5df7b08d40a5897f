import { signal, type Signal } from '@preact/signals';
import { copyAddress } from './copy.ts';
import { stepTo, togglePlay } from './player.ts';
import { cursorMs, domain, isEvidenceOpen, moveTo, showAll, zoom } from './state.ts';
import { showViolation } from './violations.ts';

/** What a key does, wherever the page has the focus but where somebody types. */
export interface PageKey {
  /** as KeyboardEvent.key says it; any of these */
  readonly keys: readonly string[];
  /** as people read them, with a space between two */
  readonly shown: string;
  readonly about: string;
  readonly press: (event: KeyboardEvent) => void;
}

/** parts of the picture that the cursor moves by */
const STEP = 1 / 200;
const LARGE_STEP = 1 / 20;

export const isHelpOpen: Signal<boolean> = signal(false);

export const PAGE_KEYS: readonly PageKey[] = [
  {
    keys: ['ArrowLeft', 'ArrowRight'],
    shown: '← →',
    about: 'Move the cursor. Hold Shift for larger steps.',
    press: ({ key, shiftKey }) => {
      const { fromMs, toMs } = domain.value;
      const byMs = (toMs - fromMs) * (shiftKey ? LARGE_STEP : STEP);
      const ms = cursorMs.value ?? fromMs;
      moveTo(key === 'ArrowRight' ? ms + byMs : ms - byMs);
    },
  },
  { keys: [' '], shown: 'Space', about: 'Play or pause', press: togglePlay },
  {
    keys: ['.', ','],
    shown: ', .',
    about: 'Go to the previous or next topology change',
    press: ({ key }) => {
      stepTo(key === '.' ? 1 : -1);
    },
  },
  {
    keys: ['n', 'p'],
    shown: 'n p',
    about: 'Go to the next or previous violation',
    press: ({ key }) => {
      showViolation(key === 'n' ? 1 : -1);
    },
  },
  {
    keys: ['+', '=', '-'],
    shown: '+ −',
    about: 'Zoom in or out around the cursor',
    press: ({ key }) => {
      zoom(key === '-' ? 2 : 0.5);
    },
  },
  { keys: ['0'], shown: '0', about: 'Show the whole run', press: showAll },
  {
    keys: ['e'],
    shown: 'e',
    about: 'Show the events around the cursor',
    press: () => {
      if (cursorMs.value === null) moveTo(domain.value.fromMs);
      isEvidenceOpen.value = true;
    },
  },
  { keys: ['c'], shown: 'c', about: 'Copy a link to the current view', press: copyAddress },
  {
    keys: ['Escape'],
    shown: 'Esc',
    about: 'Close the event panel. Press again to remove the cursor.',
    press: () => {
      if (!isEvidenceOpen.value) cursorMs.value = null;
      isEvidenceOpen.value = false;
    },
  },
  {
    keys: ['?'],
    shown: '?',
    about: 'Show this list',
    press: () => {
      isHelpOpen.value = true;
    },
  },
];

/** Takes keys that nothing else on the page wants. */
export function listenToKeys(): void {
  document.addEventListener('keydown', (event) => {
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
    const bound = PAGE_KEYS.find(({ keys }) => keys.includes(event.key));
    if (bound === undefined || isWanted(event)) return;
    event.preventDefault();
    bound.press(event);
  });
}

const TYPED_IN = 'input:not([type=checkbox], [type=range]), select, textarea, dialog';

/** Somebody types, moves a slider, or scrolls a wide table with it. */
function isWanted({ key, target }: KeyboardEvent): boolean {
  if (!(target instanceof HTMLElement)) return false;
  if (target.closest(TYPED_IN) !== null) return true;
  if (key === ' ') return target.closest('button, summary, a, input, [tabindex]') !== null;
  if (!key.startsWith('Arrow')) return false;
  return target.closest('[type=range]') !== null || target.scrollWidth > target.clientWidth;
}
