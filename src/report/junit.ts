import { failureSentence } from '../check/failure-sentence.ts';
import { sentence } from '../check/words.ts';
import { markup } from './markup.ts';
import type { Report, ReportCheck } from './report.ts';
import { commandText, marginText, whenText } from './figures.ts';
import { visibleTexts } from './visible-texts.ts';
import { chainLines } from './chain/chain-lines.ts';

/** A run as JUnit tells it: what came of it, or why there is nothing. */
export type JunitEntry =
  | {
      readonly report: Report;
      /** several runs differ by nothing but their seeds */
      readonly namesSeed?: boolean;
      readonly place: RunPlace;
      /** why it is here though it did not run now */
      readonly kept?: string | undefined;
    }
  | {
      /** the scenario, or the name of its file where that could not be read */
      readonly scenario: string;
      readonly variant: readonly string[];
      readonly seed: number | null;
      readonly namesSeed?: boolean;
      readonly file: string;
      readonly type: 'invalid' | 'did not run' | 'not started';
      readonly reason: string;
      readonly details: string;
    };

/** Where the reader of the document finds a run. */
interface RunPlace {
  readonly directory: string;
  /** report.html, or what there is instead */
  readonly report: string;
  /** the same where CI keeps it: below the directory of the job */
  readonly artifact?: string | undefined;
}

interface Suite {
  readonly name: string;
  readonly seconds: number;
  readonly attributes: Readonly<Record<string, string>>;
  readonly properties: Readonly<Record<string, string>>;
  /** of the scenario */
  readonly file: string;
  readonly cases: readonly Case[];
}

interface Case {
  readonly name: string;
  readonly seconds: number;
  readonly result: 'passed' | 'failure' | 'error' | 'skipped';
  readonly body: string;
}

/** What each case of a run says beside what is its own: readers show one at a time. */
interface Around {
  /** what the scenario asked, answered: the first line of all */
  readonly answer: readonly string[];
  /** where the run and its report are */
  readonly where: readonly string[];
  /** GitLab makes a link of it beside a case that has not passed */
  readonly link: string;
}

/**
 * One run, for its own directory, from where its report is named. Its seed is a property and no part of a name: names are the same
 * from night to night.
 */
export function junitXml(report: Report): string {
  return junitOf([{ report, place: { directory: report.run.id, report: 'report.html' } }]);
}

/**
 * JUnit XML as CI systems read it: fail is a failure; inconclusive, not clean and not run are errors; known is skipped.
 * The reason is in `message` and in the text, since some show one and some the other. Times are those of the wall clock,
 * all of it in the case `run`: readers add up the cases.
 */
export function junitOf(entries: readonly JunitEntry[]): string {
  const suites = visibleTexts(entries).map((entry) =>
    'report' in entry ? suiteOf(entry) : suiteOfNone(entry),
  );
  const all = suites.flatMap(({ cases }) => cases);
  const seconds = suites.reduce((sum, suite) => sum + suite.seconds, 0);
  const unique = new UniqueNames();
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="chaos" ${countsOf(all)} time="${seconds.toFixed(3)}">`,
    ...suites.flatMap((suite) => suiteLines(suite, unique)),
    '</testsuites>',
    '',
  ].join('\n');
}

function suiteOf(entry: Extract<JunitEntry, { report: Report }>): Suite {
  const { report, namesSeed = false, place, kept } = entry;
  const { run } = report;
  const { answer } = report.verdict;
  const around: Around = {
    answer: answer === undefined ? [] : [answer],
    where: [
      ...(kept === undefined ? [] : [kept]),
      `run: ${place.directory}`,
      `report: ${place.report}`,
    ],
    link:
      place.artifact === undefined ? '' : `\n${systemOut([`[[ATTACHMENT|${place.artifact}]]`])}`,
  };
  const suffix = namesSeed ? seedText(run.seed) : '';
  const seconds = (run.wallMs ?? 0) / 1e3;
  const cases = [
    runCase(report, seconds, around),
    ...report.checks.map((check) => checkCase(check, around)),
  ];
  return {
    name: className(run.scenario, run.variant),
    seconds,
    attributes: { timestamp: run.startedAt },
    file: run.file,
    properties: {
      ...(answer !== undefined && { answer }),
      seed: String(run.seed),
      outcome: report.verdict.outcome,
      kernel: run.kernel,
      clock: run.clock,
      'lab-seconds': (run.durationMs / 1e3).toFixed(3),
      digest: report.digest,
      command: commandText(run.command),
      run: place.directory,
      report: place.report,
      ...(kept !== undefined && { kept }),
    },
    cases: cases.map((each) => ({ ...each, name: `${each.name}${suffix}` })),
  };
}

function suiteOfNone(entry: Exclude<JunitEntry, { report: Report }>): Suite {
  const { seed, type, reason, details } = entry;
  const name = `run${entry.namesSeed === true && seed !== null ? seedText(seed) : ''}`;
  return {
    name: className(entry.scenario, entry.variant),
    seconds: 0,
    attributes: {},
    file: entry.file,
    properties: seed === null ? {} : { seed: String(seed) },
    cases: [{ name, seconds: 0, result: 'error', body: element('error', type, reason, details) }],
  };
}

function seedText(seed: number): string {
  return `, seed ${String(seed)}`;
}

/** `scenario`, `scenario[loss=30%]` */
function className(scenario: string, variant: readonly string[]): string {
  return variant.length === 0 ? scenario : `${scenario}[${variant.join(',')}]`;
}

/**
 * Readers know a case again by its class and name, GitLab with everything but letters and digits turned into '-': for it
 * `loss < 5%` and `loss > 5%` are one, and only one of them is shown. The second of such names gets a number.
 */
class UniqueNames {
  readonly #taken = new Set<string>();

  of(classname: string, name: string): string {
    for (let count = 1; ; count++) {
      const tried = count === 1 ? name : `${name} (${String(count)})`;
      const key = `${classname}_${tried}`.replaceAll(/[^0-9A-Za-z]/g, '-').toLowerCase();
      if (this.#taken.has(key)) continue;
      this.#taken.add(key);
      return tried;
    }
  }
}

function countsOf(cases: readonly Case[]): string {
  const count = (result: Case['result']): string =>
    String(cases.filter((each) => each.result === result).length);
  return `tests="${String(cases.length)}" failures="${count('failure')}" errors="${count('error')}" skipped="${count('skipped')}"`;
}

function suiteLines(suite: Suite, unique: UniqueNames): readonly string[] {
  const { name, attributes, properties, file, cases } = suite;
  const classname = attribute(name);
  const inFile = isOfProject(file) ? ` file="${attribute(file.replace(/^(?:\.\/)+/u, ''))}"` : '';
  const more = Object.entries(attributes).map(([key, value]) => ` ${key}="${attribute(value)}"`);
  const listed = Object.entries(properties).map(
    ([key, value]) => `      <property name="${key}" value="${attribute(value)}"/>`,
  );
  return [
    `  <testsuite name="${classname}" ${countsOf(cases)} time="${suite.seconds.toFixed(3)}"${more.join('')}>`,
    ...(listed.length === 0 ? [] : ['    <properties>', ...listed, '    </properties>']),
    ...cases.map(({ name: own, seconds, body }) => {
      const shown = attribute(unique.of(name, own));
      const head = `    <testcase classname="${classname}" name="${shown}"${inFile} time="${seconds.toFixed(3)}"`;
      return body === '' ? `${head}/>` : `${head}>\n${body}\n    </testcase>`;
    }),
    '  </testsuite>',
  ];
}

/** GitLab links a case to it, GitHub's annotations stand on it: a path below the directory of the job. */
function isOfProject(file: string): boolean {
  return !/^(?:$|-$|\/|\.\.)/u.test(file);
}

/** The run itself: what spoils all checks at once, and a machine that was not left as found. */
function runCase(report: Report, seconds: number, around: Around): Case {
  const { outcome, reason, checks, details } = report.verdict;
  const judged = report.checks.some((check) => check.outcome === 'inconclusive');
  // one check that could not be judged says so itself
  const ofOneCheck =
    checks === 'inconclusive' &&
    judged &&
    report.run.endReason === 'completed' &&
    report.host.outcome !== 'spoiled' &&
    report.dose.outcome !== 'not-delivered';
  const spoiled = outcome === 'not-clean' || (outcome === 'inconclusive' && !ofOneCheck);
  if (!spoiled) {
    const said = systemOut([report.verdict.reason, ...around.where]);
    return { name: 'run', seconds, result: 'passed', body: said };
  }
  const facts = [
    ...details,
    ...report.host.problems,
    ...report.dose.problems,
    ...report.clean.left,
    ...around.where,
  ];
  const body = element('error', outcome, reason, facts.join('\n')) + around.link;
  return { name: 'run', seconds, result: 'error', body };
}

function checkCase(check: ReportCheck, { answer, where, link }: Around): Case {
  const own = { name: check.name, seconds: 0 };
  const story = [...storyOf(check), ...where].join('\n');
  switch (check.outcome) {
    case 'pass':
      return { ...own, result: 'passed', body: systemOut([...answer, ...check.notes, ...where]) };
    case 'fail': {
      const body =
        element('failure', 'fail', sentence(failureSentence(check)), story, answer) + link;
      return { ...own, result: 'failure', body };
    }
    case 'inconclusive': {
      const why = sentence(
        `could not evaluate "${check.name}": ${check.notes[0] ?? check.observed}`,
      );
      const body = element('error', 'inconclusive', why, story, answer) + link;
      return { ...own, result: 'error', body };
    }
    case 'known': {
      const why = `expected failure: ${check.known ?? ''}`;
      const skipped = `      <skipped message="${attribute(why)}">${escape(why)}</skipped>`;
      return { ...own, result: 'skipped', body: `${skipped}\n${systemOut([...answer, story])}` };
    }
    default:
      return check.outcome satisfies never;
  }
}

function storyOf(check: ReportCheck): readonly string[] {
  const lines = [`expected: ${check.expected}`, `observed: ${check.observed}`];
  if (check.margin !== null) lines.push(`margin: ${marginText(check.margin)}`);
  if (check.violations.length > 0) lines.push(`when: ${whenText(check.violations, 10)}`);
  lines.push(...check.notes.map((note) => `note: ${note}`));
  if (check.chain !== undefined) lines.push('', 'chain of events:', ...chainLines(check.chain));
  if (check.excerpt.length > 0) lines.push('', ...check.excerpt, '');
  return lines;
}

function element(
  tag: string,
  type: string,
  message: string,
  details: string,
  answer: readonly string[] = [],
): string {
  const isTold = details.split('\n')[0] === message;
  const text = [...answer, ...(isTold ? [] : [message]), details]
    .filter((part) => part !== '')
    .join('\n');
  return `      <${tag} type="${type}" message="${attribute(message)}">${escape(text)}</${tag}>`;
}

function systemOut(lines: readonly string[]): string {
  return `      <system-out>${escape(lines.join('\n'))}</system-out>`;
}

/** XML 1.0 has no way to write most control characters, nor half a surrogate pair. */
function escape(text: string): string {
  const known = text
    .replace(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f-\u009f\ufffe\uffff]/g, '')
    .replace(/\p{Surrogate}/gu, '');
  return markup(known);
}

function attribute(text: string): string {
  return escape(text)
    .replaceAll('"', '&quot;')
    .replaceAll('\t', '&#9;')
    .replaceAll('\n', '&#10;')
    .replaceAll('\r', '&#13;');
}
