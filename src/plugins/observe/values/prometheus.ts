import { appendTo } from '../../../base/collections/maps.ts';

/** A parser for the Prometheus text format 0.0.4 and for OpenMetrics. */

interface MetricLabel {
  readonly name: string;
  readonly value: string;
  /** Only a selector can have `!=`. */
  readonly isNegated: boolean;
}

/** A metric name with labels. It identifies a series, or selects all series that have these labels. */
export interface MetricSelector {
  readonly name: string;
  readonly labels: readonly MetricLabel[];
}

export interface MetricSample extends MetricSelector {
  /** The number as written, which may be NaN or Inf. */
  readonly value: string;
}

export type ParsedMetrics =
  | { readonly samples: ReadonlyMap<string, readonly MetricSample[]> }
  | { readonly invalidLine: string; readonly lineNumber: number };

const MAX_LINE_CHARACTERS = 2 ** 16;
const NAME = /^[a-zA-Z_:][\w:]*/u;
const OPENING_BRACE = /[ \t]*\{/uy;
const LABEL = /[ \t]*([a-zA-Z_]\w*)[ \t]*(!?=)[ \t]*"((?:[^"\\]|\\[\\"n])*)"[ \t]*(?:,|(?=\}))/uy;
const CLOSING_BRACE = /[ \t]*\}/uy;
const NUMBER = String.raw`[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?`;
/** The value, and an optional timestamp and exemplar, which are ignored. */
const VALUE = new RegExp(
  String.raw`^(${NUMBER}|[+-]?(?:inf(?:inity)?|nan))(?:[ \t]+${NUMBER})?(?:[ \t]+# \{.*\} \S+(?: ${NUMBER})?)?$`,
  'iu',
);

/** Parses `name` or `name{a="x",b!="y"}`. Returns undefined if the text has another form. */
export function parseMetricSelector(text: string): MetricSelector | undefined {
  const series = parseSeries(text.trim());
  return series?.rest === '' ? series : undefined;
}

/** Returns why a text cannot select a series, or undefined if it can. */
export function findSelectorProblem(text: string): string | undefined {
  if (/[{,]\s*__name__\s*[!=]/u.test(text)) return "'__name__' is not supported; write the name before the braces";
  if (parseMetricSelector(text) !== undefined) return undefined;
  const operator = /[=!]~/u.exec(text)?.[0];
  if (operator !== undefined) return `'${operator}' is not supported; compare labels with = or !=`;
  return 'expected a metric such as requests_total{code="200"}';
}

/** Returns the names under which an exporter may write this metric, such as `e_total` for a counter `e`. */
export function listRelatedNames(name: string): readonly string[] {
  if (name.endsWith('_total')) return [name.slice(0, -'_total'.length)];
  return ['_total', '_bucket', '_sum'].map((suffix) => name + suffix);
}

/** The format ends each line with a line feed. OpenMetrics may omit it after its end marker. */
export function hasCompleteLastLine(text: string): boolean {
  const lastLine = text.slice(text.lastIndexOf('\n') + 1).trim();
  return lastLine === '# EOF' || (lastLine === '' && text.includes('\n'));
}

/** Validates every line, and returns the samples of the metrics in `names`. */
export function parseMetrics(text: string, names: ReadonlySet<string>): ParsedMetrics {
  const samples = new Map<string, MetricSample[]>();
  for (const [index, untrimmed] of text.split('\n').entries()) {
    const line = untrimmed.trim();
    if (line === '' || line.startsWith('#')) continue;
    const series = parseSeries(line);
    const value = series && VALUE.exec(series.rest.trimStart())?.[1];
    if (series === undefined || value === undefined || series.labels.some(({ isNegated }) => isNegated)) {
      return { invalidLine: line, lineNumber: index + 1 };
    }
    if (names.has(series.name)) appendTo(samples, series.name, { name: series.name, labels: series.labels, value });
  }
  return { samples };
}

/** As in Prometheus, a label that is absent equals the empty string. */
export function hasSelectedLabels(sample: MetricSample, selector: MetricSelector): boolean {
  return selector.labels.every(({ name, value, isNegated }) => {
    const actual = sample.labels.find((label) => label.name === name)?.value ?? '';
    return (normalizeLabel(name, actual) === normalizeLabel(name, value)) !== isNegated;
  });
}

/** The labels of buckets and quantiles are numbers, and exporters write 1 as "1" or "1.0". */
function normalizeLabel(name: string, value: string): string {
  const isNumber = (name === 'le' || name === 'quantile') && VALUE.test(value) && Number.isFinite(Number(value));
  return isNumber ? String(Number(value)) : value;
}

export function formatSeries({ name, labels }: MetricSample): string {
  return `${name}{${labels.map((label) => `${label.name}=${JSON.stringify(label.value)}`).join(',')}}`;
}

function parseSeries(line: string): (MetricSelector & { readonly rest: string }) | undefined {
  const name = NAME.exec(line)?.[0];
  if (name === undefined || line.length > MAX_LINE_CHARACTERS) return undefined;
  let offset = name.length;
  const consume = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = offset;
    const match = pattern.exec(line);
    if (match !== null) offset = pattern.lastIndex;
    return match;
  };
  const labels: MetricLabel[] = [];
  if (consume(OPENING_BRACE) === null) {
    const rest = line.slice(offset);
    return /^[^ \t]/u.test(rest) ? undefined : { name, labels, rest };
  }
  while (consume(CLOSING_BRACE) === null) {
    const [, label, operator, escaped = ''] = consume(LABEL) ?? [];
    if (label === undefined) return undefined;
    const value = escaped.replaceAll(/\\(.)/gu, (_, character: string) => (character === 'n' ? '\n' : character));
    labels.push({ name: label, value, isNegated: operator === '!=' });
  }
  return { name, labels, rest: line.slice(offset) };
}
