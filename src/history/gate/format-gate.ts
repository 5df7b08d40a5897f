import { formatCount } from '../../check/format.ts';
import { sanitizeStrings } from '../../report/sanitize-strings.ts';
import { formatRenameLines } from '../compare/comparison-summary.ts';
import { excludeCandidateRuns, type GateFinding, type GateResult, type RunSet } from './gate.ts';
import { joinLineBlocks } from '../../report/paint.ts';

const HEADLINES: Readonly<Record<GateResult['outcome'], string>> = {
  'nothing-worse': 'PASS   nothing is worse than the baseline',
  worse: 'WORSE  at least one result is worse than the baseline',
  unknown: 'UNKNOWN  there is not enough evidence to rule out a regression',
};

/**
 * Formats the number and the date of the tested runs and of the baseline runs. The dates let the reader notice that the
 * result is about old runs.
 */
export function formatComparedSets(baseline: RunSet, candidate: RunSet): string {
  const describeRunSet = ({ runs }: RunSet): string => {
    const newest = runs.at(-1)?.startedAt.slice(0, 16).replace('T', ' ');
    return `${formatCount(runs.length, 'run')}${newest === undefined ? '' : `, the newest from ${newest} UTC`}`;
  };
  const effectiveBaseline = excludeCandidateRuns(baseline, candidate);
  const excludedCount = baseline.runs.length - effectiveBaseline.runs.length;
  const note = excludedCount === 0 ? '' : ` (${formatCount(excludedCount, 'run')} from the tested commands left out)`;
  return `tested    ${describeRunSet(candidate)}\nbaseline  ${describeRunSet(effectiveBaseline)}${note}\n`;
}

/**
 * Renders the result of `chaos gate` for a terminal: the outcome, its reasons, the failures that were accepted, and the
 * renamed checks.
 */
export function renderGateText(rawGate: GateResult): string {
  const gate = sanitizeStrings(rawGate);
  const { outcome, worse, unknown, stillFailing, expectedFailures, renamed } = gate;
  const formatFindings = (mark: string, findings: readonly GateFinding[]): string[] =>
    findings.flatMap((finding) => [`${mark} ${formatSubject(finding)}`, `    ${finding.why}`]);
  const formatAcceptedSection = (title: string, findings: readonly GateFinding[]): string[] =>
    findings.length === 0 ? [] : [title, ...formatFindings('~', findings)];
  const unknownTitle = `${formatCount(unknown.length, 'more result is', 'more results are')} unknown:`;
  const blocks = [
    [`${HEADLINES[outcome]}${outcome === 'nothing-worse' ? formatAcceptedFailures(gate) : ''}`],
    formatFindings('✗', worse),
    [...(outcome === 'worse' && unknown.length > 0 ? [unknownTitle] : []), ...formatFindings('?', unknown)],
    formatAcceptedSection('still failing, as in the baseline:', stillFailing),
    formatAcceptedSection('expected failures, which never fail the gate:', expectedFailures),
    formatRenameLines(renamed),
  ];
  return joinLineBlocks(blocks);
}

/** Returns, for example, ' (1 check still fails, as in the baseline; 2 expected failures)'. */
function formatAcceptedFailures({ stillFailing, expectedFailures }: GateResult): string {
  const failing = formatCount(stillFailing.length, 'check still fails', 'checks still fail');
  const parts = [
    ...(stillFailing.length > 0 ? [`${failing}, as in the baseline`] : []),
    ...(expectedFailures.length > 0 ? [formatCount(expectedFailures.length, 'expected failure')] : []),
  ];
  return parts.length === 0 ? '' : ` (${parts.join('; ')})`;
}

/**
 * Formats the subject of a finding. A finding about a whole scenario has a different word order, so that it does not
 * look like a check named "scenario" or "runs".
 */
function formatSubject({ scenario, what }: GateFinding): string {
  if (scenario === '') return what;
  if (what === 'scenario') return `scenario ${scenario}`;
  return what === 'runs' || what === 'baseline' ? `${what} of ${scenario}` : `${scenario}: ${what}`;
}
