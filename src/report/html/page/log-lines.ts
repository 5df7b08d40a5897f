import { firstWhere } from '../../../first-where.ts';
import type { PageLine } from '../page-data.ts';

export interface LineFilter {
  readonly kinds: ReadonlySet<PageLine['kind']>;
  /** '' is all of them */
  readonly node: string;
  readonly words: string;
}

/**
 * Whether a kind of event is shown before the reader changes the filter. The list opens on steps and state changes.
 * Daemon logs appear once the reader narrows the list, and control packets once a time is selected.
 */
export function isShownByDefault(
  kind: PageLine['kind'],
  { hasCursor, isFiltered }: { readonly hasCursor: boolean; readonly isFiltered: boolean },
): boolean {
  if (kind === 'frame') return hasCursor;
  if (kind === 'daemon') return hasCursor || isFiltered;
  return kind !== 'probe' && kind !== 'detail';
}

/** The lines that somebody wants to see. What was done to the lab stays whichever node is looked at. */
export function wantedLines(
  lines: readonly PageLine[],
  { kinds, node, words }: LineFilter,
): readonly PageLine[] {
  const wanted = words.toLowerCase();
  const names = node === '' ? undefined : wordOf(node);
  return lines.filter(
    (line) =>
      kinds.has(line.kind) &&
      (names === undefined ||
        line.kind === 'fault' ||
        line.node === node ||
        names.test(line.text)) &&
      (wanted === '' || line.text.toLowerCase().includes(wanted)),
  );
}

/** The name by itself: not r1 in r10, nor fw-a in fw-a-2. */
function wordOf(name: string): RegExp {
  const text = name.replaceAll(/[\\^$.*+?()[\]{}|]/gu, String.raw`\$&`);
  return new RegExp(`(?<![\\w-])${text}(?![\\w-])`, 'u');
}

/** The first line at a moment or after it. */
export function lineAt(lines: readonly PageLine[], ms: number): number {
  return firstWhere(lines, ({ t }) => t >= ms);
}
