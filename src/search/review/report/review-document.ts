import { formatCount } from '../../../base/text/format.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import {
  badge,
  code,
  fields,
  FILES,
  group,
  HTML,
  link,
  list,
  numeric,
  paragraph,
  section,
  table,
  TERMINAL,
} from '../../../results/report/document/document.ts';
import type { Badge, Block, Inline, DocumentItem, Restricted } from '../../../results/report/document/document.ts';
import type { PageDocument } from '../../../results/report/document/html.ts';
import { renderMarkdown } from '../../../results/report/document/markdown.ts';
import { formatMs, formatUtcTime } from '../../../results/report/format-values.ts';
import type { AuditSeverity } from '../sampling/assess-failures.ts';
import { STEADY_CASE } from '../sampling/sample.ts';
import { listSides } from '../sides.ts';
import { drawAuditDiagram } from './audit-diagram.ts';
import { MAX_PRINTED_QUESTIONS, describeSheet, formatHitRatio } from './audit-sheet.ts';
import {
  REVIEW_MARKDOWN_FILE,
  REVIEW_PAGE_FILE,
  type AuditedFailure,
  type ReportedDifference,
  type ReviewReport,
} from './review-report.ts';
import { drawTimelines } from './timelines.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';

const SEVERITIES: Readonly<Record<AuditSeverity, { readonly title: string; readonly result: Badge }>> = {
  'single-point': { title: 'Single points of failure', result: badge('fail', 'single point of failure') },
  'no-recovery': { title: 'Failures without recovery', result: badge('fail', 'no recovery') },
  'over-limit': { title: 'Outages over the limit', result: badge('fail', 'over the limit') },
  double: { title: 'Critical pairs of failures', result: badge('known', 'critical pair') },
  unknown: { title: 'Failures without a result', result: badge('inconclusive', 'no result') },
  outage: { title: 'Temporary outages', result: badge('pass', 'recovers') },
  access: { title: 'Access links, which cut off only their own node', result: badge('known', 'access link') },
  none: { title: 'Failures without an outage', result: badge('pass', 'no outage') },
};

/** A terminal shows the start of each list. Minor lists are background, which does not decide the outcome. */
const LIMITS = { major: 20, minor: 6, effects: 3, diffLines: 40 };

/** @param topology the new lab, which an audit draws */
export function describeReview(report: ReviewReport, topology: Topology): PageDocument {
  const { labs, outcome, headline, failures, differences, coverage, commits = {}, untested = [], advice = [] } = report;
  const hasSheet = failures.length > 0;
  const fitsOnSheet = hasSheet && report.undecided.length <= MAX_PRINTED_QUESTIONS;
  const listItems = (
    title: string,
    items: readonly DocumentItem[],
    limit: number,
    options?: Restricted,
  ): Block | false =>
    !(items.length === 1 && items[0]?.text === headline) &&
    section(title, [list(items, { layout: 'bullets', limit })], options);
  const listFailures = (severity: AuditSeverity, limit: number): Block | false => {
    const items = failures
      .filter((each) => each.severity === severity)
      .map(({ sentence, scenarioFile }) => ({ text: sentence, blocks: [paragraph(linkScenario(scenarioFile))] }));
    return listItems(SEVERITIES[severity].title, items, limit, TERMINAL);
  };
  const listDifferences = (title: string, kind: ReportedDifference['change'] | typeof STEADY_CASE): Block => {
    const cards = differences
      .filter((each) => (each.case === STEADY_CASE ? STEADY_CASE : each.change) === kind)
      .map(describeDifference);
    const rest = cards.slice(LIMITS.major);
    return section(title, [
      ...cards.slice(0, LIMITS.major),
      rest.length > 0 && paragraph(`and ${rest.length} more`, TERMINAL),
      group(rest, FILES),
    ]);
  };
  const problems = report.labProblems.map(({ sentence, details, reportFile }) => ({
    text: [sentence],
    blocks: [code(details), reportFile !== null && paragraph(link(reportFile))],
  }));
  return {
    kind: 'Review',
    headline: {
      title: labs.old === undefined ? `Audit of ${labs.new}` : `Review of ${labs.new} against ${labs.old}`,
      outcome,
      answer: headline,
      // An audit counts each search as one run.
      facts: [...(hasSheet ? [] : [formatCount(report.runCount, 'run')]), formatUtcTime(report.startedAt)],
    },
    blocks: [
      hasSheet && describeSheet(report),
      fields(
        listSides(commits).map(([side, commit]) => [
          labs.old === undefined ? 'commit' : `${side} commit`,
          commit ?? '',
        ]),
        hasSheet ? TERMINAL : undefined,
      ),
      listItems('Problems with the lab', problems, LIMITS.major),
      describeDiffs(report.diffs ?? []),
      listDifferences('Without any failure', STEADY_CASE),
      listDifferences('Regressions', 'worse'),
      listDifferences('Other differences', 'changed'),
      listFailures('single-point', LIMITS.major),
      listFailures('no-recovery', LIMITS.major),
      listFailures('over-limit', LIMITS.major),
      listItems(
        hasSheet && !fitsOnSheet ? 'All open questions' : 'Open questions',
        report.undecided.map((text) => ({ text })),
        LIMITS.major,
        fitsOnSheet ? TERMINAL : undefined,
      ),
      listItems(
        'Warning: paths that did not return',
        failures.flatMap(({ lostPathSentence: text }) => (text === undefined ? [] : { text })),
        LIMITS.minor,
        TERMINAL,
      ),
      advice.length > 0 && paragraph(advice.join(' '), { tone: 'dim' }),
      section('Each failure in detail', [tabulateFailures(failures)], FILES),
      failures.length > 0 && section('Topology', [drawAuditDiagram(topology, failures)]),
      listDifferences('Improvements', 'better'),
      listFailures('double', LIMITS.minor),
      listFailures('outage', LIMITS.minor),
      listFailures('access', LIMITS.minor),
      section('Traffic between routers, which does not decide the result', [
        list(
          failures.flatMap(({ routerSentence }) => routerSentence ?? []),
          { layout: 'bullets', limit: LIMITS.effects },
        ),
      ]),
      section('Changes to the lab', [list(report.changes, { layout: 'bullets', limit: LIMITS.minor })], {
        layout: report.changes.length > LIMITS.minor ? 'folded' : undefined,
      }),
      section('Not tested', [list(untested, { layout: 'bullets' })], hasSheet ? TERMINAL : undefined),
      group(
        coverage.map((sentence) => paragraph(sentence, { tone: 'dim' })),
        TERMINAL,
      ),
      !hasSheet &&
        section('What was tried', [list(coverage), code([formatShellCommand(report.command)], { language: 'sh' })], {
          layout: 'folded',
          ...FILES,
        }),
    ],
    footer: [
      ['report', link(REVIEW_PAGE_FILE)],
      ['markdown', link(REVIEW_MARKDOWN_FILE)],
    ],
  };
}

/** Renders a comment for a merge request. A CI job can find its earlier comment by the first line. */
export function renderReviewComment(document: PageDocument): string {
  // GitHub rejects a comment with more than 65,536 characters.
  return `<!-- chaos review -->\n${renderMarkdown(document, { maxBytes: 60_000, rest: `see ${REVIEW_PAGE_FILE}` })}`;
}

/** A long diff is folded, so that it does not push the differences off the first screen. */
function describeDiffs(diffs: readonly string[]): Block {
  const isLong = diffs.join('').split('\n').length > LIMITS.diffLines;
  const blocks = diffs.map((diff) => code([diff.trimEnd()], { language: 'diff' }));
  return section('Changed lines', blocks, isLong ? { layout: 'folded', ...HTML } : undefined);
}

function linkScenario(file: string | null | undefined): Inline {
  return file ? link(file, { command: ['chaos', 'run'] }) : '';
}

function tabulateFailures(failures: readonly AuditedFailure[]): Block {
  const describeResult = ({ isUnjudged, severity, parts, outage, lostPathSentence }: AuditedFailure): Badge => {
    if (isUnjudged === true) return badge('known', 'not judged');
    if (severity === 'unknown' && outage !== 0) return badge('inconclusive', 'undecided');
    if (lostPathSentence !== undefined && SEVERITIES[severity].result.status === 'pass')
      return badge('known', 'path not restored');
    return severity === 'none' && parts.length > 1 ? badge('known', 'no further outage') : SEVERITIES[severity].result;
  };
  const formatOutages = ({ severity, outage, failoverMs, repairMs }: AuditedFailure): readonly string[] => {
    const [during = '', after = ''] = [failoverMs, repairMs].map((ms) => (ms === undefined ? '' : formatMs(ms)));
    if (outage !== 'permanent') return [during, after];
    return severity === 'no-recovery' ? [during, 'does not end'] : ['until repaired', ''];
  };
  const rows = failures.map((each) => [
    each.case,
    describeResult(each),
    ...formatOutages(each),
    formatHitRatio(each),
    [
      [each.sentence, each.lostPathSentence ?? each.stateSentence ?? []].flat().join(' '),
      ' ',
      linkScenario(each.scenarioFile),
    ],
  ]);
  const outages = ['outage in the failure', 'outage on repair', 'flows hit'].map(numeric);
  return table('Failures', ['failure', 'result', ...outages, 'effect'], rows);
}

function describeDifference(difference: ReportedDifference): Block {
  const { number, change, effects, omittedEffectCount, rounds, scenarioFiles, timeline } = difference;
  const [main = '', ...others] = listEffectSentences(effects);
  const listEffects = (limit: number): readonly string[] => {
    const restCount = Math.max(0, others.length - limit) + omittedEffectCount;
    return [...others.slice(0, limit), ...(restCount > 0 ? [`${formatCount(restCount, 'more effect')}.`] : [])];
  };
  const links = listSides(scenarioFiles).map(([side, file]) => ({
    text: link(file, { text: `Scenario for the ${side} lab (${file})` }),
  }));
  const evidence = `Measured in ${formatCount(rounds, 'round')}, and confirmed (p = ${effects[0]?.pValue.toPrecision(1)}).`;
  const brief = [
    list(listEffects(LIMITS.effects)),
    paragraph(linkScenario(scenarioFiles[change === 'better' ? 'old' : 'new'])),
  ];
  return section(
    main,
    [
      timeline !== null && drawTimelines(timeline),
      group(brief, { only: ['terminal', 'markdown'] }),
      group(
        [list(listEffects(Infinity)), paragraph(evidence, { tone: 'dim' }), list(links, { layout: 'inline' })],
        HTML,
      ),
    ],
    { marker: number, layout: 'card', id: `difference-${number}` },
  );
}

/** Returns the sentences of a difference, without repeating the start of the first one. */
function listEffectSentences(effects: ReportedDifference['effects']): readonly string[] {
  return effects.map(({ sentence, situation, change }, index) => {
    const label = change === 'better' && effects[0]?.change !== 'better' ? 'Improvement: ' : '';
    if (index === 0 || situation !== effects[0]?.situation) return `${label}${sentence}`;
    // The rest starts with a noun such as 'traffic', never with a name.
    return `${label}${sentence.slice(`${situation}, `.length).replace(/^./u, (first) => first.toUpperCase())}`;
  });
}
