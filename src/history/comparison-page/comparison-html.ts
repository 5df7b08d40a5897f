import { createHash } from 'node:crypto';
import { countText, percentText } from '../../check/words.ts';
import { quotedMarkup as text } from '../../report/markup.ts';
import { visibleTexts } from '../../report/visible-texts.ts';
import type { ComparedMeasure, ComparedRuns, ComparedScenario, Comparison } from '../comparison.ts';
import { changedText, JUDGED } from '../compare-text.ts';
import {
  byText,
  checkChangeText,
  headlineText,
  intervalText,
  isQuiet,
  middleText,
  renameText,
  RESULT_WORDS,
  runsText,
  scenarioText,
  seedsText,
  sortFigures,
  unrepeatableText,
  wayOf,
  type Sorted,
  type Way,
} from '../compare-words.ts';
import { spreadPicture } from './spread-picture.ts';

/** What was compared, for people, and where its runs are from the page: '../monday'. */
export interface ComparedPlace {
  readonly name: string;
  readonly path: string;
}

export interface ComparisonPage {
  readonly comparison: Comparison;
  readonly before: ComparedPlace;
  readonly after: ComparedPlace;
  readonly style: string;
}

/** Side by side, as one file without a script. */
export function comparisonHtml(page: ComparisonPage): string {
  const comparison = visibleTexts(page.comparison);
  const { scenarios, tolerance, onlyBefore, onlyAfter, absent = [], renamed = [] } = comparison;
  const all = scenarios.map((one) => ({ one, sorted: sortFigures(one, tolerance) }));
  const worse = ({ sorted }: (typeof all)[number]): number =>
    [...sorted.checks, ...sorted.measures].filter(({ way }) => way === 'worse').length;
  const shown = all
    .filter(({ one, sorted }) => !isQuiet(one, sorted))
    .sort((a, b) => worse(b) - worse(a));
  const quiet = all.filter(({ one, sorted }) => isQuiet(one, sorted));
  const title = headlineText(comparison);
  const hash = createHash('sha256').update(page.style).digest('base64');
  const rest = [
    [
      'No result',
      absent.map(({ scenario, what, why }) => `${scenario === '' ? what : scenario}: ${why}`),
    ],
    ['Only in the earlier runs', onlyBefore.map(scenarioText)],
    ['Only in the later runs', onlyAfter.map(scenarioText)],
    ['Checks matched through “formerly”', renamed.map(renameText)],
  ] as const;
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'sha256-${hash}'; base-uri 'none'; form-action 'none'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="generator" content="chaos">
<title>${text(title)}</title>
<style>${page.style}</style>
</head>
<body>
<main>
<h1>${text(title)}</h1>
<p class="lead">Before: ${text(page.before.name)}. After: ${text(page.after.name)}. A measure counts as changed if the difference is statistically significant and larger than ${percentText(tolerance)}.</p>
<p class="lead legend">Each dot is a run, and the vertical line is the mean:<span><i></i>before</span><span><i class="after"></i>after</span></p>
${shown.map(({ one, sorted }) => scenarioHtml(one, sorted, page)).join('\n')}
${quiet.length === 0 ? '' : `<section aria-label="No significant change"><h2 class="rest">${text(countText(quiet.length, 'scenario'))} with no significant change</h2>${quiet.map(({ one, sorted }) => quietHtml(one, sorted, page)).join('\n')}</section>`}
<dl class="rest">${rest.map(([name, names]) => (names.length === 0 ? '' : `<dt>${name}</dt><dd>${text(names.join(', '))}</dd>`)).join('')}</dl>
</main>
</body>
</html>
`.replace('<dl class="rest"></dl>\n', '');
}

function quietHtml(one: ComparedScenario, sorted: Sorted, page: ComparisonPage): string {
  return `<details><summary>${text(scenarioText(one))}</summary>${scenarioHtml(one, sorted, page)}</details>`;
}

const WAYS: Readonly<Record<Way, string>> = { worse: 'worse', better: 'better', moved: 'changed' };

function scenarioHtml(one: ComparedScenario, sorted: Sorted, page: ComparisonPage): string {
  const { tolerance } = page.comparison;
  const name = text(scenarioText(one));
  const variant =
    one.variant.length === 0 ? '' : ` <span class="variant">${text(one.variant.join(', '))}</span>`;
  const item = (way: Way, label: string, what: string, details: string): string =>
    `<li><span class="way ${way}">${label}</span>${text(what)} <span class="counts">${text(details)}</span></li>`;
  const checks = [
    ...sorted.checks.map(({ check, way }) =>
      item(way, WAYS[way], check.name, checkChangeText(check)),
    ),
    ...sorted.suspect.map((check) =>
      item('moved', 'unknown', check.name, `${checkChangeText(check)}; ${seedsText(check)}`),
    ),
    ...one.missing.map(({ what, why }) => item('moved', 'unknown', what, why)),
  ];
  const first = [...sorted.measures.map(({ measure }) => measure), ...sorted.differing];
  const others = one.measures.filter((measure) => !first.includes(measure));
  const table = (measures: readonly ComparedMeasure[], label: string): string =>
    measures.length === 0 ? '' : measuresHtml(measures, `${label} of ${name}`, tolerance);
  const { unrepeatable } = one;
  return `<section class="scenario" aria-label="${name}">
<h2>${text(one.scenario)}${variant}</h2>
<dl class="sides">
<dt>before</dt><dd>${text(runsText(one.before))}${runsHtml(one.before, page.before)}</dd>
<dt>after</dt><dd>${text(runsText(one.after))}${runsHtml(one.after, page.after)}</dd>
<dt>changed</dt><dd>${text(changedText(one))}</dd>
</dl>
${unrepeatable.length === 0 ? '' : `<p class="fault">${unrepeatableText(unrepeatable.length)}</p>`}
${checks.length === 0 ? '' : `<ul class="checks">${checks.join('')}</ul>`}
${table(first, 'Changed measures')}
${others.length === 0 ? '' : `<details><summary>${countText(others.length, 'other measure')}</summary>${table(others, 'Other measures')}</details>`}
</section>`;
}

/** A link to each report, by its seed. */
function runsHtml({ runs }: ComparedRuns, { path }: ComparedPlace): string {
  const links = runs.map(({ seed, outcome, directory, report }) => {
    const name = `seed ${String(seed)}: ${RESULT_WORDS[outcome] ?? outcome}`;
    const label = `class="${outcome}" title="${name}" aria-label="${name}"`;
    if (report === null)
      return `<li><span class="${outcome}" title="${name}">${String(seed)}</span></li>`;
    const target = [path, directory, report].filter((part) => part !== '').join('/');
    const address = target.split('/').map(encodeURIComponent).join('/');
    return `<li><a ${label} href="${text(address)}">${String(seed)}</a></li>`;
  });
  return `<ul class="runs">${links.join('')}</ul>`;
}

const FIGURES = ['before', 'after', 'change', '95 % confidence interval'];

function measuresHtml(
  measures: readonly ComparedMeasure[],
  label: string,
  tolerance: number,
): string {
  const rows = measures.map((measure) => {
    const { name, before, after, unit } = measure;
    const way = wayOf(measure, tolerance);
    const said =
      way === undefined
        ? text(
            `${JUDGED[measure.judged]}${measure.seedsNeeded === undefined ? '' : `: ${seedsText(measure)}`}`,
          )
        : `<span class="way ${way}">${WAYS[way]}</span>`;
    const cells = [
      middleText(before, unit),
      middleText(after, unit),
      byText(measure),
      intervalText(measure),
    ];
    const figures = cells.map((cell, i) => {
      const kind = ['', '', ' by', ' interval'][i] ?? '';
      return `<td class="num${kind}" data-name="${FIGURES[i] ?? ''}">${text(cell)}</td>`;
    });
    return `<tr><th scope="row">${text(name)}</th><td class="picture">${spreadPicture(measure)}</td>${figures.join('')}<td class="judged">${said}</td></tr>`;
  });
  const head = FIGURES.map((cell) => `<th scope="col" class="num">${cell}</th>`);
  return `<div class="scroll" tabindex="0" role="region" aria-label="${label}"><table>
<thead><tr><th scope="col">measure</th><th scope="col">runs</th>${head.join('')}<th scope="col">result</th></tr></thead>
<tbody>
${rows.join('\n')}
</tbody></table></div>`;
}
