import { kernelText, OUTCOME_WORDS, paceText } from '../figures.ts';
import { quotedMarkup } from '../markup.ts';
import { htmlPage, type PageAssets } from './html-page.ts';
import { packed } from './packed-data.ts';
import type { PageData } from './page-data.ts';
import { verdictWord } from './verdict-word.ts';

/** report.html */
export function reportHtml(data: PageData, assets: PageAssets): string {
  const { run, verdict, checks } = data.report;
  const title = `${verdictWord(data)}: ${run.scenario}`;
  const said = checks.map(({ outcome, name, observed }) => {
    return `<li>${quotedMarkup(`${OUTCOME_WORDS[outcome]}: ${name}: ${observed}`)}</li>`;
  });
  const plain = `<h1>${quotedMarkup(title)}</h1>
<p>${quotedMarkup(verdict.reason)}</p>
<p>${quotedMarkup(`${paceText(run)}, ${kernelText(run)}, seed ${String(run.seed)}`)}</p>
<ul>${said.join('')}</ul>
<p>Enable JavaScript to see the timeline and the full report. No network access is needed.</p>`;
  return htmlPage({ title, data: packed(data), plain }, assets);
}
