import { getOwn } from '../../collections/maps.ts';
import { sumBy } from '../../collections/lists.ts';
import { tryParseJson } from '../../collections/try-parse-json.ts';
import { isMap } from '../../scenario/is-map.ts';
import { convertMissing, convertValue } from './convert-value.ts';
import type { DeclaredSignal } from './declared-signal.ts';
import type { CompilePattern } from './linear-pattern.ts';
import { invalid, quote, type Poll, type Reading } from './poll.ts';
import { formatSeries, hasSelectedLabels, parseMetrics, parseMetricSelector } from './prometheus.ts';
import type { MetricSelector, ParsedMetrics } from './prometheus.ts';

/** Reads all signals from one complete response. */
export type ResponseReader = (text: string) => Poll;

/** A response that is parsed at most once per format. */
interface ResponseViews {
  readonly text: string;
  readonly json: () => unknown;
  readonly metrics: () => ParsedMetrics;
}

export function createResponseReader(
  signals: Readonly<Record<string, DeclaredSignal>>,
  compile: CompilePattern,
): ResponseReader {
  const readers = Object.entries(signals).map(([name, signal]) => [name, createReader(signal, compile)] as const);
  const metricNames = new Set(
    Object.values(signals).flatMap(({ metric = '' }) => parseMetricSelector(metric)?.name ?? []),
  );
  return (received) => {
    const text = received.replace(/^\uFEFF/u, '');
    let json: unknown;
    let metrics: ParsedMetrics | undefined;
    const views: ResponseViews = {
      text,
      json: () => (json ??= tryParseJson(text)),
      metrics: () => (metrics ??= parseMetrics(text, metricNames)),
    };
    return { responds: true, readings: new Map(readers.map(([name, read]) => [name, read(views)])) };
  };
}

/** Searches a text from its start, with a pattern that has the flag `g`. */
export function searchPattern(pattern: RegExp, text: string): RegExpExecArray | null {
  pattern.lastIndex = 0;
  return pattern.exec(text);
}

/** Converts the group of a match. An empty group is a missing value. */
export function convertMatch([, captured = '']: RegExpExecArray, signal: DeclaredSignal): Reading {
  return captured.trim() === ''
    ? convertMissing(signal, 'the group of the pattern is empty')
    : convertValue(captured, signal);
}

function createReader(signal: DeclaredSignal, compile: CompilePattern): (response: ResponseViews) => Reading {
  const { match, matches, count, pointer, metric } = signal;
  if (pointer !== undefined) return (response) => readPointer(response, pointer, signal);
  if (metric !== undefined) {
    const selector = parseMetricSelector(metric)!;
    return ({ metrics }) => readMetric(metrics(), selector, signal);
  }
  const source = match ?? matches ?? count;
  if (source === undefined) {
    return ({ text }) =>
      text.trim() === '' ? convertMissing(signal, 'the response is empty') : convertValue(text, signal);
  }
  const pattern = compile(source);
  if (match !== undefined) return ({ text }) => readMatch(text, pattern, signal);
  const isMatch = (text: string): boolean => searchPattern(pattern, text) !== null;
  if (matches !== undefined) return ({ text }) => ({ value: isMatch(text) });
  return ({ text }) => ({ value: text.split(/\r?\n/u).filter(isMatch).length });
}

function readMatch(text: string, pattern: RegExp, signal: DeclaredSignal): Reading {
  const first = searchPattern(pattern, text);
  if (first === null) return convertMissing(signal, `no match for /${pattern.source}/ in ${quote(text)}`);
  const second = pattern.exec(text);
  if (second === null) return convertMatch(first, signal);
  return invalid(`/${pattern.source}/ matches more than once: ${quote(first[0])} and ${quote(second[0])}`);
}

/** Resolves a JSON pointer (RFC 6901). */
function readPointer({ text, json }: ResponseViews, pointer: string, signal: DeclaredSignal): Reading {
  let value = json();
  if (value === undefined) return invalid(`the response is not JSON: ${quote(text)}`);
  for (const escaped of pointer.split('/').slice(1)) {
    const key = escaped.replaceAll('~1', '/').replaceAll('~0', '~');
    if (Array.isArray(value)) value = /^(?:0|[1-9]\d*)$/u.test(key) ? value[Number(key)] : undefined;
    else value = isMap(value) ? getOwn(value, key) : undefined;
  }
  if (value === undefined || value === null) return convertMissing(signal, `the response has no value at ${pointer}`);
  if (typeof value === 'number' && signal.type === 'text' && Math.abs(value) > Number.MAX_SAFE_INTEGER) {
    return invalid(`the number at ${pointer} is too large to be read exactly; use 'match'`);
  }
  if (typeof value === 'string') return convertValue(value, signal);
  if (typeof value === 'number' || typeof value === 'boolean') return convertValue(String(value), signal);
  return invalid(`the value at ${pointer} is ${Array.isArray(value) ? 'a list' : 'a map'}`);
}

function readMetric(metrics: ParsedMetrics, selector: MetricSelector, signal: DeclaredSignal): Reading {
  if (!('samples' in metrics)) {
    return invalid(`line ${metrics.lineNumber} is not in the Prometheus text format: ${quote(metrics.invalidLine)}`);
  }
  const samples = (metrics.samples.get(selector.name) ?? []).filter((sample) => hasSelectedLabels(sample, selector));
  const [first, second] = samples;
  if (first === undefined) return convertMissing(signal, `the response has no series ${signal.metric ?? ''}`);
  if (second === undefined) return convertValue(first.value, signal);
  if (signal.sum === true) return convertValue(String(sumBy(samples, ({ value }) => Number(value))), signal);
  const examples = `${quote(formatSeries(first))} and ${quote(formatSeries(second))}`;
  return invalid(`${samples.length} series match, such as ${examples}; add labels, or sum: true`);
}
