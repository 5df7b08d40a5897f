import { unique } from '../../../base/collections/lists.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import type { Expression } from '../../../model/signal/expression.ts';
import { getSignalPaths } from '../../../input/scenario/expression/evaluate.ts';
import { isIncomplete, type IncompleteValue } from '../../../input/scenario/expression/incomplete-value.ts';
import type { SignalLog } from '../bounds/signal-log.ts';
import { formatList } from '../../../base/text/format.ts';
import { listReportedValues } from '../log/signal-history.ts';

/**
 * Names the nodes whose missing data left the signals of an expression incomplete in these spans, and the last range of
 * values. Returns the end of a sentence, or '' if there are no such nodes.
 */
export function explainSilence(expression: Expression, spans: readonly TimeSpan[], { histories }: SignalLog): string {
  const incompletePaths = getSignalPaths(expression).filter((path) => histories.get(path)?.reported !== undefined);
  const found = incompletePaths.flatMap((path) =>
    spans
      .flatMap((span) => listReportedValues(histories.get(path), span))
      .flatMap(([, value]) => (isIncomplete(value) ? { path, ...value } : [])),
  );
  if (found.every(({ silent }) => silent.length === 0)) return '';
  const nodes = formatList(unique(found.flatMap(({ silent }) => silent)));
  const last = found.findLast(({ min, candidates }) => (min ?? candidates) !== undefined);
  return `: data is missing from ${nodes}${last === undefined ? '' : `, so ${describeRange(last.path, last)}`}`;
}

function describeRange(path: string, { min = 0, max, candidates }: IncompleteValue): string {
  if (candidates !== undefined) return `${path} could be ${candidates.join(' or ')}`;
  const range = max === undefined ? `${min} or more` : `${min} to ${max}`;
  return `${path} could be ${range}${min > 0 ? ` (enough to decide '${path} >= ${min}')` : ''}`;
}
