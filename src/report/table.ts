import { countText, textOfNs, trimmed } from '../check/words.ts';
import { columns } from './columns.ts';
import { OUTCOME_WORDS } from './figures.ts';
import { quotedMarkup } from './markup.ts';
import { markdownTable, plain } from './markdown.ts';
import type { Report, ReportMeasure } from './report.ts';
import { visibleTexts } from './visible-texts.ts';

/** Several runs of a scenario: what each says of every measure, and what they say together. */
export interface RunTable {
  readonly schema: 'chaos.table/1';
  readonly scenario: string;
  readonly measures: readonly { readonly name: string; readonly unit: string }[];
  readonly rows: readonly RunTableRow[];
  readonly spread: readonly RunTableSpread[];
}

export interface RunTableRow {
  /** 'seed 3', 'seed 3, loss=30%' */
  readonly label: string;
  readonly id: string;
  readonly seed: number;
  readonly variant: readonly string[];
  /** of the programs that its nodes ran */
  readonly versions: Report['run']['versions'];
  readonly outcome: Report['verdict']['outcome'];
  readonly reason: string;
  readonly digest: string;
  /** its report.html, relative to the table; null: there is none */
  readonly report: string | null;
  /** in order of `measures`; null: not known in this run, or of a run that is not the one that was asked for */
  readonly values: readonly ReportMeasure['value'][];
}

/** Over the runs in which a measure was a known number. One seed is an anecdote; this says how much they differ. */
export interface RunTableSpread {
  readonly measure: string;
  readonly unit: string;
  readonly n: number;
  readonly min: number;
  readonly median: number;
  readonly max: number;
  readonly mean: number;
  /** sample standard deviation; null for one run */
  readonly deviation: number | null;
}

/** `links`: of each run, its report.html relative to where the table will be */
export function tableOf(reports: readonly Report[], links: readonly string[] = []): RunTable {
  const first = reports[0];
  const found = new Map<string, string>();
  for (const measure of reports.flatMap((report) => report.measures)) {
    if (!found.has(measure.name) || found.get(measure.name) === '') {
      found.set(measure.name, measure.unit);
    }
  }
  const measures = [...found].map(([name, unit]) => ({ name, unit }));
  const rows = reports.map((report, i) => rowOf(report, links[i] ?? null, measures));
  const spread = measures.flatMap(({ name, unit }, i) => {
    const numbers = rows.map((row) => row.values[i]).filter((value) => typeof value === 'number');
    return numbers.length === 0 ? [] : [spreadOf(name, unit, numbers)];
  });
  return { schema: 'chaos.table/1', scenario: first?.run.scenario ?? '', measures, rows, spread };
}

function rowOf(report: Report, link: string | null, measures: RunTable['measures']): RunTableRow {
  const { run, verdict } = report;
  return {
    label: [`seed ${String(run.seed)}`, ...run.variant].join(', '),
    id: run.id,
    seed: run.seed,
    variant: run.variant,
    versions: run.versions,
    outcome: verdict.outcome,
    reason: verdict.reason,
    digest: report.digest,
    report: link,
    values: measures.map(({ name }) => {
      const found = report.measures.find((m) => m.name === name);
      return isAsAsked(report) ? (found?.value ?? null) : null;
    }),
  };
}

/** What ended early, or was spoiled by the host or a fault that did nothing, would be the least or the most of all runs. */
export function isAsAsked({ run, host, dose }: Pick<Report, 'run' | 'host' | 'dose'>): boolean {
  return (
    run.endReason === 'completed' && host.outcome !== 'spoiled' && dose.outcome !== 'not-delivered'
  );
}

function spreadOf(measure: string, unit: string, numbers: readonly number[]): RunTableSpread {
  const sorted = [...numbers].sort((a, b) => a - b);
  const n = sorted.length;
  const mean = sorted.reduce((sum, value) => sum + value, 0) / n;
  const squares = sorted.reduce((sum, value) => sum + (value - mean) ** 2, 0);
  const [low, high] = [
    sorted[Math.floor((n - 1) / 2)] ?? NaN,
    sorted[Math.ceil((n - 1) / 2)] ?? NaN,
  ];
  return {
    measure,
    unit,
    n,
    min: sorted[0] ?? NaN,
    median: (low + high) / 2,
    max: sorted.at(-1) ?? NaN,
    mean,
    deviation: n < 2 ? null : Math.sqrt(squares / (n - 1)),
  };
}

const WORST_FIRST: readonly RunTableRow['outcome'][] = [
  'not-clean',
  'fail',
  'inconclusive',
  'pass',
];

/** Those first that somebody has to look at. */
function worstFirst(rows: readonly RunTableRow[]): readonly RunTableRow[] {
  return WORST_FIRST.flatMap((outcome) => rows.filter((row) => row.outcome === outcome));
}

const COUNTED_OUTCOMES: Readonly<Record<RunTableRow['outcome'], string>> = {
  'not-clean': 'with failed cleanup',
  fail: 'failed',
  inconclusive: 'inconclusive',
  pass: 'passed',
};

/** 'flaky-wan: 20 runs, 2 failed, 18 passed' */
function headline({ scenario, rows }: RunTable): string {
  const said = outcomesText(rows);
  return `${scenario}: ${countText(rows.length, 'run')}${said === '' ? '' : `, ${said}`}`;
}

function outcomesText(rows: readonly RunTableRow[]): string {
  const counts = WORST_FIRST.map((outcome) => {
    const count = rows.filter((row) => row.outcome === outcome).length;
    return count === 0 ? '' : `${String(count)} ${COUNTED_OUTCOMES[outcome]}`;
  });
  return counts.filter((text) => text !== '').join(', ');
}

/**
 * What a sweep compares, a column for each set of its parameters: outcomes, versions of programs that are not the same in
 * all of them, the median of each measure. Without rows where nothing was swept but the seed.
 */
function variantRows({ rows, measures }: RunTable): readonly (readonly string[])[] {
  const groups = new Map<string, RunTableRow[]>();
  for (const row of rows) {
    const name = row.variant.join(', ');
    groups.set(name, [...(groups.get(name) ?? []), row]);
  }
  if (groups.size < 2) return [];
  const columnsOf = (cell: (runs: readonly RunTableRow[]) => string): readonly string[] =>
    [...groups.values()].map(cell);
  const programs = [...new Set(rows.flatMap(({ versions }) => Object.keys(versions)))];
  const ran = programs
    .map((name) => [`${name} version`, ...columnsOf(([run]) => run?.versions[name] ?? '-')])
    .filter(([, first, ...others]) => others.some((other) => other !== first));
  const medians = measures.map(({ name, unit }, i) => [
    name,
    ...columnsOf((runs) => {
      const values = runs.map((run) => run.values[i]).filter((value) => value !== null);
      const numbers = values.filter((value) => typeof value === 'number');
      if (numbers.length > 0) return cellText(spreadOf(name, unit, numbers).median, unit);
      return values.length === 0 ? '-' : [...new Set(values)].map(String).join(', ');
    }),
  ]);
  return [['', ...groups.keys()], ['runs', ...columnsOf(outcomesText)], ...ran, ...medians];
}

const SPREAD_HEAD = ['measure', 'min', 'median', 'max', 'mean', 'std dev', 'n'] as const;

/** A measure over all runs; of one that is no number what it was, and how often. */
function spreadCells(table: RunTable, index: number): readonly string[] {
  const { name = '', unit = '' } = table.measures[index] ?? {};
  const spread = table.spread.find(({ measure }) => measure === name);
  if (spread !== undefined) {
    const { min, median, max, mean, deviation, n } = spread;
    const figures = [min, median, max, mean, deviation].map((value) => cellText(value, unit));
    return [name, ...figures, String(n)];
  }
  const values = table.rows.map((row) => row.values[index] ?? null).filter((each) => each !== null);
  const counts = [...new Set(values)].map((value) => {
    return `${String(value)} ${String(values.filter((each) => each === value).length)}x`;
  });
  return [
    name,
    counts.length === 0 ? '-' : counts.join(', '),
    '',
    '',
    '',
    '',
    String(values.length),
  ];
}

function cellText(value: ReportMeasure['value'], unit: string): string {
  if (value === null) return '-';
  if (typeof value !== 'number') return String(value);
  if (unit === 's') return textOfNs(value * 1e9);
  return `${trimmed(value, 3)}${unit === '' ? '' : ` ${unit}`}`;
}

/** Left out one after the other where a terminal has no room for them. */
const DISPENSABLE = ['std dev', 'mean', 'n'];

/**
 * For a terminal: a row for each measure, those that were the same in all runs in one paragraph, and no line longer than
 * `width` as far as names allow.
 */
export function tableText(written: RunTable, width = 80): string {
  const table = visibleTexts(written);
  const same = table.measures.filter((_, i) => isSame(table, i));
  const isSummedUp = same.length > 1;
  const all = table.measures.flatMap((measure, i) =>
    isSummedUp && same.includes(measure) ? [] : [spreadCells(table, i)],
  );
  let left: readonly string[] = SPREAD_HEAD;
  for (const dropped of ['', ...DISPENSABLE]) {
    left = left.filter((name) => name !== dropped);
    const lines = measureLines(all, left);
    if (lines.every((line) => line.length <= width)) break;
  }
  const compared = columns(variantRows(table), ['left', 'right']);
  const fits = compared.length > 0 && compared.every((line) => line.length <= width);
  const figures = same.map(({ name, unit }) => {
    const index = table.measures.findIndex((measure) => measure.name === name);
    return `${name} ${cellText(table.rows[0]?.values[index] ?? null, unit)}`;
  });
  const spread = measureLines(all, left);
  const isMixed = compared.length > 0 && spread.length > 0;
  const blocks = [
    isMixed ? ['all parameter values together:', ...spread] : spread,
    isSummedUp ? filled(`identical in all runs: ${figures.join(', ')}`, width) : [],
    fits ? compared : [],
  ].filter(({ length }) => length > 0);
  return `${[headline(table), ...blocks.flatMap((lines) => ['', ...lines])].join('\n')}\n`;
}

/** As far as anybody sees it. */
function isSame({ rows, measures }: RunTable, index: number): boolean {
  const { unit = '' } = measures[index] ?? {};
  const values = new Set(rows.map((row) => cellText(row.values[index] ?? null, unit)));
  return rows.length > 1 && values.size === 1 && !values.has('-');
}

/** A paragraph of lines that are not longer than `width`, as far as words allow. */
function filled(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= width) {
      lines[lines.length - 1] = `${last} ${word}`;
    } else lines.push(word);
  }
  return lines;
}

function measureLines(rows: readonly (readonly string[])[], shown: readonly string[]): string[] {
  const only = (cells: readonly string[]): string[] =>
    SPREAD_HEAD.flatMap((name, i) => (shown.includes(name) ? [cells[i] ?? ''] : []));
  const isNumber = (cells: readonly string[]): boolean => cells[2] !== '';
  const numbers = rows.filter(isNumber).map(only);
  const others = rows
    .filter((cells) => !isNumber(cells))
    .map(([name = '', counts = '']) => [name, counts]);
  return [
    ...(numbers.length === 0 ? [] : columns([only(SPREAD_HEAD), ...numbers], ['left', 'right'])),
    ...columns(others, ['left']),
  ];
}

export function tableMarkdown(written: RunTable): string {
  const table = visibleTexts(written);
  const runs = worstFirst(table.rows).map(({ label, outcome, reason, report }) => {
    const name = report === null ? plain(label) : `[${plain(label)}](<${encodeURI(report)}>)`;
    return `- ${OUTCOME_WORDS[outcome].toLowerCase()}: ${name}: ${plain(reason)}`;
  });
  const measures = markdownTable(
    SPREAD_HEAD,
    table.measures.map((_, i) => spreadCells(table, i)),
  );
  const [head = [], ...compared] = variantRows(table);
  const variants = markdownTable(head, compared);
  const blocks = [`## ${plain(headline(table))}`, runs.join('\n'), variants, measures];
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`;
}

/** The table as a page: no script at all. `style` is that of report.html. */
export function tableHtml(written: RunTable, style: string): string {
  const table = visibleTexts(written);
  const rows = worstFirst(table.rows);
  const link = ({ label, report }: RunTableRow): string =>
    report === null
      ? quotedMarkup(label)
      : `<a href="${quotedMarkup(encodeURI(report))}">${quotedMarkup(label)}</a>`;
  const runs = rows.map((row) => {
    const pill = `<span class="badge ${row.outcome}">${OUTCOME_WORDS[row.outcome].toLowerCase()}</span>`;
    return `<tr><th scope="row">${link(row)}</th><td>${pill}</td><td>${quotedMarkup(row.reason)}</td></tr>`;
  });
  const measures = table.measures.map(({ name, unit }, i) => {
    const [, ...spread] = spreadCells(table, i);
    const values = rows.map((row) => cellText(row.values[i] ?? null, unit));
    const cells = [...spread, ...values].map(
      (cell) => `<td class="num">${quotedMarkup(cell)}</td>`,
    );
    return `<tr><th scope="row">${quotedMarkup(name)}</th>${cells.join('')}</tr>`;
  });
  const [, ...spreadHead] = SPREAD_HEAD;
  const [variants, ...compared] = variantRows(table);
  const comparison = compared.map(([name = '', ...cells]) => {
    const values = cells.map((cell) => `<td class="num">${quotedMarkup(cell)}</td>`);
    return `<tr><th scope="row">${quotedMarkup(name)}</th>${values.join('')}</tr>`;
  });
  const title = headline(table);
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${quotedMarkup(title)}</title>
<style>${style}</style>
</head>
<body>
<main class="plain">
<h1>${quotedMarkup(title)}</h1>
${
  variants === undefined
    ? ''
    : sectionHtml(
        'Comparison',
        ['medians', ...variants.slice(1)].map((name, i) =>
          (i === 0 ? headCell : numberCell)(quotedMarkup(name)),
        ),
        comparison,
      )
}
${sectionHtml('Runs', ['run', 'result', 'reason'].map(headCell), runs)}
${sectionHtml(
  'Measures',
  [
    headCell('measure'),
    ...spreadHead.map(numberCell),
    ...rows.map((row) => `<th scope="col" class="num">${link(row)}</th>`),
  ],
  measures,
)}
</main>
</body>
</html>
`;
}

function headCell(text: string): string {
  return `<th scope="col">${text}</th>`;
}

function numberCell(text: string): string {
  return `<th scope="col" class="num">${text}</th>`;
}

function sectionHtml(name: string, head: readonly string[], rows: readonly string[]): string {
  return `<section aria-label="${name}">
<h2>${name}</h2>
<div class="scroll" tabindex="0" role="region" aria-label="Table of ${name.toLowerCase()}">
<table>
<thead><tr>${head.join('')}</tr></thead>
<tbody>
${rows.join('\n')}
</tbody>
</table>
</div>
</section>`;
}
