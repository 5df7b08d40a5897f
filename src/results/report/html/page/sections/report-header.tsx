import type { ComponentChildren } from 'preact';
import { formatKernelAndClock, formatRunSpeed } from '../../../format-values.ts';
import { listResultSentences } from '../../../run-headline.ts';
import { formatResultLabel } from '../../result-label.ts';
import { findDashboardHref } from '../controls/find-dashboard.ts';
import { Header } from '../controls/header.tsx';
import { data } from '../state/state.ts';
import { VERIFICATION_LABELS, withNonBreakingUnits } from '../controls/labels.ts';

/** Matches the notes about a setup error that did not change the result. */
const SETUP_ERROR_NOTE = /continued after an error: |\(allowed by may-fail\): /u;
const MAX_SETUP_NOTES = 3;

/** Shows the run's result as a sentence, with three tiles: fault verification, host and cleanup. */
export function ReportHeader() {
  const { report } = data;
  const { run, verdict } = report;
  const [answer, ...notes] = listResultSentences(report).map((text) =>
    withNonBreakingUnits(text === verdict.judgement ? toSentenceKeepingNames(text) : `${stripPeriod(text)}.`),
  );
  return (
    <Header
      kind={`Run ${run.id}`}
      dashboardHref={findDashboardHref()}
      title={run.scenario}
      outcome={verdict.outcome}
      label={formatResultLabel(data)}
      about={run.about}
      answer={answer}
      notes={[...notes, ...report.notes.filter((note) => SETUP_ERROR_NOTE.test(note)).slice(0, MAX_SETUP_NOTES)]}
      facts={[
        withNonBreakingUnits(formatRunSpeed(run)),
        formatKernelAndClock(run),
        `seed ${run.seed}`,
        ...(run.variant.length > 0 ? [run.variant.join(', ')] : []),
        ...(run.noFaults ? ['control run, no faults'] : []),
      ]}
    >
      {verdict.details.length > 0 && (
        <pre class="details" tabIndex={0}>
          {verdict.details.join('\n')}
        </pre>
      )}
      {data.isInProgress !== true && <ResultTiles />}
      <RunProblemList />
    </Header>
  );
}

function ResultTiles() {
  const { dose, host, clean } = data.report;
  return (
    <dl class="axes">
      <ResultTile name="Fault verification" outcome={dose.outcome}>
        {VERIFICATION_LABELS[dose.outcome]}
      </ResultTile>
      <ResultTile name="Host" outcome={host.outcome}>
        {HOST_LABELS[host.outcome]}
      </ResultTile>
      <ResultTile name="Cleanup" outcome={clean.outcome}>
        {CLEANUP_LABELS[clean.outcome]}
      </ResultTile>
    </dl>
  );
}

const HOST_LABELS = {
  valid: 'fast enough',
  spoiled: 'too slow',
  unknown: 'not monitored',
} as const;
const CLEANUP_LABELS = { clean: 'OK', 'not-clean': 'failed', unknown: 'not verified' } as const;

const TONE_BY_OUTCOME: Readonly<Record<string, 'good' | 'bad' | 'unsure' | 'quiet'>> = {
  delivered: 'good',
  valid: 'good',
  clean: 'good',
  'not-clean': 'bad',
  'not-delivered': 'unsure',
  spoiled: 'unsure',
};

interface ResultTileProps {
  readonly name: string;
  readonly outcome: string;
  readonly children: ComponentChildren;
}

function ResultTile({ name, outcome, children }: ResultTileProps) {
  return (
    <div class={`axis ${TONE_BY_OUTCOME[outcome] ?? 'quiet'}`}>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

function RunProblemList() {
  const { report } = data;
  const problems = [...report.dose.problems, ...report.host.problems, ...report.clean.left];
  if (problems.length === 0) return null;
  return (
    <ul class="problems">
      {problems.map((problem) => (
        <li key={problem}>{problem}</li>
      ))}
    </ul>
  );
}

/** Capitalizes the text and adds a period. A name from the lab or the scenario keeps its case. */
function toSentenceKeepingNames(text: string): string {
  const [word = ''] = text.split(/[ :,]/u, 1);
  const isName =
    !/^[a-z]+$/u.test(word) ||
    data.network.nodes.some(({ name }) => name === word) ||
    data.steps.some(({ id }) => id === word);
  return `${isName ? text.charAt(0) : text.charAt(0).toUpperCase()}${stripPeriod(text.slice(1))}.`;
}

function stripPeriod(sentence: string): string {
  return sentence.replace(/[.]$/u, '');
}
