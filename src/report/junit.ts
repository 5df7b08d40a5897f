import { formatFailureSentence } from '../check/failure-sentence.ts';
import { toSentence } from '../check/format.ts';
import { escapeMarkup } from './escape-markup.ts';
import type { Report, ReportCheck } from './report.ts';
import { formatShellCommand, formatMargin, formatViolationTimes } from './format-values.ts';
import { sanitizeStrings } from './sanitize-strings.ts';
import { formatChainLines } from './chain/format-chain.ts';

/** A run as JUnit tells it: what came of it, or why there is nothing. */
export type JunitEntry =
  | {
      readonly report: Report;
      /** several runs differ by nothing but their seeds */
      readonly namesSeed?: boolean;
      readonly place: JunitRunLocation;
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
interface JunitRunLocation {
  readonly directory: string;
  /** report.html, or what there is instead */
  readonly report: string;
  /** the same where CI keeps it: below the directory of the job */
  readonly artifact?: string | undefined;
}

interface JunitSuite {
  readonly name: string;
  readonly seconds: number;
  readonly attributes: Readonly<Record<string, string>>;
  readonly properties: Readonly<Record<string, string>>;
  /** of the scenario */
  readonly file: string;
  readonly cases: readonly JunitCase[];
}

interface JunitCase {
  readonly name: string;
  readonly seconds: number;
  readonly result: 'passed' | 'failure' | 'error' | 'skipped';
  readonly body: string;
}

/** What each case of a run says beside what is its own: readers show one at a time. */
interface JunitCaseContext {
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
export function renderRunJunit(report: Report): string {
  return renderJunit([{ report, place: { directory: report.run.id, report: 'report.html' } }]);
}

/**
 * JUnit XML as CI systems read it: fail is a failure; inconclusive, not clean and not run are errors; known is skipped.
 * The reason is in `message` and in the text, since some show one and some the other. Times are those of the wall clock,
 * all of it in the case `run`: readers add up the cases.
 */
export function renderJunit(entries: readonly JunitEntry[]): string {
  const suites = sanitizeStrings(entries).map((entry) =>
    'report' in entry ? toSuite(entry) : toSuiteWithoutReport(entry),
  );
  const all = suites.flatMap(({ cases }) => cases);
  const seconds = suites.reduce((sum, suite) => sum + suite.seconds, 0);
  const unique = new UniqueCaseNames();
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="chaos" ${formatCounts(all)} time="${seconds.toFixed(3)}">`,
    ...suites.flatMap((suite) => suiteLines(suite, unique)),
    '</testsuites>',
    '',
  ].join('\n');
}

function toSuite(entry: Extract<JunitEntry, { report: Report }>): JunitSuite {
  const { report, namesSeed = false, place, kept } = entry;
  const { run } = report;
  const { answer } = report.verdict;
  const context: JunitCaseContext = {
    answer: answer === undefined ? [] : [answer],
    where: [
      ...(kept === undefined ? [] : [kept]),
      `run: ${place.directory}`,
      `report: ${place.report}`,
    ],
    link:
      place.artifact === undefined ? '' : `\n${systemOut([`[[ATTACHMENT|${place.artifact}]]`])}`,
  };
  const suffix = namesSeed ? seedSuffix(run.seed) : '';
  const seconds = (run.wallMs ?? 0) / 1e3;
  const cases = [
    toRunCase(report, seconds, context),
    ...report.checks.map((check) => toCheckCase(check, context)),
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
      command: formatShellCommand(run.command),
      run: place.directory,
      report: place.report,
      ...(kept !== undefined && { kept }),
    },
    cases: cases.map((each) => ({ ...each, name: `${each.name}${suffix}` })),
  };
}

function toSuiteWithoutReport(entry: Exclude<JunitEntry, { report: Report }>): JunitSuite {
  const { seed, type, reason, details } = entry;
  const name = `run${entry.namesSeed === true && seed !== null ? seedSuffix(seed) : ''}`;
  return {
    name: className(entry.scenario, entry.variant),
    seconds: 0,
    attributes: {},
    file: entry.file,
    properties: seed === null ? {} : { seed: String(seed) },
    cases: [{ name, seconds: 0, result: 'error', body: element('error', type, reason, details) }],
  };
}

function seedSuffix(seed: number): string {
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
class UniqueCaseNames {
  readonly #taken = new Set<string>();

  reserve(classname: string, name: string): string {
    for (let count = 1; ; count++) {
      const candidate = count === 1 ? name : `${name} (${String(count)})`;
      const key = `${classname}_${candidate}`.replaceAll(/[^0-9A-Za-z]/g, '-').toLowerCase();
      if (this.#taken.has(key)) continue;
      this.#taken.add(key);
      return candidate;
    }
  }
}

function formatCounts(cases: readonly JunitCase[]): string {
  const count = (result: JunitCase['result']): string =>
    String(cases.filter((each) => each.result === result).length);
  return `tests="${String(cases.length)}" failures="${count('failure')}" errors="${count('error')}" skipped="${count('skipped')}"`;
}

function suiteLines(suite: JunitSuite, unique: UniqueCaseNames): readonly string[] {
  const { name, attributes, properties, file, cases } = suite;
  const classname = escapeAttribute(name);
  const inFile = isProjectPath(file)
    ? ` file="${escapeAttribute(file.replace(/^(?:\.\/)+/u, ''))}"`
    : '';
  const extraAttributes = Object.entries(attributes).map(
    ([key, value]) => ` ${key}="${escapeAttribute(value)}"`,
  );
  const listed = Object.entries(properties).map(
    ([key, value]) => `      <property name="${key}" value="${escapeAttribute(value)}"/>`,
  );
  return [
    `  <testsuite name="${classname}" ${formatCounts(cases)} time="${suite.seconds.toFixed(3)}"${extraAttributes.join('')}>`,
    ...(listed.length === 0 ? [] : ['    <properties>', ...listed, '    </properties>']),
    ...cases.map(({ name: caseName, seconds, body }) => {
      const shown = escapeAttribute(unique.reserve(name, caseName));
      const head = `    <testcase classname="${classname}" name="${shown}"${inFile} time="${seconds.toFixed(3)}"`;
      return body === '' ? `${head}/>` : `${head}>\n${body}\n    </testcase>`;
    }),
    '  </testsuite>',
  ];
}

/** GitLab links a case to it, GitHub's annotations stand on it: a path below the directory of the job. */
function isProjectPath(file: string): boolean {
  return !/^(?:$|-$|\/|\.\.)/u.test(file);
}

/** The run itself: what spoils all checks at once, and a machine that was not left as found. */
function toRunCase(report: Report, seconds: number, context: JunitCaseContext): JunitCase {
  const { outcome, reason, checks, details } = report.verdict;
  const hasInconclusiveCheck = report.checks.some((check) => check.outcome === 'inconclusive');
  // one check that could not be judged says so itself
  const isExplainedByCheck =
    checks === 'inconclusive' &&
    hasInconclusiveCheck &&
    report.run.endReason === 'completed' &&
    report.host.outcome !== 'spoiled' &&
    report.dose.outcome !== 'not-delivered';
  const isError = outcome === 'not-clean' || (outcome === 'inconclusive' && !isExplainedByCheck);
  if (!isError) {
    const output = systemOut([report.verdict.reason, ...context.where]);
    return { name: 'run', seconds, result: 'passed', body: output };
  }
  const facts = [
    ...details,
    ...report.host.problems,
    ...report.dose.problems,
    ...report.clean.left,
    ...context.where,
  ];
  const body = element('error', outcome, reason, facts.join('\n')) + context.link;
  return { name: 'run', seconds, result: 'error', body };
}

function toCheckCase(check: ReportCheck, { answer, where, link }: JunitCaseContext): JunitCase {
  const base = { name: check.name, seconds: 0 };
  const details = [...describeCheck(check), ...where].join('\n');
  switch (check.outcome) {
    case 'pass':
      return { ...base, result: 'passed', body: systemOut([...answer, ...check.notes, ...where]) };
    case 'fail': {
      const body =
        element('failure', 'fail', toSentence(formatFailureSentence(check)), details, answer) +
        link;
      return { ...base, result: 'failure', body };
    }
    case 'inconclusive': {
      const message = toSentence(
        `could not evaluate "${check.name}": ${check.notes[0] ?? check.observed}`,
      );
      const body = element('error', 'inconclusive', message, details, answer) + link;
      return { ...base, result: 'error', body };
    }
    case 'known': {
      const message = `expected failure: ${check.known ?? ''}`;
      const skipped = `      <skipped message="${escapeAttribute(message)}">${escapeText(message)}</skipped>`;
      return { ...base, result: 'skipped', body: `${skipped}\n${systemOut([...answer, details])}` };
    }
    default:
      return check.outcome satisfies never;
  }
}

function describeCheck(check: ReportCheck): readonly string[] {
  const lines = [`expected: ${check.expected}`, `observed: ${check.observed}`];
  if (check.margin !== null) lines.push(`margin: ${formatMargin(check.margin)}`);
  if (check.violations.length > 0)
    lines.push(`when: ${formatViolationTimes(check.violations, 10)}`);
  lines.push(...check.notes.map((note) => `note: ${note}`));
  if (check.chain !== undefined)
    lines.push('', 'chain of events:', ...formatChainLines(check.chain));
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
  const startsWithMessage = details.split('\n')[0] === message;
  const text = [...answer, ...(startsWithMessage ? [] : [message]), details]
    .filter((part) => part !== '')
    .join('\n');
  return `      <${tag} type="${type}" message="${escapeAttribute(message)}">${escapeText(text)}</${tag}>`;
}

function systemOut(lines: readonly string[]): string {
  return `      <system-out>${escapeText(lines.join('\n'))}</system-out>`;
}

/** XML 1.0 has no way to write most control characters, nor half a surrogate pair. */
function escapeText(text: string): string {
  const valid = text
    .replace(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f-\u009f\ufffe\uffff]/g, '')
    .replace(/\p{Surrogate}/gu, '');
  return escapeMarkup(valid);
}

function escapeAttribute(text: string): string {
  return escapeText(text)
    .replaceAll('"', '&quot;')
    .replaceAll('\t', '&#9;')
    .replaceAll('\n', '&#10;')
    .replaceAll('\r', '&#13;');
}
