/** Describes the parameters, faults and measures of the runs in a table. */
import { joinFirst, maxOf, minOf, unique } from '../../../base/collections/lists.ts';
import { getBaseName } from '../../../experiment/plan/checks/plan-comparison.ts';
import { findSweptParameters, parseAssignments } from '../curves/parameters.ts';
import { FILES, section, table, type Block } from '../document/document.ts';
import { escapeRegExp } from '../escape-text.ts';
import { formatMs } from '../format-values.ts';
import type { Report, ReportFault, ReportMeasure } from '../report.ts';
import { TIMELINE } from '../sections/definitions.ts';

export interface ExperimentOutline {
  /** The description of the scenario. */
  readonly about: string;
  readonly parameters: readonly OutlineItem[];
  readonly faults: readonly OutlineItem[];
  readonly measures: readonly OutlineItem[];
}

interface OutlineItem {
  readonly name: string;
  /** The `about` text in the scenario, or ''. */
  readonly about: string;
  /** The effect of a parameter, the settings of a fault, or the definition of a measure. */
  readonly text: string;
  /** The values of a parameter, the time of a fault, or the window of a measure. */
  readonly scope: string;
}

/** The texts or numbers that one property has in the runs. */
type Variations<Key extends string, Value> = Readonly<Record<Key, Set<Value>>>;

interface OutlinedRun {
  readonly assignments: ReadonlyMap<string, string>;
  /** A checksum or a text for each part of the experiment, by a name such as "step 'cut'". */
  readonly parts: ReadonlyMap<string, string>;
}

const MAX_LISTED = 6;
/** Limits the memory for a large sweep. This many combinations are enough to find the effect of each parameter. */
const MAX_COMPARED_RUNS = 2000;

/** Builds the outline one report at a time, because the reports of a sweep may not fit into memory together. */
export class OutlineBuilder {
  #first: Report['run'] | undefined;
  readonly #abouts = new Map<string, string>();
  readonly #variants = new Map<string, ReadonlyMap<string, string>>();
  readonly #compared: OutlinedRun[] = [];
  readonly #faults = new Map<string, Variations<'texts', string> & Variations<'starts' | 'lengths', number>>();
  readonly #measures = new Map<string, Variations<'texts' | 'windows', string>>();

  add(report: Report): void {
    const { run, descriptions = [], faults, measures, signals } = report;
    this.#first ??= run;
    for (const { of, name, text } of descriptions) this.#abouts.getOrInsertComputed(`${of} ${name}`, () => text);
    const assignments = this.#variants.getOrInsertComputed(run.variant.join('\0'), () => parseAssignments(run.variant));
    // Only runs with the same seed differ in nothing but their parameters.
    if (run.seed === this.#first.seed && this.#compared.length < MAX_COMPARED_RUNS)
      this.#compared.push({ assignments, parts: listParts(report) });
    for (const fault of faults) this.#addFault(fault);
    for (const measure of measures) {
      const seen = this.#measures.getOrInsertComputed(getBaseName(measure.name), () => ({
        texts: new Set<string>(),
        windows: new Set<string>(),
      }));
      seen.texts.add(defineMeasure(measure, signals));
      seen.windows.add(measure.window);
    }
  }

  #addFault({ id, asked, startMs, endMs }: ReportFault): void {
    const seen = this.#faults.getOrInsertComputed(id, () => ({
      texts: new Set<string>(),
      starts: new Set<number>(),
      lengths: new Set<number>(),
    }));
    seen.texts.add(asked);
    if (startMs !== null) seen.starts.add(startMs);
    if (startMs !== null && endMs !== null) seen.lengths.add(Math.round(endMs - startMs));
  }

  build(): ExperimentOutline {
    const getAbout = (of: string, name: string): string => this.#abouts.get(`${of} ${name}`) ?? '';
    return {
      about: this.#first?.about.trim() ?? '',
      parameters: findSweptParameters([...this.#variants.values()]).map(({ name, values }) => ({
        name,
        about: getAbout('parameter', name),
        text: describeEffect(name, this.#compared),
        scope:
          values.length > MAX_LISTED ? `${values.length} values: ${values[0]}, …, ${values.at(-1)}` : values.join(', '),
      })),
      faults: [...this.#faults].map(([name, { texts, starts, lengths }]) => ({
        name,
        about: getAbout('step', name.replace(/#\d+$/u, '')),
        text: formatAlternatives(texts),
        scope: describeFaultTime(starts, lengths),
      })),
      measures: [...this.#measures].map(([name, { texts, windows }]) => ({
        name,
        about: getAbout('measure', name),
        text: formatAlternatives(texts),
        scope: joinFirst([...windows], MAX_LISTED),
      })),
    };
  }
}

function listParts({ run, definitions = [] }: Report): OutlinedRun['parts'] {
  const parts = new Map([['the lab', run.inputs?.topology ?? '']]);
  for (const { of, name, text, limits, settings = {}, meaning = {} } of definitions) {
    // The settings of the timeline have only the kinds of its faults.
    for (const [part, checksum] of Object.entries(name === TIMELINE ? meaning : settings)) parts.set(part, checksum);
    if (of === 'check' && text !== '') parts.set(`the check "${name}"`, JSON.stringify([text, limits]));
  }
  return parts;
}

/** Names the parts of the experiment that differ between runs that differ only in one parameter. */
function describeEffect(parameter: string, runs: readonly OutlinedRun[]): string {
  const getOthers = ({ assignments }: OutlinedRun): string =>
    JSON.stringify([...assignments].filter(([name]) => name !== parameter));
  const changed = [...Map.groupBy(runs, getOthers).values()].flatMap((group) =>
    unique(group.flatMap(({ parts }) => [...parts.keys()])).filter(
      (name) => unique(group.map(({ parts }) => parts.get(name))).length > 1,
    ),
  );
  return joinFirst(unique(changed), MAX_LISTED);
}

function formatAlternatives(texts: ReadonlySet<string>): string {
  const all = [...texts].sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  return (all.length > 3 ? [all[0], '…', all.at(-1)] : all).join(' / ');
}

function describeFaultTime(starts: ReadonlySet<number>, lengths: ReadonlySet<number>): string {
  const formatRange = (ms: ReadonlySet<number>): string => unique([minOf(ms), maxOf(ms)].map(formatMs)).join(' to ');
  if (starts.size === 0) return 'not injected';
  return `at ${formatRange(starts)}${maxOf(lengths) > 0 ? `, for ${formatRange(lengths)}` : ''}`;
}

const FORM_PHRASES: ReadonlyMap<string, (subject: string) => string> = new Map([
  ['time', (subject: string) => `the total time for which ${subject} was true`],
  ['longest', (subject: string) => `the longest period for which ${subject} was true`],
  ['percent', (subject: string) => `how often ${subject} was true, in percent`],
  ['count', (subject: string) => `how often ${subject} became true or changed`],
  ['value', (subject: string) => `the value of ${subject}`],
  ['min', (subject: string) => `the lowest value of ${subject}`],
  ['max', (subject: string) => `the highest value of ${subject}`],
  ['p50', (subject: string) => `the median of ${subject}`],
  ['convergence', (subject: string) => `the convergence time that ${subject} saw`],
]);

/** Returns, for example, 'the median of "ping.rtt" (ping.rtt: round trip)'. */
function defineMeasure({ form, text }: ReportMeasure, signals: Report['signals']): string {
  const phrase = FORM_PHRASES.get(form)?.(`"${text}"`) ?? `percentile ${form.slice(1)} of "${text}"`;
  const isRead = (name: string): boolean =>
    text.includes(name) && new RegExp(`(?<![\\w.-])${escapeRegExp(name)}(?![\\w.[-])`, 'u').test(text);
  const meanings = signals
    .filter(({ name, about }) => about !== '' && isRead(name))
    .map(({ name, about }) => `${name}: ${about}`);
  return meanings.length === 0 ? phrase : `${phrase} (${joinFirst(meanings, 3, '; ')})`;
}

export function describeParametersAndFaults({ parameters, faults }: ExperimentOutline): Block {
  const tables = [
    tabulate('Parameters', ['parameter', 'description', 'changes', 'values'], parameters),
    tabulate('Faults', ['fault', 'description', 'effect', 'time'], faults),
  ];
  return section('The experiment', tables, FILES);
}

export function describeMeasureDefinitions({ measures }: ExperimentOutline): Block {
  const title = 'What the measures mean';
  return section(title, [tabulate(title, ['measure', 'description', 'definition', 'window'], measures)], FILES);
}

/** Returns the definition of a measure as the caption of its chart. */
export function formatMeasureCaption({ measures }: ExperimentOutline, name: string): string {
  const { about = '', text = '' } = measures.find((measure) => measure.name === getBaseName(name)) ?? {};
  return about === '' ? text : `${about.replace(/\.$/u, '')}: ${text}`;
}

function tabulate(title: string, columns: readonly string[], items: readonly OutlineItem[]): Block {
  return table(
    title,
    columns,
    items.map(({ name, about, text, scope }) => [name, about, text, scope]),
  );
}
