import { countText } from '../check/words.ts';
import { visibleText } from '../errors.ts';
import { OUTCOME_WORDS } from '../report/figures.ts';
import { htmlPage, type PageAssets } from '../report/html/html-page.ts';
import { quotedMarkup } from '../report/markup.ts';
import { dashboardData } from './dashboard-data.ts';
import { headlineOf } from './headline.ts';
import { latestResults, type LatestResults, type LiveHistory } from './latest-results.ts';
import { linkTo } from './packed.ts';
import type { RunEntry } from './run-entry.ts';

/** index.html: every run of a directory. */
export function indexHtml(data: LiveHistory, assets: PageAssets): string {
  const title = `chaos: ${countText(data.runs.length, 'run')}`;
  const latest = latestResults(data);
  const plain = plainList(data, latest, title);
  return htmlPage({ title, data: dashboardData(data, latest), plain }, assets);
}

/** Without scripts (some CI systems let none run in what they keep) there are the newest runs, failures first. */
const MOST_PLAIN = 200;
const WORST_FIRST = ['not-clean', 'fail', 'inconclusive', 'unfinished', 'pass'];

function plainList({ runs }: LiveHistory, latest: LatestResults, title: string): string {
  const headline = headlineOf(
    [
      ...latest.runs.map(({ scenario, outcome }) => ({ scenario, state: outcome })),
      ...latest.notRun.map(({ scenario }) => ({ scenario, state: 'not-run' as const })),
    ],
    latest.running.map(({ scenario }) => scenario),
  );
  const newest = runs.slice(-MOST_PLAIN).reverse();
  const items = WORST_FIRST.flatMap((outcome) => newest.filter((run) => run.outcome === outcome));
  return `<h1>${quotedMarkup(title)}</h1>
<p>${quotedMarkup(headline.text)}</p>
<p>Most recent runs, with failures first:</p>
<ul>
${items.map((run) => `<li>${plainItem(run)}</li>`).join('\n')}
</ul>`;
}

function plainItem({
  directory,
  report,
  scenario,
  variant,
  seed,
  outcome,
  reason,
}: RunEntry): string {
  const shown = (text: string): string => quotedMarkup(visibleText(text));
  const name = shown([scenario, ...variant, `seed ${String(seed)}`].join(' '));
  const link =
    report === null ? name : `<a href="${quotedMarkup(linkTo(directory, report))}">${name}</a>`;
  const word = outcome === 'unfinished' ? 'Unfinished' : OUTCOME_WORDS[outcome];
  return `${word}: ${link}: ${shown(reason)}`;
}
