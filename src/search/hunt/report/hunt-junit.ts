import { toSentence } from '../../../base/text/format.ts';
import { unique } from '../../../base/collections/lists.ts';
import { formatChainLines } from '../../../results/report/chain/format-chain.ts';
import { renderJunit, type PlainJunitCase } from '../../../results/report/junit.ts';
import { HUNT_PAGE_FILE, type HuntReport, type ReportFinding, type ReportGoal } from './hunt-report.ts';
import { describeAccepted, describeCoverage, describeFinding, describeGoal, describeSchedules } from './sentences.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';

/**
 * Renders a hunt as JUnit XML. There is one case per check instead of one per finding, so that the names stay the same
 * from night to night.
 * @param locate returns the path of a file in the hunt's directory
 */
export function renderHuntJunit(report: HuntReport, locate: (name: string) => string): string {
  const { findings, problems, checks } = report;
  const huntCase: PlainJunitCase = {
    name: 'hunt',
    result: problems.length > 0 ? 'error' : 'passed',
    message: toSentence(problems[0] ?? report.headline),
    details: [
      ...problems.slice(1),
      describeSchedules(report),
      ...describeCoverage(report),
      ...report.accepted.map((entry) => `accepted: ${describeAccepted(entry)}`),
      `report: ${locate(HUNT_PAGE_FILE)}`,
    ],
  };
  const toCheckCase = (name: string): PlainJunitCase => {
    const failed = findings.filter((finding) => finding.checks.includes(name));
    const details = failed.flatMap((finding) => formatFinding(finding, locate));
    if (failed[0] !== undefined) return { name, result: 'failure', message: toSentence(failed[0].sentence), details };
    const evaluated = checks.find((check) => check.name === name)?.evaluated ?? 0;
    const message = `No findings. Evaluated in ${evaluated} of ${report.schedules.total} schedules.`;
    return { name, result: evaluated > 0 ? 'passed' : 'error', message, details };
  };
  const names = unique([...checks.map(({ name }) => name), ...findings.flatMap((finding) => finding.checks)]);
  const unusedCases = report.unusedChecks.map(({ name, reason }): PlainJunitCase => ({
    name,
    result: 'skipped',
    message: `Not used: ${reason}.`,
    details: [],
  }));
  const suite = {
    name: `${report.scenario} (hunt)`,
    file: report.file,
    seconds: report.wallMs / 1000,
    properties: { seed: String(report.seed), outcome: report.outcome, command: formatShellCommand(report.command) },
    cases: [
      huntCase,
      ...names.map(toCheckCase),
      ...report.goals.map((goal) => toGoalCase(goal, report)),
      ...unusedCases,
    ],
  };
  return renderJunit([{ suite }]);
}

function toGoalCase(goal: ReportGoal, { outcome }: HuntReport): PlainJunitCase {
  const reached = outcome === 'fail' ? 'failure' : 'error';
  const unmet = ({ reached, assertion: 'error', 'optional-assertion': 'skipped' } as const)[goal.type];
  const name = goal.type === 'reached' ? goal.name : `${goal.name} (reached)`;
  return { name, result: goal.count > 0 ? 'passed' : unmet, message: describeGoal(goal), details: [] };
}

function formatFinding(finding: ReportFinding, locate: (name: string) => string): readonly string[] {
  const { number, sentence, steps, scenarioFile, reportFile, chain } = finding;
  return [
    '',
    `Finding ${number}. ${toSentence(sentence)}`,
    ...steps.map((step) => `- ${step}`),
    ...describeFinding(finding),
    ...(scenarioFile === null ? [] : [`scenario: ${locate(scenarioFile)}`]),
    ...(reportFile === null ? [] : [`report: ${locate(reportFile)}`]),
    ...formatChainLines(chain ?? undefined),
  ];
}
