import { formatCount } from '../../../base/text/format.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import {
  badge,
  code,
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
import { formatShellCommand, formatUtcTime } from '../../../results/report/format-values.ts';
import type { AuditSeverity } from '../sampling/assess-failures.ts';
import { listSides } from '../sides.ts';
import { drawAuditDiagram } from './audit-diagram.ts';
import {
  REVIEW_MARKDOWN_FILE,
  REVIEW_PAGE_FILE,
  type AuditedFailure,
  type ReportedDifference,
  type ReviewReport,
} from './review-report.ts';
import { formatOutage } from './sentences.ts';
import { drawTimelines } from './timelines.ts';

const SEVERITIES: Readonly<Record<AuditSeverity, { readonly title: string; readonly result: Badge }>> = {
  'single-point': { title: 'Single points of failure', result: badge('fail', 'single point of failure') },
  'no-recovery': { title: 'Failures without recovery', result: badge('fail', 'no recovery') },
  double: { title: 'Critical pairs of failures', result: badge('known', 'critical pair') },
  unknown: { title: 'Failures without a result', result: badge('inconclusive', 'no result') },
  outage: { title: 'Temporary outages', result: badge('pass', 'recovers') },
  access: { title: 'Access links, which cut off only their own node', result: badge('known', 'access link') },
  none: { title: 'Failures without an outage', result: badge('pass', 'no outage') },
};

/** A terminal shows the start of each list. Minor lists are background, which does not decide the outcome. */
const LIMITS = { major: 20, minor: 6, effects: 3 };

/** @param topology the new lab, which an audit draws */
export function describeReview(report: ReviewReport, topology: Topology): PageDocument {
  const { labs, outcome, headline, failures, differences, coverage } = report;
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
  const listDifferences = (title: string, change: ReportedDifference['change']): Block => {
    const cards = differences.filter((each) => each.change === change).map(describeDifference);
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
      facts: [formatCount(report.runCount, 'run'), formatUtcTime(report.startedAt)],
    },
    blocks: [
      listItems('Problems with the lab', problems, LIMITS.major),
      listDifferences('Regressions', 'worse'),
      listDifferences('Other differences', 'changed'),
      listFailures('single-point', LIMITS.major),
      listFailures('no-recovery', LIMITS.major),
      listItems(
        'Open questions',
        report.undecided.map((text) => ({ text })),
        LIMITS.major,
      ),
      section('Outage of each failure', [tabulateFailures(failures)], FILES),
      failures.length > 0 && section('Topology', [drawAuditDiagram(topology, failures)]),
      listDifferences('Improvements', 'better'),
      listFailures('double', LIMITS.minor),
      listFailures('outage', LIMITS.minor),
      listFailures('access', LIMITS.minor),
      section('Changes to the lab', [list(report.changes, { layout: 'bullets', limit: LIMITS.minor })], {
        layout: report.changes.length > LIMITS.minor ? 'folded' : undefined,
      }),
      group(
        coverage.map((sentence) => paragraph(sentence, { tone: 'dim' })),
        TERMINAL,
      ),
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

function linkScenario(file: string | null | undefined): Inline {
  return file ? link(file, { command: ['chaos', 'run'] }) : '';
}

function tabulateFailures(failures: readonly AuditedFailure[]): Block {
  const addsNothing = ({ severity, parts }: AuditedFailure): boolean => severity === 'none' && parts.length > 1;
  const formatValue = ({ severity, outage }: AuditedFailure): string => {
    if (severity === 'unknown') return 'unknown';
    if (outage === 'permanent') return severity === 'no-recovery' ? 'does not end' : 'until repaired';
    // A crash fails an audit, but has no length.
    return outage > 0 || severity === 'none' || severity === 'outage' ? formatOutage(outage) : '';
  };
  const describeResult = (failure: AuditedFailure): readonly [Badge, string] => {
    if (failure.isUnjudged === true) return [badge('known', 'not judged'), ''];
    if (addsNothing(failure)) return [badge('known', 'no further outage'), ''];
    return [SEVERITIES[failure.severity].result, formatValue(failure)];
  };
  const rows = failures.map((each) => [
    each.case,
    ...describeResult(each),
    each.failoverMs === undefined ? '' : formatOutage(each.failoverMs),
    [each.sentence, ' ', linkScenario(each.scenarioFile)],
  ]);
  return table('Failures', ['failure', 'result', numeric('outage'), numeric('failover'), 'effect'], rows);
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
