/** The part of an audit that prints on one sheet, for a change board. */
import { formatPercent } from '../../../base/text/format.ts';
import {
  badge,
  code,
  fields,
  FILES,
  list,
  paragraph,
  section,
  table,
} from '../../../results/report/document/document.ts';
import type { Block, Figure, Inline, Status } from '../../../results/report/document/document.ts';
import { formatMs } from '../../../results/report/format-values.ts';
import { FAILURE_KINDS, type FailureKind } from '../lab/failures.ts';
import type { AuditSeverity } from '../sampling/assess-failures.ts';
import { abbreviate } from './list-changes.ts';
import { findWorstFailure, getTemporaryMs, type AuditedFailure, type ReviewReport } from './review-report.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';

const COLUMN_TITLES: Readonly<Record<FailureKind, string>> = {
  'carrier-loss': 'carrier loss',
  'black-hole': 'silent failure',
  'node-stop': 'power off',
  'one-way-loss': 'one-way loss',
  'burst-loss': 'burst loss',
  flapping: 'flapping',
};

/** A cell without a text shows its outage. */
const CELLS: Readonly<Record<AuditSeverity, readonly [status: Status, text?: string]>> = {
  'single-point': ['fail', 'until repaired'],
  'no-recovery': ['fail', 'no recovery'],
  'over-limit': ['fail'],
  double: ['known', 'until repaired'],
  unknown: ['inconclusive'],
  outage: ['pass'],
  access: ['known', 'access link'],
  none: ['pass', 'none'],
};

const LOST_PATH_MARK = '†';

export const MAX_PRINTED_QUESTIONS = 3;

const SIGNATURE: Figure = {
  type: 'figure',
  html: '<p class="signature"><span>Approved by</span><span>Date</span><span>Signature</span></p>',
  style: `
.signature { display: none }
#sheet td { white-space: nowrap }
/* The mark also shows on a sheet without colors. */
#sheet .badge.fail::before { content: '✗\\a0' }
@media print {
  @page { margin: 12mm }
  body { font-size: 10px; line-height: 1.35 }
  main, .hero-content { padding: 0 }
  .hero-content { padding-bottom: 6px }
  .brand, main > :not(#sheet) { display: none }
  .title, .answer, .run-info, main #sheet, #sheet section { margin-top: 7px }
  h1, .answer { font-size: 15px }
  .run-info, #sheet :is(table, thead th, .badge) { font-size: 9.5px }
  #sheet :is(h2, h3) { margin-bottom: 0; font-size: 11.5px }
  #sheet :is(p, ul, dl, pre, .scroll) { max-width: none; margin-top: 4px }
  #sheet li { margin: 0 }
  #sheet dl { row-gap: 0 }
  #sheet :is(th, td) { min-width: 0; padding: 1px 5px }
  #sheet .badge { min-width: 0; margin-right: 0; padding: 0 4px }
  #sheet .scroll { overflow: visible; border-radius: 0; background: none }
  #sheet .signature { display: flex; gap: 20px; margin-top: 32px }
  .signature span { flex: 1; border-top: 1px solid var(--ink) }
}
`,
};

/** Has one row for each link and node, and one column for each kind of failure. */
export function describeSheet(report: ReviewReport): Block {
  const { failures, maxOutageMs, commits, untested = [], undecided, coverage, command } = report;
  const singles = failures.filter(({ parts }) => parts.length === 1);
  const questions = undecided.filter((text) => text !== report.headline);
  const omittedCount = questions.length - MAX_PRINTED_QUESTIONS;
  const limit = maxOutageMs === undefined ? 'none' : `${formatMs(maxOutageMs)} for each failure, and for its repair`;
  const versions = Object.entries(report.versions ?? {}).map((entry) => entry.join(' '));
  const thinned = singles.filter(({ lostPathSentence }) => lostPathSentence !== undefined);
  const blocks = [
    fields([
      ['Limit', limit],
      ['Commit', commits?.new ?? 'unknown, because Git finds no commit for the lab'],
      ['Versions', versions.join(', ') || 'unknown'],
    ]),
    ...(['link', 'node'] as const).map((type) => tabulateElements(type, singles)),
    paragraph(
      'Each cell has the longest outage and the share of the flows that were hit. "On repair" marks an outage that follows the end of the failure. An access link cuts off only its own node.',
      { tone: 'dim' },
    ),
    thinned.length > 0 &&
      paragraph(
        `${LOST_PATH_MARK} Warning: an equal-cost path did not return after ${abbreviate(thinned.map((each) => each.case))}. ${thinned[0]!.lostPathSentence}`,
      ),
    section('Open questions', [
      list([
        ...questions.slice(0, MAX_PRINTED_QUESTIONS),
        ...(omittedCount > 0 ? [`${omittedCount} more under "All open questions".`] : []),
      ]),
    ]),
    section('Tested', [paragraph(coverage.join(' ')), code([formatShellCommand(command)], { language: 'sh' })]),
    section('Not tested', [list(untested)]),
    SIGNATURE,
  ];
  return section('Worst outage of each failure', blocks, { id: 'sheet', ...FILES });
}

/** @param failures with the most severe first */
function tabulateElements(type: 'link' | 'node', failures: readonly AuditedFailure[]): Block {
  const tried = new Set(failures.map(({ parts }) => parts[0]!.kind));
  const kinds = FAILURE_KINDS.filter((kind) => tried.has(kind) && (kind === 'node-stop') === (type === 'node'));
  const own = failures.filter(({ parts }) => kinds.includes(parts[0]!.kind));
  const rows = [...Map.groupBy(own, ({ parts }) => parts[0]!.name)].map(([name, results]) => [
    name,
    // A link has two one-way losses, and the cell shows the worse one.
    ...kinds.map((kind) => formatCell(results.filter(({ parts }) => parts[0]!.kind === kind))),
  ]);
  return table(type === 'link' ? 'Links' : 'Nodes', [type, ...kinds.map((kind) => COLUMN_TITLES[kind])], rows);
}

function formatCell(failures: readonly AuditedFailure[]): Inline {
  const failure = findWorstFailure(failures);
  if (failure === undefined) return badge('inconclusive', 'not tried');
  const [status, text = formatTemporary(failure)] =
    failure.isUnjudged === true ? (['known', 'not judged'] as const) : CELLS[failure.severity];
  const mark = failures.some(({ lostPathSentence }) => lostPathSentence !== undefined)
    ? badge(status === 'pass' ? 'known' : status, `${text} ${LOST_PATH_MARK}`)
    : badge(status, text);
  return [mark, ' ', formatHitRatio(failure)];
}

function formatTemporary(failure: AuditedFailure): string {
  const { severity, failoverMs = 0, repairMs = 0 } = failure;
  const outage = `${formatMs(getTemporaryMs(failure))}${repairMs > failoverMs ? ' on repair' : ''}`;
  if (severity !== 'unknown') return outage;
  return getTemporaryMs(failure) > 0 ? `${outage}, undecided` : 'no result';
}

/** One flow of hundreds is not shown as 0 %. */
export function formatHitRatio({ hitRatio }: AuditedFailure): string {
  return hitRatio === undefined ? '' : formatPercent(Math.max(1, Math.round(100 * hitRatio)) / 100);
}
