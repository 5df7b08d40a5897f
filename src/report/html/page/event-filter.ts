import { partitionPoint } from '../../../collections/partition-point.ts';
import type { PageLine } from '../page-data.ts';

export interface EventLineFilter {
  readonly kinds: ReadonlySet<PageLine['kind']>;
  /** '' is all of them */
  readonly node: string;
  readonly search: string;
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
export function filterEventLines(
  lines: readonly PageLine[],
  { kinds, node, search: words }: EventLineFilter,
): readonly PageLine[] {
  const query = words.toLowerCase();
  const nodePattern = node === '' ? undefined : wholeWordPattern(node);
  return lines.filter(
    (line) =>
      kinds.has(line.kind) &&
      (nodePattern === undefined ||
        line.kind === 'fault' ||
        line.node === node ||
        nodePattern.test(line.text)) &&
      (query === '' || line.text.toLowerCase().includes(query)),
  );
}

/** The name by itself: not r1 in r10, nor fw-a in fw-a-2. */
function wholeWordPattern(name: string): RegExp {
  const text = name.replaceAll(/[\\^$.*+?()[\]{}|]/gu, String.raw`\$&`);
  return new RegExp(`(?<![\\w-])${text}(?![\\w-])`, 'u');
}

/** The first line at a moment or after it. */
export function findLineIndex(lines: readonly PageLine[], ms: number): number {
  return partitionPoint(lines, ({ t }) => t >= ms);
}
