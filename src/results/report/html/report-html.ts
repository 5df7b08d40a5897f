import { formatKernelAndClock, OUTCOME_LABELS, formatRunSpeed } from '../format-values.ts';
import { escapeMarkupAndQuotes } from '../escape-text.ts';
import { renderHtmlPage, type PageAssets } from './html-page.ts';
import { packPageData } from './packed-data.ts';
import type { PageData } from './page-data.ts';
import { formatResultLabel } from './result-label.ts';

/** Renders report.html. */
export function renderReportHtml(data: PageData, assets: PageAssets): string {
  const { run, verdict, checks } = data.report;
  const title = `${formatResultLabel(data)}: ${run.scenario}`;
  const items = checks.map(({ outcome, name, observed }) => {
    return `<li>${escapeMarkupAndQuotes(`${OUTCOME_LABELS[outcome]}: ${name}: ${observed}`)}</li>`;
  });
  const plain = `<h1>${escapeMarkupAndQuotes(title)}</h1>
<p>${escapeMarkupAndQuotes(verdict.reason)}</p>
<p>${escapeMarkupAndQuotes(`${formatRunSpeed(run)}, ${formatKernelAndClock(run)}, seed ${run.seed}`)}</p>
<ul>${items.join('')}</ul>
<p>Enable JavaScript to see the timeline and the full report. No network access is needed.</p>`;
  return renderHtmlPage({ title, data: packPageData(data), noscriptHtml: plain }, assets);
}
