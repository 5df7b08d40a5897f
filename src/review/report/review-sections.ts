import { formatCount } from '../../check/format.ts';
import type { AuditSeverity } from '../sampling/assess-failures.ts';
import type { ReportedDifference, ReviewReport } from './review-report.ts';

/** A list in the terminal and in Markdown. */
export interface ReviewSection {
  readonly title: string;
  readonly items: readonly ReviewItem[];
  /** True for background information, which does not decide the outcome. */
  readonly isMinor: boolean;
}

export interface ReviewItem {
  readonly number?: number;
  readonly text: string;
  readonly details: readonly string[];
  readonly scenarioFile?: string | null | undefined;
  readonly reportFile?: string | null;
}

export const CHANGE_TITLES: Readonly<Record<ReportedDifference['change'], string>> = {
  worse: 'Regressions',
  changed: 'Other differences',
  better: 'Improvements',
};

export const SEVERITY_TITLES: Readonly<Record<AuditSeverity, string>> = {
  'single-point': 'Single points of failure',
  'no-recovery': 'Failures without recovery',
  double: 'Critical pairs of failures',
  unknown: 'Failures without a result',
  outage: 'Temporary outages',
  access: 'Access links, which cut off only their own node',
  none: 'Failures without an outage',
};

const MAX_FURTHER_EFFECTS = 3;

export function describeLabs({ labs }: ReviewReport): string {
  return labs.old === undefined ? `Audit of ${labs.new}` : `Review of ${labs.new} against ${labs.old}`;
}

/** Lists the sections that have items, with the most important first. */
export function listSections(report: ReviewReport): readonly ReviewSection[] {
  const toItems = (texts: readonly string[]): ReviewItem[] => texts.map((text) => ({ text, details: [] }));
  const ofChange = (change: ReportedDifference['change']): ReviewSection => ({
    title: CHANGE_TITLES[change],
    items: report.differences.filter((each) => each.change === change).map(toDifferenceItem),
    isMinor: false,
  });
  const ofSeverity = (severity: AuditSeverity, isMinor: boolean): ReviewSection => ({
    title: SEVERITY_TITLES[severity],
    items: report.failures
      .filter((each) => each.severity === severity)
      .map(({ sentence, scenarioFile }) => ({ text: sentence, details: [], scenarioFile })),
    isMinor,
  });
  const problems = report.labProblems.map(({ sentence, ...rest }) => ({ text: sentence, ...rest }));
  return [
    { title: 'Problems with the lab', items: problems, isMinor: false },
    ofChange('worse'),
    ofChange('changed'),
    ofSeverity('single-point', false),
    ofSeverity('no-recovery', false),
    { title: 'Open questions', items: toItems(report.undecided), isMinor: false },
    ofChange('better'),
    ofSeverity('double', true),
    ofSeverity('outage', true),
    ofSeverity('access', true),
    { title: 'Changes to the lab', items: toItems(report.changes), isMinor: true },
  ].filter(({ items }) => items.length > 0);
}

function toDifferenceItem({
  number,
  effects,
  omittedEffectCount,
  scenarioFiles,
  change,
}: ReportedDifference): ReviewItem {
  const [main, ...others] = listEffectSentences(effects);
  const shown = others.slice(0, MAX_FURTHER_EFFECTS);
  const restCount = others.length - shown.length + omittedEffectCount;
  return {
    number,
    text: main ?? '',
    details: [...shown, ...(restCount > 0 ? [`${formatCount(restCount, 'more effect')}.`] : [])],
    scenarioFile: change === 'better' ? scenarioFiles.old : scenarioFiles.new,
  };
}

/** Returns the sentences of a difference, without repeating the start of the first one. */
export function listEffectSentences(effects: ReportedDifference['effects']): readonly string[] {
  return effects.map(({ sentence, situation, change }, index) => {
    const label = change === 'better' && effects[0]?.change !== 'better' ? 'Improvement: ' : '';
    if (index === 0 || situation !== effects[0]?.situation) return `${label}${sentence}`;
    // The rest starts with a noun such as 'traffic', never with a name.
    return `${label}${sentence.slice(`${situation}, `.length).replace(/^./u, (first) => first.toUpperCase())}`;
  });
}
