import { formatShellCommand, OUTCOME_LABELS } from '../../report/format-values.ts';
import { formatLabeledLine, joinLineBlocks, OUTCOME_STYLES, toPrintableLine, type Paint } from '../../report/paint.ts';
import { REVIEW_MARKDOWN_FILE, REVIEW_PAGE_FILE, type ReviewReport } from './review-report.ts';
import { listSections, type ReviewItem, type ReviewSection } from './review-sections.ts';

/** The terminal shows the start of each list. The HTML page has all entries. */
const MAX_ITEMS = { major: 20, minor: 6 };

/**
 * Renders a review for the terminal. The outcome comes last, where it stays on the screen.
 * @param locate returns the path of a file in the review's directory
 */
export function renderReviewText(report: ReviewReport, locate: (name: string) => string, paint: Paint): string {
  const formatItem = ({ number, text, details, scenarioFile, reportFile }: ReviewItem): readonly string[] => {
    const lines = [
      ...details,
      ...(scenarioFile ? [formatShellCommand(['chaos', 'run', locate(scenarioFile)])] : []),
      ...(reportFile ? [locate(reportFile)] : []),
    ];
    const marker = number === undefined ? '-' : `${number}.`;
    return [`  ${marker} ${text}`, ...lines.map((line) => `${' '.repeat(marker.length + 3)}${line}`)];
  };
  const formatSection = ({ title, items, isMinor }: ReviewSection): readonly string[] => {
    const shown = items.slice(0, isMinor ? MAX_ITEMS.minor : MAX_ITEMS.major);
    const rest = items.length > shown.length ? [`  and ${items.length - shown.length} more`] : [];
    return [paint('bold', title), ...shown.flatMap(formatItem).map(toPrintableLine), ...rest];
  };
  const isInHeadline = ({ items }: ReviewSection): boolean =>
    items.length === 1 && items[0]?.text === report.headline && !items[0].reportFile;
  const label = paint(OUTCOME_STYLES[report.outcome], OUTCOME_LABELS[report.outcome].toUpperCase());
  return joinLineBlocks([
    report.coverage.map((sentence) => paint('dim', toPrintableLine(sentence))),
    ...listSections(report)
      .filter((section) => !isInHeadline(section))
      .toReversed()
      .map(formatSection),
    [
      `${label}  ${toPrintableLine(report.headline)}`,
      toPrintableLine(formatLabeledLine('report', locate(REVIEW_PAGE_FILE))),
      toPrintableLine(formatLabeledLine('markdown', locate(REVIEW_MARKDOWN_FILE))),
    ],
  ]);
}
