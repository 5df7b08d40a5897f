import { formatCount, toSentence } from '../../check/format.ts';
import { formatShellCommand, OUTCOME_LABELS } from '../../report/format-values.ts';
import { formatLabeledLine, joinLineBlocks, OUTCOME_STYLES, toPrintableLine, type Paint } from '../../report/paint.ts';
import { getHuntLists, type HuntList } from './hunt-lists.ts';
import { HUNT_PAGE_FILE, type HuntReport, type ReportFinding } from './hunt-report.ts';
import { describeCoverage, describeFinding, describeSchedules } from './sentences.ts';

/** The terminal shows the start of each list. The HTML page has all entries. */
const MAX_LISTED = 5;

/**
 * Renders the result of a hunt for the terminal. The outcome comes last, where it stays on the screen.
 * @param locate returns the path of a file in the hunt's directory
 */
export function renderHuntText(report: HuntReport, locate: (name: string) => string, paint: Paint): string {
  const section = (title: string, lines: readonly string[], limit = MAX_LISTED): readonly string[] => {
    const more = lines.length > limit + 1 ? [`and ${lines.length - limit} more`] : [];
    const shown = [...lines.slice(0, more.length > 0 ? limit : undefined), ...more];
    return lines.length === 0 ? [] : [paint('bold', toPrintableLine(title)), ...shown.map(indent)];
  };
  const formatItem = (item: HuntList['items'][number]): string => {
    if (typeof item === 'string') return item;
    return `${item.count} × ${item.reason}${item.scenarioFile === null ? '' : ` (${locate(item.scenarioFile)})`}`;
  };
  const formatFinding = (finding: ReportFinding): readonly string[] => {
    const { number, sentence, steps, scenarioFile, reportFile, similar } = finding;
    const more = similar.length > 1 ? ` and ${formatCount(similar.length - 1, 'other set')} of faults` : '';
    const lines = [
      ...steps.map((step) => `- ${step}`),
      describeFinding(finding).join(' '),
      ...(similar.length === 0 ? [] : [`Also found with ${similar[0]}${more}.`]),
      ...(scenarioFile === null ? [] : [formatShellCommand(['chaos', 'run', locate(scenarioFile)])]),
      ...(reportFile === null ? [] : [locate(reportFile)]),
    ];
    return section(`Finding ${number}. ${toSentence(sentence)}`, lines, Infinity);
  };
  const label = paint(OUTCOME_STYLES[report.outcome], OUTCOME_LABELS[report.outcome].toUpperCase());
  return joinLineBlocks([
    section(describeSchedules(report), report.schedules.total === 0 ? [] : describeCoverage(report)),
    ...getHuntLists(report)
      .toReversed()
      .map(({ title, items, isDecisive }) => section(title, items.map(formatItem), isDecisive ? Infinity : MAX_LISTED)),
    ...report.findings.map(formatFinding),
    [
      `${label}  ${toPrintableLine(toSentence(report.headline))}`,
      ...report.problems
        .filter((problem) => !report.headline.includes(problem))
        .map((text) => indent(toSentence(text))),
      toPrintableLine(formatLabeledLine('report', locate(HUNT_PAGE_FILE))),
      toPrintableLine(formatLabeledLine('reproduce', formatShellCommand(report.command))),
    ],
  ]);
}

function indent(line: string): string {
  return `  ${toPrintableLine(line)}`;
}
