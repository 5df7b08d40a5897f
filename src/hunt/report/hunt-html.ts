import { toSentence } from '../../check/format.ts';
import { formatChainLines } from '../../report/chain/format-chain.ts';
import { escapeMarkupAndQuotes as escape } from '../../report/escape-text.ts';
import { formatShellCommand } from '../../report/format-values.ts';
import { renderLink, renderSection, renderStaticPage, type PageAssets } from '../../report/html/html-page.ts';
import { sanitizeStrings } from '../../report/sanitize-strings.ts';
import { getHuntLists, type HuntList } from './hunt-lists.ts';
import type { HuntReport, ReportFinding } from './hunt-report.ts';
import { describeCoverage, describeFinding, describeSchedules } from './sentences.ts';

/** Longer lists start collapsed. */
const MAX_OPEN_ITEMS = 12;

/** Renders hunt.html. */
export function renderHuntHtml(rawReport: HuntReport, assets: PageAssets): string {
  const report = sanitizeStrings(rawReport);
  const { outcome, coverage, controlFile } = report;
  const control = controlFile === null ? '' : `, with the control ${controlFile}`;
  const facts = [`Started ${report.startedAt}${control}`, describeSchedules(report)];
  const notes = report.problems.map(toSentence);
  const header = { kind: 'Hunt', title: report.scenario, outcome, answer: report.headline, notes, facts };
  const body = `<pre>${escape(formatShellCommand(report.command))}</pre>
${[
  renderSection('Findings', report.findings.map(renderFinding).join('\n')),
  ...getHuntLists(report).map((list) => renderSection(list.title, renderList(list.items))),
  renderSection('Coverage', renderList(describeCoverage(report))),
  renderSection('Faults by kind', renderParagraph(coverage.kinds.map(({ kind, steps }) => `${kind} ${steps}`))),
  renderSection('Counts that never changed', renderParagraph(coverage.constantCounts)),
  renderSection(
    'Kinds of fault that the hunt did not use',
    renderList(coverage.unusedKinds.map(({ kind, reason }) => `${kind}: ${reason}`)),
  ),
].join('')}`;
  return renderStaticPage({ header, body }, assets);
}

function renderFinding(finding: ReportFinding): string {
  const { number, sentence, steps, scenarioFile, reportFile, chain, similar, accept } = finding;
  const links = [
    ...(scenarioFile === null ? [] : [renderLink(scenarioFile, `Scenario (${scenarioFile})`)]),
    ...(reportFile === null ? [] : [renderLink(reportFile, `Report of finding ${number}`)]),
  ];
  return `<article class="card" id="finding-${number}">
<h3>${number}. ${escape(toSentence(sentence))}</h3>
${renderSteps(steps)}
<p>${escape(describeFinding(finding).join(' '))}</p>
<p>${links.join(' · ')}</p>
${renderDetails('Chain of events', formatChainLines(chain ?? undefined), number === 1)}
${renderDetails('Other faults with the same cause', similar)}
${renderDetails('To accept this finding, add this to the scenario', ['hunt:', '  accept:', ...accept.map((entry) => `    - ${entry}`)])}
</article>`;
}

function renderItem(item: HuntList['items'][number]): string {
  if (typeof item === 'string') return escape(item);
  const { count, reason, steps, scenarioFile } = item;
  const link = scenarioFile === null ? '' : ` (${renderLink(scenarioFile, scenarioFile)})`;
  return `${count} × ${escape(reason)}${link}${renderSteps(steps)}`;
}

function renderSteps(steps: readonly string[]): string {
  return steps.length === 0 ? '' : `<pre>${escape(steps.map((step) => `- ${step}`).join('\n'))}</pre>`;
}

function renderDetails(summary: string, lines: readonly string[], isOpen = false): string {
  if (lines.length === 0) return '';
  return `<details${isOpen ? ' open' : ''}><summary>${summary}</summary><pre>${escape(lines.join('\n'))}</pre></details>`;
}

function renderParagraph(items: readonly string[]): string {
  return items.length === 0 ? '' : `<p>${escape(items.join(', '))}</p>`;
}

function renderList(items: HuntList['items']): string {
  if (items.length === 0) return '';
  const list = `<ul>${items.map((item) => `<li>${renderItem(item)}</li>`).join('\n')}</ul>`;
  return items.length > MAX_OPEN_ITEMS ? `<details><summary>${items.length} entries</summary>${list}</details>` : list;
}
