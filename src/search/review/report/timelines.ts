import { formatList } from '../../../base/text/format.ts';
import type { Figure } from '../../../results/report/document/document.ts';
import { escapeMarkupAndQuotes as escape } from '../../../results/report/escape-text.ts';
import type { RelativeSpan } from '../sampling/sample.ts';
import type { ReportedTimeline } from './review-report.ts';
import { formatOutage } from './sentences.ts';

const STYLE = `
.timelines { width: 100%; table-layout: fixed; border-collapse: collapse; font-size: 13px }
main .timelines :is(th, td) { padding: 2px 8px; border: 0; text-align: left; vertical-align: middle; white-space: normal }
.timelines tbody th { padding-left: 0; font-weight: 400 }
.timelines caption { caption-side: bottom; text-align: left; color: var(--soft) }
.timelines svg { display: block; fill: var(--soft); font-size: 12px }
.timelines .track { fill: var(--faint) }
.timelines .failure { fill: var(--fault); opacity: 0.55 }
.timelines .outage { fill: var(--bad) }
`;

/** An outage of one packet must still be visible. */
const MIN_BAR_PERCENT = 0.8;

/** Draws the worst sample of each side next to each other, on the same time scale. */
export function drawTimelines(timeline: ReportedTimeline): Figure {
  const { failureMs, totalMs, rows } = timeline;
  const toPercent = (ms: number): number => Math.round((1000 * ms) / totalMs) / 10;
  const renderBar = (name: string, [fromMs, toMs]: RelativeSpan, y: number): string => {
    const width = Math.max(MIN_BAR_PERCENT, toPercent(toMs - fromMs));
    return `<rect class="${name}" x="${toPercent(fromMs)}%" y="${y}" width="${width}%" height="${24 - 2 * y}"/>`;
  };
  const renderCell = (spans: readonly RelativeSpan[] | undefined): string => {
    if (spans === undefined) return '<td>The old lab does not have this failure.</td>';
    const periods = spans.map(([fromMs, toMs]) => `from ${formatOutage(fromMs)} to ${formatOutage(toMs)}`);
    const label = spans.length === 0 ? 'never' : formatList(periods);
    const bars = [
      renderBar('track', [0, totalMs], 0),
      ...(failureMs === 0 ? [] : [renderBar('failure', [0, failureMs], 0)]),
      ...spans.map((span) => renderBar('outage', span, 6)),
    ];
    return `<td><svg role="img" aria-label="${label}" width="100%" height="24"><title>${label}</title>${bars.join('')}</svg></td>`;
  };
  const middle =
    failureMs === 0
      ? ''
      : `<text x="${toPercent(failureMs)}%" y="12" text-anchor="middle">${formatOutage(failureMs)}</text>`;
  const axis = `<td><svg aria-hidden="true" width="100%" height="16"><text y="12">0 s</text>${middle}<text x="100%" y="12" text-anchor="end">${formatOutage(totalMs)}</text></svg></td>`;
  const legend = failureMs === 0 ? '' : 'The failure is active in the yellow period. ';
  const html = `<table class="timelines">
<caption>The worst sample of each lab. ${legend}Red bars show when the row applies.</caption>
<thead><tr><td></td><th scope="col">Old</th><th scope="col">New</th></tr></thead>
<tbody>${rows.map(({ label, spans }) => `<tr><th scope="row">${escape(label)}</th>${renderCell(spans.old)}${renderCell(spans.new)}</tr>`).join('\n')}</tbody>
<tfoot><tr><td></td>${axis}${axis}</tr></tfoot>
</table>`;
  return { type: 'figure', html, style: STYLE };
}
