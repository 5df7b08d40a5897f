import { decide, type Finding } from '../../check/decide.ts';
import { formatCount } from '../../check/format.ts';
import type { Coverage } from '../coverage.ts';
import type { Triage } from '../findings/triage.ts';
import type { HuntReport } from './hunt-report.ts';

interface HuntEvidence {
  readonly coverage: Coverage;
  readonly triage: Triage;
  /** The reasons why the hunt ended early. */
  readonly problems: readonly string[];
  readonly lacksChecks: boolean;
}

type HuntCause =
  | { readonly type: 'counted' }
  | { readonly type: 'problem'; readonly text: string }
  | { readonly type: 'unreached'; readonly name: string };

const CONDITIONS = ['finished', 'has-checks', 'confirmed', 'conclusive', 'decided'] as const;

/** A hunt passes only if it has tested every check, has met every goal, and has seen nothing that it cannot explain. */
export function decideHunt(
  { schedules, findings, checks, goals }: Pick<HuntReport, 'schedules' | 'findings' | 'checks' | 'goals'>,
  { coverage: { undecidedReasons }, triage, problems: stops, lacksChecks }: HuntEvidence,
): Pick<HuntReport, 'outcome' | 'headline' | 'problems'> {
  const required = goals.filter(({ type }) => type !== 'optional-assertion');
  const claims = [
    'no-findings',
    ...CONDITIONS,
    ...checks.map(({ name }) => `check:${name}`),
    ...required.map(({ type, name }) => `${type}:${name}`),
  ].map((id) => ({ id }));
  const count = (claim: string, verdict: 'pass' | 'fail'): Finding<HuntCause> => ({
    claim,
    verdict,
    cause: { type: 'counted' },
  });
  const demand = (claim: string, isMet: boolean, text: string): Finding<HuntCause> =>
    isMet ? count(claim, 'pass') : { claim, verdict: 'inconclusive', cause: { type: 'problem', text } };
  const conditions: Record<(typeof CONDITIONS)[number], readonly [isMet: boolean, problem: string]> = {
    finished: [schedules.total + stops.length + findings.length > 0, 'no schedule ran in the given time'],
    'has-checks': [!lacksChecks, "the hunt has no usable check in 'expect' or 'settled'"],
    confirmed: [
      triage.unconfirmed.length === 0,
      `${formatCount(triage.unconfirmed.length, 'failure')} in inconclusive runs could not be confirmed`,
    ],
    conclusive: [schedules.inconclusive * 2 <= schedules.total, 'most schedules were inconclusive'],
    decided: [
      undecidedReasons.length === 0,
      `${formatCount(undecidedReasons.length, 'run')} had no verdict although the faults worked: ${undecidedReasons[0] ?? ''}`,
    ],
  };
  // Without a conclusive run, the checks and states have no evidence. One of the conditions says why.
  const hasEvidence = schedules.total > schedules.inconclusive;
  const evidence = [
    count('no-findings', findings.length === 0 ? 'pass' : 'fail'),
    ...stops.map((text) => demand('finished', false, text)),
    ...CONDITIONS.map((id) => demand(id, ...conditions[id])),
    ...(hasEvidence ? checks : []).map(({ name, evaluated }) =>
      demand(`check:${name}`, evaluated > 0, `"${name}" could not be evaluated in any schedule`),
    ),
    ...required.flatMap(({ type, name, count: runs }): Finding<HuntCause> | [] => {
      const claim = `${type}:${name}`;
      if (type === 'assertion' || runs > 0) return demand(claim, runs > 0, `no run satisfied the assertion "${name}"`);
      return hasEvidence && stops.length === 0 ? { claim, verdict: 'fail', cause: { type: 'unreached', name } } : [];
    }),
  ];
  const problems = evidence.flatMap(({ cause }) => (cause.type === 'problem' ? cause.text : []));
  const unreached = evidence.flatMap(({ cause }) => (cause.type === 'unreached' ? `"${cause.name}"` : []));
  const { verdict, decisive } = decide(claims, evidence);
  const found = `${findings.length === 0 ? 'No findings' : formatCount(findings.length, 'finding')} in ${formatCount(schedules.total, 'schedule')}`;
  if (decisive === undefined || decisive.claim.id === 'no-findings')
    return { outcome: verdict, headline: found, problems };
  const objection =
    verdict === 'fail' ? `no run reached ${unreached.join(', ')}` : (problems[0] ?? 'no schedule had a result');
  return { outcome: verdict, headline: `${found}, but ${objection}`, problems };
}
