import { signal, type Signal } from '@preact/signals';
import { copyViewLink } from './copy-link.ts';
import { stepToChange, togglePlay } from './playback.ts';
import {
  cursorMs,
  visibleSpan,
  isEventPanelOpen,
  moveCursor,
  showWholeRun,
  zoom,
} from './state.ts';
import { showViolation } from './violations.ts';

/** A shortcut that works everywhere on the page except in text inputs. */
export interface KeyboardShortcut {
  /** The values of `KeyboardEvent.key` that trigger it. */
  readonly keys: readonly string[];
  /** The key names for the help dialog, separated by spaces. */
  readonly label: string;
  readonly about: string;
  readonly press: (event: KeyboardEvent) => void;
}

/** The cursor's step size, as a fraction of the visible span. */
const STEP = 1 / 200;
const LARGE_STEP = 1 / 20;

export const isHelpOpen: Signal<boolean> = signal(false);

export const KEYBOARD_SHORTCUTS: readonly KeyboardShortcut[] = [
  {
    keys: ['ArrowLeft', 'ArrowRight'],
    label: '← →',
    about: 'Move the cursor. Hold Shift for larger steps.',
    press: ({ key, shiftKey }) => {
      const { fromMs, toMs } = visibleSpan.value;
      const byMs = (toMs - fromMs) * (shiftKey ? LARGE_STEP : STEP);
      const ms = cursorMs.value ?? fromMs;
      moveCursor(key === 'ArrowRight' ? ms + byMs : ms - byMs);
    },
  },
  { keys: [' '], label: 'Space', about: 'Play or pause', press: togglePlay },
  {
    keys: ['.', ','],
    label: ', .',
    about: 'Go to the previous or next topology change',
    press: ({ key }) => {
      stepToChange(key === '.' ? 1 : -1);
    },
  },
  {
    keys: ['n', 'p'],
    label: 'n p',
    about: 'Go to the next or previous violation',
    press: ({ key }) => {
      showViolation(key === 'n' ? 1 : -1);
    },
  },
  {
    keys: ['+', '=', '-'],
    label: '+ −',
    about: 'Zoom in or out around the cursor',
    press: ({ key }) => {
      zoom(key === '-' ? 2 : 0.5);
    },
  },
  { keys: ['0'], label: '0', about: 'Show the whole run', press: showWholeRun },
  {
    keys: ['e'],
    label: 'e',
    about: 'Show the events around the cursor',
    press: () => {
      if (cursorMs.value === null) moveCursor(visibleSpan.value.fromMs);
      isEventPanelOpen.value = true;
    },
  },
  { keys: ['c'], label: 'c', about: 'Copy a link to the current view', press: copyViewLink },
  {
    keys: ['Escape'],
    label: 'Esc',
    about: 'Close the event panel. Press again to remove the cursor.',
    press: () => {
      if (!isEventPanelOpen.value) cursorMs.value = null;
      isEventPanelOpen.value = false;
    },
  },
  {
    keys: ['?'],
    label: '?',
    about: 'Show this list',
    press: () => {
      isHelpOpen.value = true;
    },
  },
];

/** Handles the keys that no element on the page uses. */
export function installShortcuts(): void {
  document.addEventListener('keydown', (event) => {
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
    const shortcut = KEYBOARD_SHORTCUTS.find(({ keys }) => keys.includes(event.key));
    if (shortcut === undefined || isHandledByTarget(event)) return;
    event.preventDefault();
    shortcut.press(event);
  });
}

const TEXT_INPUT_SELECTOR = 'input:not([type=checkbox], [type=range]), select, textarea, dialog';

/**
 * Returns true if the focused element needs the key, for example for typing, moving a slider or scrolling a wide table.
 */
function isHandledByTarget({ key, target }: KeyboardEvent): boolean {
  if (!(target instanceof HTMLElement)) return false;
  if (target.closest(TEXT_INPUT_SELECTOR) !== null) return true;
  if (key === ' ') return target.closest('button, summary, a, input, [tabindex]') !== null;
  if (!key.startsWith('Arrow')) return false;
  return target.closest('[type=range]') !== null || target.scrollWidth > target.clientWidth;
}
