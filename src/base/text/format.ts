import { joinFirst } from '../collections/lists.ts';

/**
 * Number and text formatting shared by all reports. It ignores the locale, so that golden files match on every machine.
 */

/** Formats a count with its noun: '1 episode', '6 episodes'. */
export function formatCount(n: number, singular: string, plural = `${singular}s`): string {
  return `${n} ${n === 1 ? singular : plural}`;
}

/** Formats a duration: '0 s', '850 µs', '12 ms', '4.25 s', '312 s'. */
export function formatNs(ns: number): string {
  const size = Math.abs(ns);
  if (size === 0) return '0 s';
  // A value that rounds to 1000 gets the next unit.
  if (size < 999.5e3) return `${formatDecimal(ns / 1e3, 0)} µs`;
  if (size < 999.5e6) return `${formatDecimal(ns / 1e6, size < 1e7 ? 1 : 0)} ms`;
  return `${formatDecimal(ns / 1e9, size < 1e11 ? 2 : 1)} s`;
}

/** Formats a ratio as a percentage: 0.3 becomes '30 %'. */
export function formatPercent(ratio: number): string {
  const percent = ratio * 100;
  const size = Math.abs(percent);
  return `${formatDecimal(percent, size >= 10 || size === 0 ? 1 : 2)} %`;
}

/** Formats a measure, for example '31.25 s', '6', 'true' or '-'. */
export function formatMeasure({ value, unit }: { value: number | boolean | string | null; unit: string }): string {
  if (value === null) return '-';
  if (typeof value !== 'number') return String(value);
  if (unit === 's') return formatNs(value * 1e9);
  if (unit === 'ms' && Math.abs(value) >= 1000) return formatNs(value * 1e6);
  const text = formatDecimal(value, Math.abs(value) >= 100 ? 1 : 3);
  return unit === '' ? text : `${text} ${unit}`;
}

/** Formats a number with at most `decimals` decimal places, without trailing zeros, and never as '-0'. */
export function formatDecimal(value: number, decimals: number): string {
  const text = value.toFixed(decimals);
  const short = text.includes('.') ? text.replace(/\.?0+$/, '') : text;
  return short === '-0' ? '0' : short;
}

/** Joins items as 'a', 'a and b' or 'a, b and c'. The items beyond `limit` are counted: 'a, b and 7 more'. */
export function formatList(items: readonly string[], limit: number = Infinity): string {
  if (items.length > limit) return joinFirst(items, limit);
  if (items.length <= 1) return items[0] ?? '';
  return `${items.slice(0, -1).join(', ')} and ${items.at(-1) ?? ''}`;
}

/**
 * The phrases that start the messages of chaos itself. Any other text may start with the name of a node, probe, signal
 * or file, and names are case-sensitive.
 */
const KNOWN_OPENINGS =
  /^(?:the |it is |all \d+ checks |both checks |could not |did not |recovered after |at \d|during setup|step '|cleanup failed|out of memory|lab time |lab \S+ is already running|internal error)/u;

/** Capitalizes a text only if it starts with a known phrase, so that a name never changes. */
export function capitalizeMessage(text: string): string {
  return text.replace(KNOWN_OPENINGS, (opening) => opening.charAt(0).toUpperCase() + opening.slice(1));
}

/** Turns a message into a sentence with final punctuation. A name at its start keeps its case. */
export function toSentence(text: string): string {
  return text === '' || /[.?!…]$/u.test(text) ? capitalizeMessage(text) : `${capitalizeMessage(text)}.`;
}
