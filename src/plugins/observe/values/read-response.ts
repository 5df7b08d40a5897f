import type { RE2JS } from 're2js';
import { getOwn } from '../../../base/collections/maps.ts';
import { sumBy } from '../../../base/collections/lists.ts';
import { roundSum } from '../../../base/collections/rounding.ts';
import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import { isMap } from '../../../base/collections/is-map.ts';
import { convertMissing, convertValue } from './convert-value.ts';
import { getValueType, isNumericType, type DeclaredSignal } from './declared-signal.ts';
import { compileLinearPattern } from './linear-pattern.ts';
import { invalid, quote, type Poll, type Reading } from './poll.ts';
import {
  formatSeries,
  hasCompleteLastLine,
  hasSelectedLabels,
  listRelatedNames,
  parseMetrics,
  parseMetricSelector,
  type MetricSelector,
  type ParsedMetrics,
} from './prometheus.ts';

/**
 * Reads all signals from one response.
 * @param mayBeCutOff whether only the end of the connection marked the end of the response
 */
export type ResponseReader = (text: string, mayBeCutOff?: boolean) => Poll;

/** A response that is parsed at most once per format. */
interface ResponseViews {
  readonly text: string;
  readonly mayBeCutOff: boolean;
  readonly json: () => unknown;
  /** The same document, in which each number is a string with its original digits. */
  readonly exactJson: () => unknown;
  readonly metrics: () => ParsedMetrics;
}

export function createResponseReader(signals: Readonly<Record<string, DeclaredSignal>>): ResponseReader {
  const readers = Object.entries(signals).map(([name, signal]) => [name, createReader(signal)] as const);
  const metricNames = new Set(
    Object.values(signals)
      .flatMap(({ metric = '' }) => parseMetricSelector(metric)?.name ?? [])
      .flatMap((name) => [name, ...listRelatedNames(name)]),
  );
  return (received, mayBeCutOff = false) => {
    const text = received.replace(/^\uFEFF/u, '');
    let json: unknown;
    let exactJson: unknown;
    let metrics: ParsedMetrics | undefined;
    const views: ResponseViews = {
      text,
      mayBeCutOff,
      json: () => (json ??= tryParseJson(text)),
      exactJson: () => (exactJson ??= tryParseJson(quoteNumbers(text))),
      metrics: () => (metrics ??= parseMetrics(text, metricNames)),
    };
    return { responds: true, readings: new Map(readers.map(([name, read]) => [name, read(views)])) };
  };
}

/** Converts the group of a match. An empty group is a missing value. */
export function convertMatch([, captured = '']: RegExpMatchArray, signal: DeclaredSignal): Reading {
  return captured.trim() === ''
    ? convertMissing(signal, 'the group of the pattern is empty')
    : convertValue(captured, signal);
}

function createReader(signal: DeclaredSignal): (response: ResponseViews) => Reading {
  const { match, matches, count, pointer, metric } = signal;
  if (pointer !== undefined) return (response) => readPointer(response, pointer, signal);
  if (metric !== undefined) {
    const selector = parseMetricSelector(metric)!;
    return ({ text, mayBeCutOff, metrics }) =>
      mayBeCutOff && !hasCompleteLastLine(text)
        ? { reason: 'the response may be cut off, because it has no length and does not end with a line feed' }
        : readMetric(metrics(), selector, signal);
  }
  const source = match ?? matches ?? count;
  if (source === undefined) {
    return ({ text }) =>
      text.trim() === '' ? convertMissing(signal, 'the response is empty') : convertValue(text, signal);
  }
  const pattern = compileLinearPattern(source);
  if (match !== undefined) return ({ text }) => readMatch(text, pattern, source, signal);
  if (matches !== undefined) return ({ text }) => ({ value: pattern.test(text) });
  return ({ text }) => ({ value: text.split(/\r?\n/u).filter((line) => pattern.test(line)).length });
}

function readMatch(text: string, pattern: RE2JS, source: string, signal: DeclaredSignal): Reading {
  const [first, second] = pattern.matchAll(text);
  if (first === undefined) return readMissing(signal, `no match for /${source}/ in ${quote(text)}`);
  if (second === undefined) return convertMatch(first, signal);
  return invalid(`/${source}/ matches more than once: ${quote(first[0])} and ${quote(second[0])}`);
}

function readMissing(signal: DeclaredSignal, reason: string): Reading {
  const reading = convertMissing(signal, reason);
  return 'value' in reading ? { ...reading, missingReason: reason } : reading;
}

/** Turns each number of a valid JSON text into a string. */
function quoteNumbers(json: string): string {
  let isInString = false;
  return json.replaceAll(/\\.|"|-?\d[\d.eE+-]*/gu, (token) => {
    if (token === '"') isInString = !isInString;
    return isInString || token === '"' ? token : `"${token}"`;
  });
}

/** Resolves a JSON pointer (RFC 6901). */
function resolvePointer(document: unknown, pointer: string): unknown {
  let value = document;
  for (const escaped of pointer.split('/').slice(1)) {
    const key = escaped.replaceAll('~1', '/').replaceAll('~0', '~');
    if (Array.isArray(value)) value = /^(?:0|[1-9]\d*)$/u.test(key) ? value[Number(key)] : undefined;
    else value = isMap(value) ? getOwn(value, key) : undefined;
  }
  return value;
}

function readPointer({ text, json, exactJson }: ResponseViews, pointer: string, signal: DeclaredSignal): Reading {
  if (json() === undefined) return invalid(`the response is not JSON: ${quote(text)}`);
  let value = resolvePointer(json(), pointer);
  if (value === undefined || value === null) return readMissing(signal, `the response has no value at ${pointer}`);
  // Parsing turns the version 1.10 into 1.1, and rounds large integers.
  if (
    typeof value === 'number' &&
    (!isNumericType(getValueType(signal)) || Math.abs(value) > Number.MAX_SAFE_INTEGER)
  ) {
    value = resolvePointer(exactJson(), pointer);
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
  if (first === undefined) {
    const reason = `the response has no series ${signal.metric ?? ''}`;
    const related = listRelatedNames(selector.name).find((name) => metrics.samples.has(name));
    if (related === undefined || metrics.samples.has(selector.name)) return readMissing(signal, reason);
    // The name is probably wrong, and `missing` would hide that for the whole run.
    const problem = `${reason}, but it has ${related}; use the name as the response writes it`;
    return signal.missing === undefined ? { reason: problem } : invalid(problem);
  }
  if (second === undefined) return convertValue(first.value, signal);
  if (signal.sum === true) return convertValue(String(roundSum(sumBy(samples, ({ value }) => Number(value)))), signal);
  const examples = `${quote(formatSeries(first))} and ${quote(formatSeries(second))}`;
  return invalid(`${samples.length} series match, such as ${examples}; add labels, or sum: true`);
}
