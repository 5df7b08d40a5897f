import { partitionPoint } from '../../../../../base/collections/partition-point.ts';
import type { PageLine } from '../../page-data.ts';
import { escapeRegExp } from '../../../escape-text.ts';

export interface EventLineFilter {
  readonly kinds: ReadonlySet<PageLine['kind']>;
  /** An empty string selects all nodes. */
  readonly node: string;
  readonly search: string;
}

/**
 * Returns true if a kind of event is shown before the reader changes the checkboxes. Steps and state changes are always
 * shown. Control packets appear when a time is selected. Daemon logs appear when a time is selected or a filter is set.
 */
export function isShownByDefault(
  kind: PageLine['kind'],
  { hasCursor, isFiltered }: { readonly hasCursor: boolean; readonly isFiltered: boolean },
): boolean {
  if (kind === 'frame') return hasCursor;
  if (kind === 'daemon') return hasCursor || isFiltered;
  return kind !== 'probe' && kind !== 'detail';
}

/** Returns the lines that match a filter. Fault lines match every node. */
export function filterEventLines(
  lines: readonly PageLine[],
  { kinds, node, search }: EventLineFilter,
): readonly PageLine[] {
  const query = search.toLowerCase();
  const nodePattern = node === '' ? undefined : wholeWordPattern(node);
  return lines.filter(
    (line) =>
      kinds.has(line.kind) &&
      (nodePattern === undefined || line.kind === 'fault' || line.node === node || nodePattern.test(line.text)) &&
      (query === '' || line.text.toLowerCase().includes(query)),
  );
}

/** Matches the whole name only: not r1 in r10, or fw-a in fw-a-2. */
function wholeWordPattern(name: string): RegExp {
  return new RegExp(`(?<![\\w-])${escapeRegExp(name)}(?![\\w-])`, 'u');
}

/** Returns the index of the first line at or after a time. */
export function findLineIndex(lines: readonly PageLine[], ms: number): number {
  return partitionPoint(lines, ({ t }) => t >= ms);
}
