import { signal, type Signal } from '@preact/signals';
import { copyViewLink } from '../state/copy-link.ts';
import { stepToChange, togglePlay } from '../topology/playback.ts';
import {
  cursorMs,
  visibleSpan,
  isEventPanelOpen,
  moveCursor,
  pickedItem,
  pickTime,
  showWholeRun,
  zoom,
} from '../state/state.ts';
import { isTopologyMaximized } from '../topology/topology-viewport.tsx';
import { showViolation } from '../state/violations.ts';

/** A shortcut that works everywhere on the page. In a text input, only Esc works. */
export interface KeyboardShortcut {
  /** The values of `KeyboardEvent.key` that trigger it. */
  readonly keys: readonly string[];
  /** The key names for the help dialog, separated by spaces. */
  readonly label: string;
  readonly description: string;
  readonly onPress: (event: KeyboardEvent) => void;
}

/** The cursor's step size, as a fraction of the visible span. */
const CURSOR_STEP_FRACTION = 1 / 200;
const LARGE_CURSOR_STEP_FRACTION = 1 / 20;

export const isHelpOpen: Signal<boolean> = signal(false);

export const KEYBOARD_SHORTCUTS: readonly KeyboardShortcut[] = [
  {
    keys: ['ArrowLeft', 'ArrowRight'],
    label: '← →',
    description: 'Move the cursor. Hold Shift for larger steps.',
    onPress: ({ key, shiftKey }) => {
      const { fromMs, toMs } = visibleSpan.value;
      const stepMs = (toMs - fromMs) * (shiftKey ? LARGE_CURSOR_STEP_FRACTION : CURSOR_STEP_FRACTION);
      const ms = cursorMs.value ?? fromMs;
      moveCursor(key === 'ArrowRight' ? ms + stepMs : ms - stepMs);
    },
  },
  { keys: [' '], label: 'Space', description: 'Play or pause', onPress: togglePlay },
  {
    keys: ['.', ','],
    label: ', .',
    description: 'Go to the previous or next topology change',
    onPress: ({ key }) => stepToChange(key === '.' ? 1 : -1),
  },
  {
    keys: ['n', 'p'],
    label: 'n p',
    description: 'Go to the next or previous violation',
    onPress: ({ key }) => showViolation(key === 'n' ? 1 : -1),
  },
  {
    keys: ['+', '=', '-'],
    label: '+ −',
    description: 'Zoom in or out around the cursor',
    onPress: ({ key }) => zoom(key === '-' ? 2 : 0.5),
  },
  { keys: ['0'], label: '0', description: 'Show the whole run', onPress: showWholeRun },
  {
    keys: ['e'],
    label: 'e',
    description: 'Show the events around the cursor',
    onPress: () => pickTime(cursorMs.value ?? visibleSpan.value.fromMs, pickedItem.value),
  },
  {
    keys: ['c'],
    label: 'c',
    description: 'Copy a link to the current view',
    onPress: copyViewLink,
  },
  {
    keys: ['Escape'],
    label: 'Esc',
    description: 'Close the enlarged topology or the event panel. Press again to remove the cursor.',
    onPress: () => {
      if (isTopologyMaximized.value) isTopologyMaximized.value = false;
      else if (isEventPanelOpen.value) isEventPanelOpen.value = false;
      else cursorMs.value = null;
    },
  },
  {
    keys: ['?'],
    label: '?',
    description: 'Show this list',
    onPress: () => {
      isHelpOpen.value = true;
    },
  },
];

/** Installs the global key handler. It ignores keys that the focused element handles itself. */
export function installShortcuts(): void {
  document.addEventListener('keydown', (event) => {
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
    const shortcut = KEYBOARD_SHORTCUTS.find(({ keys }) => keys.includes(event.key));
    if (shortcut === undefined || isHandledByTarget(event)) return;
    event.preventDefault();
    shortcut.onPress(event);
  });
}

const TEXT_INPUT_SELECTOR = 'input:not([type=checkbox], [type=range]), select, textarea, dialog';

/**
 * Returns true if the focused element needs the key, for example for typing, moving a slider or scrolling a wide table.
 */
function isHandledByTarget({ key, target }: KeyboardEvent): boolean {
  if (!(target instanceof HTMLElement)) return false;
  if (key === 'Escape') return target.closest('dialog') !== null;
  if (target.closest(TEXT_INPUT_SELECTOR) !== null) return true;
  if (key === ' ') return target.closest('button, summary, a, input, [tabindex]') !== null;
  if (!key.startsWith('Arrow')) return false;
  return (
    target.closest('[type=range]') !== null || target.matches('.zoomed') || target.scrollWidth > target.clientWidth
  );
}
