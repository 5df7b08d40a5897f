import { getClaimId } from '../check/claims.ts';
import { formatFailureSentence } from '../check/explain/failure-sentence.ts';
import { toSentence } from '../../base/text/format.ts';
import { explainUnusable } from '../check/is-usable.ts';
import type { BatchCheck } from './batch/batch-checks.ts';
import { escapeMarkup } from './escape-text.ts';
import type { Report, ReportCheck } from './report.ts';
import { formatMargin, formatViolationTimes } from './format-values.ts';
import { sanitizeStrings } from './sanitize-strings.ts';
import { formatChainLines } from './chain/format-chain.ts';
import { formatShellCommand } from '../../base/text/shlex.ts';

/** A run in a JUnit document: its report, or the reason why there is none. */
export type JunitEntry =
  | {
      readonly report: Report;
      /** If true, the seed is added to the test case names. This distinguishes runs that differ only in their seeds. */
      readonly includeSeedInName?: boolean;
      readonly location: JunitRunLocation;
      /**
       * Set if the result comes from an earlier run that was not executed again. The text explains why it is included.
       */
      readonly reuseNote?: string | undefined;
    }
  | {
      /** The scenario name, or the file name if the file could not be read. */
      readonly scenario: string;
      readonly variant: readonly string[];
      readonly seed: number | null;
      readonly includeSeedInName?: boolean;
      readonly file: string;
      readonly type: 'invalid' | 'did not run' | 'not started';
      readonly reason: string;
      readonly details: string;
    };

/** A test case that belongs to no single run. */
export interface PlainJunitCase extends Pick<JunitCase, 'name' | 'result'> {
  readonly message: string;
  readonly details: readonly string[];
  /** The type of an error. Default: 'inconclusive'. */
  readonly type?: string;
  /** The path of a CI artifact that belongs to the case. */
  readonly artifact?: string | undefined;
}

type PlainJunitSuite = Omit<JunitSuite, 'attributes' | 'cases'> & { readonly cases: readonly PlainJunitCase[] };

interface JunitCheckEntry {
  readonly check: BatchCheck;
  /** The page that shows why the check did not pass. */
  readonly location?: Omit<JunitRunLocation, 'directory'> | undefined;
}

/** A run, a check over several runs, or the result of a whole hunt. */
type JunitBatchEntry = JunitEntry | JunitCheckEntry | { readonly suite: PlainJunitSuite };

/** The paths to a run and its report, as they appear in the JUnit document. */
interface JunitRunLocation {
  readonly directory: string;
  /** The path or URL of report.html, or of its substitute. */
  readonly report: string;
  /** The path of the report as a CI artifact, relative to the job's directory. */
  readonly artifact?: string | undefined;
}

interface JunitSuite {
  readonly name: string;
  readonly seconds: number;
  readonly attributes: Readonly<Record<string, string>>;
  readonly properties: Readonly<Record<string, string>>;
  /** The scenario file. */
  readonly file: string;
  readonly cases: readonly JunitCase[];
}

interface JunitCase {
  readonly name: string;
  readonly seconds: number;
  readonly result: 'passed' | 'failure' | 'error' | 'skipped';
  readonly body: string;
}

/** Text that is repeated in every test case of a run, because CI systems show one case at a time. */
interface JunitCaseContext {
  /** The answer to the scenario's question. It is the first line. */
  readonly answerLines: readonly string[];
  /** The paths of the run and its report. */
  readonly locationLines: readonly string[];
  /** An attachment, which GitLab shows as a link next to a case that did not pass. */
  readonly attachment: string;
}

/**
 * Renders the junit.xml of a run directory, with paths relative to it. The seed is a property instead of part of a
 * name, so that names stay the same between batches.
 */
export function renderRunJunit(report: Report): string {
  return renderJunit([{ report, location: { directory: report.run.id, report: 'report.html' } }]);
}

/**
 * Renders JUnit XML for CI systems. A failed check is a failure, and an expected failure is skipped. Inconclusive
 * results, failed cleanups and runs that did not start are errors.
 * The reason is in both `message` and the text, because CI systems differ in which they show. The whole wall-clock time
 * is assigned to the case `run`, because CI systems add up the cases.
 */
export function renderJunit(entries: readonly JunitBatchEntry[]): string {
  return [...renderJunitParts(() => entries)].join('');
}

/**
 * Renders the same document one run at a time, so that a large batch does not need all its reports in memory.
 * @param listEntries called twice, because the document starts with the totals
 */
export function* renderJunitParts(listEntries: () => Iterable<JunitBatchEntry>): Generator<string, void> {
  const toAnySuite = (entry: JunitBatchEntry): JunitSuite => {
    if ('report' in entry) return toSuite(entry);
    if ('suite' in entry) return toPlainSuite(entry.suite);
    return toPlainSuite('check' in entry ? toBatchCheckSuite(entry) : toSuiteWithoutReport(entry));
  };
  const results: JunitCase['result'][] = [];
  let seconds = 0;
  for (const entry of listEntries()) {
    const suite = toAnySuite(entry);
    for (const { result } of suite.cases) results.push(result);
    seconds += suite.seconds;
  }
  yield '<?xml version="1.0" encoding="UTF-8"?>\n';
  yield `<testsuites name="chaos" ${formatCounts(results)} time="${seconds.toFixed(3)}">\n`;
  const usedKeys = new Set<string>();
  for (const entry of listEntries())
    yield `${renderSuiteLines(toAnySuite(sanitizeStrings(entry)), usedKeys).join('\n')}\n`;
  yield '</testsuites>\n';
}

function toSuite(entry: Extract<JunitEntry, { report: Report }>): JunitSuite {
  const { report, includeSeedInName = false, location, reuseNote } = entry;
  const { run } = report;
  const { answer } = report.verdict;
  const context: JunitCaseContext = {
    answerLines: answer === undefined ? [] : [answer],
    locationLines: [
      ...(reuseNote === undefined ? [] : [reuseNote]),
      `run: ${location.directory}`,
      `report: ${location.report}`,
    ],
    attachment: renderAttachment(location.artifact),
  };
  const suffix = includeSeedInName ? formatSeedSuffix(run.seed) : '';
  const seconds = (run.wallMs ?? 0) / 1e3;
  const cases = [toRunCase(report, seconds, context), ...toCheckCases(report, context)];
  return {
    name: formatClassName(run.scenario, run.variant),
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
      run: location.directory,
      report: location.report,
      ...(reuseNote !== undefined && { kept: reuseNote }),
    },
    cases: cases.map((each) => ({ ...each, name: `${each.name}${suffix}` })),
  };
}

function toSuiteWithoutReport(entry: Exclude<JunitEntry, { report: Report }>): PlainJunitSuite {
  const { scenario, variant, file, seed, type, reason, details } = entry;
  const name = `run${entry.includeSeedInName === true && seed !== null ? formatSeedSuffix(seed) : ''}`;
  const cases = [{ name, result: 'error' as const, type, message: reason, details: [details] }];
  const properties = seed === null ? {} : { seed: String(seed) };
  return { name: formatClassName(scenario, variant), seconds: 0, file, properties, cases };
}

const BATCH_CHECK_RESULTS = { pass: 'passed', fail: 'failure', inconclusive: 'error', skipped: 'skipped' } as const;

function toBatchCheckSuite({ check, location }: JunitCheckEntry): PlainJunitSuite {
  const { scenario, variant = [], file, name, outcome, reason } = check;
  const details = location === undefined ? [] : [`report: ${location.report}`];
  const cases = [
    { name, result: BATCH_CHECK_RESULTS[outcome], message: reason, details, artifact: location?.artifact },
  ];
  return { name: formatClassName(scenario, variant), seconds: 0, file, properties: {}, cases };
}

/** The first case gets the time of the suite. */
function toPlainSuite(suite: PlainJunitSuite): JunitSuite {
  const renderBody = ({ result, type = 'inconclusive', message, details, artifact }: PlainJunitCase): string => {
    if (result === 'skipped') return renderSkippedElement(message);
    if (result === 'passed') return renderSystemOut([message, ...details]);
    const element = renderResultElement(result, result === 'failure' ? 'fail' : type, message, details.join('\n'));
    return element + renderAttachment(artifact);
  };
  const cases = suite.cases.map((each, index) => ({
    ...each,
    seconds: index === 0 ? suite.seconds : 0,
    body: renderBody(each),
  }));
  return { ...suite, attributes: {}, cases };
}

function formatSeedSuffix(seed: number): string {
  return `, seed ${seed}`;
}

/** Returns `scenario` or `scenario[loss=30%]`. */
function formatClassName(scenario: string, variant: readonly string[]): string {
  return variant.length === 0 ? scenario : `${scenario}[${variant.join(',')}]`;
}

/**
 * Appends a number to duplicate test case names. CI systems identify a case by its class and name. GitLab also replaces
 * everything except letters and digits with '-', so it would treat `loss < 5%` and `loss > 5%` as the same case and
 * show only one.
 */
function reserveCaseName(classname: string, name: string, usedKeys: Set<string>): string {
  for (let count = 1; ; count++) {
    const candidate = count === 1 ? name : `${name} (${count})`;
    const key = `${classname}_${candidate}`.replaceAll(/[^0-9A-Za-z]/g, '-').toLowerCase();
    if (usedKeys.has(key)) continue;
    usedKeys.add(key);
    return candidate;
  }
}

function formatCounts(results: readonly JunitCase['result'][]): string {
  const count = (result: JunitCase['result']): string => String(results.filter((each) => each === result).length);
  return `tests="${results.length}" failures="${count('failure')}" errors="${count('error')}" skipped="${count('skipped')}"`;
}

function renderSuiteLines(suite: JunitSuite, usedKeys: Set<string>): readonly string[] {
  const { name, attributes, properties, file, cases } = suite;
  const classname = escapeAttribute(name);
  const fileAttribute = isProjectPath(file) ? ` file="${escapeAttribute(file.replace(/^(?:\.\/)+/u, ''))}"` : '';
  const extraAttributes = Object.entries(attributes).map(([key, value]) => ` ${key}="${escapeAttribute(value)}"`);
  const propertyLines = Object.entries(properties).map(
    ([key, value]) => `      <property name="${key}" value="${escapeAttribute(value)}"/>`,
  );
  return [
    `  <testsuite name="${classname}" ${formatCounts(cases.map(({ result }) => result))} time="${suite.seconds.toFixed(3)}"${extraAttributes.join('')}>`,
    ...(propertyLines.length === 0 ? [] : ['    <properties>', ...propertyLines, '    </properties>']),
    ...cases.map(({ name: caseName, seconds, body }) => {
      const uniqueName = escapeAttribute(reserveCaseName(name, caseName, usedKeys));
      const head = `    <testcase classname="${classname}" name="${uniqueName}"${fileAttribute} time="${seconds.toFixed(3)}"`;
      return body === '' ? `${head}/>` : `${head}>\n${body}\n    </testcase>`;
    }),
    '  </testsuite>',
  ];
}

/** Returns true for a path inside the job's directory. GitLab links a case to such a file, and GitHub annotates it. */
function isProjectPath(file: string): boolean {
  return !/^(?:$|-$|\/|\.\.)/u.test(file);
}

/** Returns the case for the run itself. It shows the claims that have no case of their own. */
function toRunCase(report: Report, seconds: number, context: JunitCaseContext): JunitCase {
  const { outcome, reason, details } = report.verdict;
  const checkIds = new Set(report.checks.map(({ name }) => getClaimId('check', name)));
  const problems = report.claims.filter((claim) => claim.outcome !== 'pass' && !checkIds.has(claim.id));
  const [first] = problems;
  if (first === undefined) {
    const output = renderSystemOut([reason, ...context.locationLines]);
    return { name: 'run', seconds, result: 'passed', body: output };
  }
  const detailLines = [
    ...details,
    ...(report.notReady?.logLines.map(({ text }) => text) ?? []),
    ...report.host.problems,
    ...report.dose.problems,
    ...report.clean.left,
    ...context.locationLines,
  ];
  const isCause = problems.some(({ isDecisive }) => isDecisive === true);
  const type = outcome === 'not-clean' ? outcome : 'inconclusive';
  const message = isCause ? reason : (first.reason ?? reason);
  const body = renderResultElement('error', type, message, detailLines.join('\n')) + context.attachment;
  return { name: 'run', seconds, result: 'error', body };
}

/** In an invalid run, a check proves nothing, whether it passed or failed. */
function toCheckCases(report: Report, context: JunitCaseContext): readonly JunitCase[] {
  const { claims } = report;
  const undecided = new Set(claims.filter(({ outcome }) => outcome === 'inconclusive').map(({ id }) => id));
  return report.checks.map((check) => {
    const isVoid = check.outcome !== 'inconclusive' && undecided.has(getClaimId('check', check.name));
    if (!isVoid) return toCheckCase(check, context);
    const notes = [explainUnusable(claims, 'failure') ?? report.verdict.judgement, ...check.notes];
    return toCheckCase({ ...check, outcome: 'inconclusive', notes }, context);
  });
}

function toCheckCase(check: ReportCheck, { answerLines, locationLines, attachment }: JunitCaseContext): JunitCase {
  const base = { name: check.name, seconds: 0 };
  const details = [...describeCheck(check), ...locationLines].join('\n');
  switch (check.outcome) {
    case 'pass':
      return { ...base, result: 'passed', body: renderSystemOut([...answerLines, ...check.notes, ...locationLines]) };
    case 'fail': {
      const message = toSentence(formatFailureSentence(check));
      const body = renderResultElement('failure', 'fail', message, details, answerLines) + attachment;
      return { ...base, result: 'failure', body };
    }
    case 'inconclusive': {
      const message = toSentence(`could not evaluate "${check.name}": ${check.notes[0] ?? check.observed}`);
      const body = renderResultElement('error', 'inconclusive', message, details, answerLines) + attachment;
      return { ...base, result: 'error', body };
    }
    case 'known': {
      const skipped = renderSkippedElement(`expected failure: ${check.known ?? ''}`);
      return { ...base, result: 'skipped', body: `${skipped}\n${renderSystemOut([...answerLines, details])}` };
    }
    default:
      return check.outcome satisfies never;
  }
}

function describeCheck(check: ReportCheck): readonly string[] {
  const lines = [`expected: ${check.expected}`, `observed: ${check.observed}`];
  if (check.margin !== null) lines.push(`margin: ${formatMargin(check.margin)}`);
  if (check.violations.length > 0) lines.push(`when: ${formatViolationTimes(check.violations, 10)}`);
  lines.push(...check.notes.map((note) => `note: ${note}`));
  if (check.chain !== undefined) lines.push('', 'chain of events:', ...formatChainLines(check.chain));
  if (check.excerpt.length > 0) lines.push('', ...check.excerpt, '');
  return lines;
}

function renderResultElement(
  tag: string,
  type: string,
  message: string,
  details: string,
  answer: readonly string[] = [],
): string {
  const startsWithMessage = details.split('\n')[0] === message;
  const text = [...answer, ...(startsWithMessage ? [] : [message]), details].filter((part) => part !== '').join('\n');
  return `      <${tag} type="${type}" message="${escapeAttribute(message)}">${escapeText(text)}</${tag}>`;
}

function renderAttachment(path: string | undefined): string {
  return path === undefined ? '' : `\n${renderSystemOut([`[[ATTACHMENT|${path}]]`])}`;
}

function renderSkippedElement(message: string): string {
  return `      <skipped message="${escapeAttribute(message)}">${escapeText(message)}</skipped>`;
}

function renderSystemOut(lines: readonly string[]): string {
  return `      <system-out>${escapeText(lines.join('\n'))}</system-out>`;
}

/** Escapes text, and removes the control characters and lone surrogates that XML 1.0 cannot represent. */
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
