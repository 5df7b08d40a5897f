import { visibleText } from '../errors.ts';

/** The same value with every text in it as printers may show it. */
export function visibleTexts<T>(value: T): T {
  return isVisible(value) ? value : (visible(value) as T);
}

/** Nearly always so, and then nothing is copied: the figures of signals are long. */
function isVisible(value: unknown): boolean {
  if (typeof value === 'string') return visibleText(value) === value;
  if (typeof value !== 'object' || value === null) return true;
  if (Array.isArray(value)) return value.every(isVisible);
  return Object.entries(value).every(([key, item]) => isVisible(key) && isVisible(item));
}

function visible(value: unknown): unknown {
  // A Windows line break is a line break, not a control character.
  if (typeof value === 'string') return visibleText(value.replaceAll('\r\n', '\n'));
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(visible);
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [visibleText(key), visible(item)]),
  );
}
