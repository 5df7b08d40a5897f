import { formatCount } from '../../check/format.ts';
import type { Topology } from '../../lab/topology.ts';
import { escapeMarkupAndQuotes as escape } from '../../report/escape-text.ts';
import { formatShellCommand } from '../../report/format-values.ts';
import { renderLink, renderSection, renderStaticPage, type PageAssets } from '../../report/html/html-page.ts';
import { sanitizeStrings } from '../../report/sanitize-strings.ts';
import { listSides } from '../sides.ts';
import { renderAuditDiagram } from './audit-html.ts';
import type { ReportedDifference, ReviewReport } from './review-report.ts';
import {
  describeLabs,
  listEffectSentences,
  listSections,
  SEVERITY_TITLES,
  type ReviewItem,
} from './review-sections.ts';
import { renderTimelines } from './timeline-html.ts';

const REVIEW_STYLE = `
.timelines { width: 100%; table-layout: fixed; border-collapse: collapse; font-size: 13px }
main .timelines :is(th, td) { padding: 2px 8px; border: 0; text-align: left; vertical-align: middle; white-space: normal }
.timelines tbody th { padding-left: 0; font-weight: 400 }
.timelines caption { caption-side: bottom; text-align: left; color: var(--soft) }
.timelines svg { display: block; fill: var(--soft); font-size: 12px }
.timelines .track { fill: var(--faint) }
.timelines .failure { fill: var(--fault); opacity: 0.55 }
.timelines .outage { fill: var(--bad) }
.diagram { margin: 0; padding: 16px; background: var(--surface); border: 1px solid var(--line); border-radius: 8px }
.diagram > svg { display: block; max-width: 100%; margin: 0 auto 12px }
main .diagram ul { display: flex; flex-wrap: wrap; gap: 4px 20px; padding: 0; list-style: none; font-size: 13px }
main .diagram li { margin: 0 }
.diagram path { fill: none; stroke: var(--level); stroke-width: var(--weight, 3) }
.diagram rect { fill: var(--surface); stroke: var(--level); stroke-width: var(--weight, 3) }
.diagram text { fill: var(--ink); font-size: 11px; text-anchor: middle }
.diagram .name { font-size: 13px; font-weight: 600 }
.diagram .time { paint-order: stroke; stroke: var(--surface); stroke-width: 4 }
.diagram .critical { --level: var(--bad); --weight: 6 }
.diagram .long { --level: #d9730d; --weight: 4 }
.diagram .medium { --level: #c9a400 }
.diagram .short { --level: var(--accent) }
.diagram .unaffected { --level: var(--good); --weight: 2 }
.diagram .access { --level: var(--quiet); --weight: 2 }
.diagram .untested { --level: var(--quiet); --weight: 2; stroke-dasharray: 4 4 }
`;

/** Longer lists of background information start collapsed. */
const MAX_OPEN_ITEMS = 12;

/**
 * Renders review.html.
 * @param topology the new lab, which an audit draws
 */
export function renderReviewHtml(rawReport: ReviewReport, topology: Topology, assets: PageAssets): string {
  const report = sanitizeStrings(rawReport);
  const { outcome, failures, differences } = report;
  const harmless = failures.filter(({ severity }) => severity === 'none').map(({ sentence }) => sentence);
  const sections = listSections(report).map(({ title, items, isMinor }) => {
    const articles = items.flatMap(({ number }) => (number === undefined ? [] : (differences[number - 1] ?? [])));
    return renderSection(
      title,
      articles.length > 0 ? articles.map(renderDifference).join('\n') : renderList(items.map(renderItem), isMinor),
    );
  });
  const facts = [`Started ${report.startedAt}`, formatCount(report.runCount, 'run')];
  const header = { kind: 'Review', title: describeLabs(report), outcome, answer: report.headline, facts };
  const body = `<pre>${escape(formatShellCommand(report.command))}</pre>
${failures.length === 0 ? '' : renderAuditDiagram(topology, failures)}
${sections.join('')}${renderSection(SEVERITY_TITLES.none, renderList(harmless.map(escape), true))}${renderSection('What was tried', renderList(report.coverage.map(escape), false))}`;
  return renderStaticPage({ header, body, style: REVIEW_STYLE }, assets);
}

function renderDifference(difference: ReportedDifference): string {
  const { number, effects, omittedEffectCount, rounds, scenarioFiles, timeline } = difference;
  const [main = '', ...others] = listEffectSentences(effects);
  const rest = omittedEffectCount === 0 ? [] : [`${formatCount(omittedEffectCount, 'more effect')}.`];
  const links = listSides(scenarioFiles).map(([side, file]) =>
    renderLink(file, `Scenario for the ${side} lab (${file})`),
  );
  return `<article class="card" id="difference-${number}">
<h3>${number}. ${escape(main)}</h3>
${timeline === null ? '' : renderTimelines(timeline)}
${renderList([...others, ...rest].map(escape), true)}
<p>Measured in ${formatCount(rounds, 'round')}, and confirmed (p = ${effects[0]?.pValue.toPrecision(1)}). ${links.join(' · ')}</p>
</article>`;
}

function renderItem({ text, details, scenarioFile, reportFile }: ReviewItem): string {
  const file = scenarioFile ?? reportFile;
  const output = details.length === 0 ? '' : `<pre>${escape(details.join('\n'))}</pre>`;
  return `${escape(text)}${file ? ` (${renderLink(file, file)})` : ''}${output}`;
}

function renderList(items: readonly string[], mayCollapse: boolean): string {
  if (items.length === 0) return '';
  const list = `<ul>${items.map((item) => `<li>${item}</li>`).join('\n')}</ul>`;
  return mayCollapse && items.length > MAX_OPEN_ITEMS
    ? `<details><summary>${items.length} entries</summary>${list}</details>`
    : list;
}
