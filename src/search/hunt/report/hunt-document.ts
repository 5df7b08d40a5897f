import { formatCount, toSentence } from '../../../base/text/format.ts';
import { formatChainLines } from '../../../results/report/chain/format-chain.ts';
import {
  code,
  FILES,
  group,
  link,
  list,
  paragraph,
  section,
  TERMINAL,
} from '../../../results/report/document/document.ts';
import type { Block, DocumentItem, Restricted } from '../../../results/report/document/document.ts';
import type { PageDocument } from '../../../results/report/document/html.ts';
import { formatUtcTime } from '../../../results/report/format-values.ts';
import { HUNT_PAGE_FILE, type HuntReport, type ReportExample, type ReportFinding } from './hunt-report.ts';
import {
  describeAccepted,
  describeCoverage,
  describeFinding,
  describeGoal,
  describeSchedules,
  listUntested,
} from './sentences.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';

/** A terminal shows the start of each list. The HTML page has all entries. */
const MAX_LISTED = 5;
/** Longer lists start folded. */
const MAX_OPEN_ITEMS = 12;

export function describeHunt(report: HuntReport): PageDocument {
  const { outcome, headline, coverage, controlFile } = report;
  const hasRun = report.schedules.total > 0;
  const command = formatShellCommand(report.command);
  const unreached = coverage.unreachedStates.map(({ signal, values }) => `${signal}: ${values.join(', ')}`);
  return {
    kind: 'Hunt',
    headline: {
      title: report.scenario,
      outcome,
      answer: toSentence(headline),
      notes: report.problems.filter((problem) => !headline.includes(problem)).map(toSentence),
      facts: [
        describeSchedules(report),
        ...(controlFile === null ? [] : [`control ${controlFile}`]),
        formatUtcTime(report.startedAt),
      ],
    },
    blocks: [
      group(report.findings.map((finding, index) => describeCard(finding, index === 0, report))),
      listItems('Unconfirmed failures', report.unconfirmed.map(describeExample)),
      // Each goal can decide the outcome, so none is left out.
      section('States that some run must reach', [list(report.goals.map(describeGoal))]),
      listItems('Accepted findings', report.accepted.map(describeAccepted)),
      listItems(
        'Saved by earlier hunts, and left unchanged',
        (report.earlierFiles ?? []).map((file) => ({ text: link(file) })),
      ),
      listItems('Dropped, because the control fails too', report.alsoInControl.map(describeExample)),
      listItems('Inconclusive schedules', report.inconclusive.map(describeExample)),
      listItems(
        'Checks that the hunt did not use',
        report.unusedChecks.map(({ name, reason }) => `"${name}": ${reason}`),
      ),
      hasRun && listItems('Not tested by the systematic pass', listUntested(report)),
      hasRun && listItems('States that no conclusive run reached', unreached),
      section(describeSchedules(report), [hasRun && list(describeCoverage(report))], { layout: 'card', ...TERMINAL }),
      section('Coverage', [list(describeCoverage(report))], FILES),
      section(
        'Faults by kind',
        [paragraph(coverage.kinds.map(({ kind, steps }) => `${kind} ${steps}`).join(', '))],
        FILES,
      ),
      section('Counts that never changed', [paragraph(coverage.constantCounts.join(', '))], FILES),
      listItems(
        'Kinds of fault that the hunt did not use',
        coverage.unusedKinds.map(({ kind, reason }) => `${kind}: ${reason}`),
        FILES,
      ),
      section('Repeat the hunt', [code([command], { language: 'sh' })], FILES),
    ],
    footer: [
      ['report', link(HUNT_PAGE_FILE)],
      ['reproduce', command],
    ],
  };
}

function listItems(title: string, items: readonly (string | DocumentItem)[], options?: Restricted): Block {
  const layout = items.length > MAX_OPEN_ITEMS ? 'folded' : undefined;
  return section(title, [list(items, { limit: MAX_LISTED })], { layout, ...options });
}

function describeCard(finding: ReportFinding, isFirst: boolean, report: HuntReport): Block {
  const { number, sentence, steps, faults = steps, scenarioFile, reportFile, chain, similar, accept } = finding;
  const links = [
    ...(scenarioFile === null
      ? []
      : [link(scenarioFile, { text: `Scenario (${scenarioFile})`, command: ['chaos', 'run'] })]),
    ...(reportFile === null ? [] : [link(reportFile, { text: `Report of finding ${number}` })]),
  ];
  const more = similar.length > 1 ? ` and ${formatCount(similar.length - 1, 'other set')} of faults` : '';
  return section(
    `Finding ${number}. ${toSentence(sentence)}`,
    [
      list(faults, { layout: 'bullets' }),
      paragraph(describeFinding(finding).join(' ')),
      similar.length > 0 && paragraph(`Also found with ${similar[0]}${more}.`, TERMINAL),
      list(
        links.map((text) => ({ text })),
        { layout: 'inline' },
      ),
      listItems('Log messages that no passing schedule has', finding.unusualLogLines ?? []),
      section('Chain of events', [code(formatChainLines(chain ?? undefined))], {
        layout: isFirst ? undefined : 'folded',
        ...FILES,
      }),
      foldSteps(steps),
      foldYaml('Other faults with the same cause', similar),
      describeAcceptance(accept, report),
    ],
    { layout: 'card', id: `finding-${number}` },
  );
}

/** Shows only the keys that the scenario lacks, because YAML allows no key twice. */
function describeAcceptance(
  entries: readonly string[],
  { acceptKeys = ['hunt', 'accept'], findings }: HuntReport,
): Block {
  const place = ["under 'accept'", "under 'hunt'", 'to the scenario'][acceptKeys.length];
  const once = findings.length > 1 ? ' # once for all findings' : '';
  const keys = acceptKeys.map((key) => `${key === 'hunt' ? '' : '  '}${key}:${once}`);
  const lines = [...keys, ...entries.map((entry) => `    - ${entry}`)];
  return foldYaml(`To accept this finding, add this ${place}, with your reason`, lines);
}

function describeExample({ count, reason, steps, scenarioFile }: ReportExample): DocumentItem {
  return {
    text: [`${count} × ${reason}`, scenarioFile === null ? '' : [' (', link(scenarioFile), ')']],
    blocks: [foldSteps(steps)],
  };
}

function foldSteps(steps: readonly string[]): Block {
  return foldYaml(
    'Timeline as YAML',
    steps.map((step) => `- ${step}`),
  );
}

function foldYaml(title: string, lines: readonly string[]): Block {
  return section(title, [code(lines, { language: 'yaml' })], { layout: 'folded', ...FILES });
}
