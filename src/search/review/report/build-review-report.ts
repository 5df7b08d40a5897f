import { decide, type Claim, type Decision, type Finding } from '../../../results/check/decide.ts';
import type { Verdict } from '../../../results/check/result.ts';
import { formatCount, formatList, toSentence } from '../../../base/text/format.ts';
import { formatMs } from '../../../results/report/format-values.ts';
import { isDaemonPackage } from '../../../results/report/html/daemon-packages.ts';
import { maxOf, unique } from '../../../base/collections/lists.ts';
import { SETUP_HINT_KEY } from '../../../model/topology/topology.ts';
import { listHolders } from '../lab/survey.ts';
import type { Review, ReviewSetup } from '../review.ts';
import { FAILING_SEVERITIES } from '../sampling/assess-failures.ts';
import { listSides } from '../sides.ts';
import { buildAudit } from './build-audit.ts';
import { buildDifferences, type SaveScenario } from './build-differences.ts';
import { describeCoverage, describeProgress, listAdvice } from './describe-coverage.ts';
import { describeUntested } from './describe-untested.ts';
import { abbreviate, listChanges } from './list-changes.ts';
import {
  getTemporaryMs,
  REVIEW_SCHEMA,
  type AuditedFailure,
  type LabProblem,
  type ReviewFindings,
  type ReviewHeader,
  type ReviewReport,
} from './review-report.ts';

export interface ReportInputs {
  readonly header: ReviewHeader;
  /** The reason why the review ended early. */
  readonly problem: string | undefined;
  readonly allowsRemovedNodes: boolean;
  readonly untestedChanges: readonly string[];
  readonly save: SaveScenario;
}

/** Builds the report from the samples so far. A review passes only if every case has a result. */
export function buildReviewReport(review: Review, inputs: ReportInputs): ReviewReport {
  const { setup, topologies } = review;
  const isAudit = topologies.old === undefined;
  const startup = describeStartup(review, isAudit);
  const build = (known: ReviewSetup): Partial<ReviewFindings> =>
    isAudit ? buildAudit(review, known, inputs.save) : buildDifferences(review, known.timing, inputs.save);
  const { differences = [], failures = [], undecided = [] } = setup === undefined ? {} : build(setup);
  const reported: ReviewFindings = {
    labProblems: [...startup.labProblems, ...listLostAddresses(setup)],
    undecided: [
      ...(inputs.problem === undefined ? listGaps(review, inputs) : [toSentence(inputs.problem)]),
      ...inputs.untestedChanges,
      ...startup.undecided,
      ...undecided,
    ],
    changes: setup === undefined ? [] : listChanges(setup, review.cases),
    differences,
    failures,
  };
  const { verdict: outcome, rulings } = decideReview(review, reported);
  // A known gap explains why cases have no result. Otherwise, name them.
  const unexplained = rulings.flatMap(({ claim, finding }) =>
    finding === undefined && reported.undecided.length === 0 && outcome === 'inconclusive'
      ? `The review has no result for ${claim.name}.`
      : [],
  );
  const findings = { ...reported, undecided: [...reported.undecided, ...unexplained] };
  const describeWork = inputs.problem === undefined ? describeCoverage : describeProgress;
  return {
    schema: REVIEW_SCHEMA,
    mode: isAudit ? 'audit' : 'comparison',
    outcome,
    headline: formatHeadline(findings, outcome, review) + warnOfLostPaths(failures),
    ...inputs.header,
    ...findings,
    coverage: setup === undefined ? [] : describeWork(review, setup),
    advice: setup === undefined ? [] : listAdvice(review, setup, failures),
    ...(isAudit &&
      setup && {
        untested: describeUntested(review, setup, failures),
        versions: selectVersions(setup),
        maxOutageMs: review.settings.maxOutageMs,
      }),
  };
}

/** A run also records the versions of tools, which do not explain a result. */
function selectVersions({ surveys }: ReviewSetup): Readonly<Record<string, string>> {
  const { versions, chaosVersion } = surveys.new!;
  const daemons = Object.entries(versions).filter(([name]) => isDaemonPackage(name));
  const all = [...daemons, ['kernel', versions['kernel']], ['chaos', chaosVersion]] as const;
  return Object.fromEntries(all.flatMap(([name, version]) => (version === undefined ? [] : [[name, version]])));
}

function warnOfLostPaths(failures: readonly AuditedFailure[]): string {
  const { length } = failures.filter(({ lostPathSentence }) => lostPathSentence !== undefined);
  return length === 0 ? '' : ` Warning: an equal-cost path did not return after ${formatCount(length, 'repair')}.`;
}

/** A review must show that each lab works, that no question is open, and that each case has had all its rounds. */
function decideReview(
  { setup, cases }: Review,
  { labProblems, differences, failures, undecided }: ReviewFindings,
): Decision<Claim & { readonly name: string }, null> {
  const toFindings = (verdict: Verdict, ids: readonly string[]): Finding<null>[] =>
    ids.map((claim) => ({ claim, verdict, cause: null }));
  const finished = cases.filter(({ rounds, plannedRounds }) => rounds > 0 && rounds >= plannedRounds);
  const failed = [
    ...differences.filter(({ change }) => change !== 'better'),
    ...failures.filter(({ severity }) => FAILING_SEVERITIES.includes(severity)),
  ];
  return decide(
    [
      { id: 'lab', name: 'the start of the lab' },
      { id: 'coverage', name: 'any case' },
      ...cases.map(({ reviewCase: { id } }) => ({ id: `case:${id}`, name: `the case '${id}'` })),
    ],
    [
      ...toFindings('pass', setup === undefined ? [] : ['lab']),
      ...toFindings(
        'pass',
        finished.flatMap(({ reviewCase }) => ['coverage', `case:${reviewCase.id}`]),
      ),
      ...toFindings('inconclusive', undecided.length > 0 ? ['coverage'] : []),
      ...toFindings('fail', labProblems.length > 0 ? ['lab'] : []),
      ...toFindings(
        'fail',
        failed.map((each) => `case:${each.case}`),
      ),
    ],
  );
}

function describeStartup({ unready }: Review, isAudit: boolean): Pick<ReviewFindings, 'labProblems' | 'undecided'> {
  const labs = listSides(unready).map(([side, lab]) => ({ ...lab, name: isAudit ? 'The lab' : `The ${side} lab` }));
  return {
    labProblems: labs
      .filter(({ isFinding }) => isFinding)
      .map(({ name, reason, details, reportFile }) => ({
        sentence: toSentence(`${name} never became ready: ${reason}`),
        details,
        reportFile,
      })),
    undecided: labs
      .filter(({ isFinding }) => !isFinding)
      .map(
        ({ name, reason, reportFile }) => `${name} gives no result without failures: ${reason} (see ${reportFile}).`,
      ),
  };
}

function listLostAddresses(setup: ReviewSetup | undefined): readonly LabProblem[] {
  const survey = setup?.surveys.new;
  if (setup === undefined || survey === undefined) return [];
  return setup.traffic.lost
    .filter(({ node }) => node.names.new !== undefined)
    .map(({ node, addresses: { old: address = '' } }) => {
      const holders = listHolders(survey, address);
      const sentence = holders.includes(node.name)
        ? `Address ${address} is now on ${abbreviate(holders)}. Before, it was only on ${node.name}.`
        : `Node ${node.name} no longer has the address ${address} or a replacement, so traffic to it is lost.`;
      return { sentence, details: [], reportFile: null };
    });
}

/** Lists the parts of the lab about which the review has learned nothing. */
function listGaps(
  { setup, followed, unreached, crossings, cases, settings, topologies }: Review,
  { allowsRemovedNodes }: ReportInputs,
): readonly string[] {
  if (setup === undefined) return [];
  const { lost, endpoints, unaddressed } = setup.traffic;
  const removed = unique(lost.flatMap(({ node }) => (node.names.new === undefined ? node.name : [])));
  const used = new Set([...endpoints, ...lost].flatMap(({ node }) => listSides(node.names).map(([, name]) => name)));
  const unused = settings.endpoints.filter((name) => !used.has(name));
  const [steadyProblem] = (cases[0]?.reviewCase.samples.new ?? []).flatMap(({ problem }) => problem ?? []);
  const reason =
    steadyProblem ??
    (endpoints.length === 0
      ? 'fewer than two nodes have an IP address of their own'
      : 'no test traffic gets through without failures');
  const hasTraffic = followed.some(({ type }) => type === 'traffic');
  const missed = cases.flatMap((each) =>
    crossings.isMissed(each) ? `link ${each.failure!.parts[0]!.element.name}` : [],
  );
  const { maxOutageMs = Infinity } = settings;
  const gaps = [
    followed.length === 0 && `No failure was tried, because ${reason}.`,
    followed.length > 0 &&
      endpoints.length > 0 &&
      !hasTraffic &&
      `The effect of failures on traffic is unknown, because ${reason}.`,
    hasTraffic &&
      unreached.length > 0 &&
      `The traffic of ${abbreviate(unreached)} was not fully tested, because it reaches no other host even without failures. Repair the lab, or choose other nodes with --endpoint.`,
    followed.length > 0 &&
      unaddressed.length > 0 &&
      `No traffic was sent to ${abbreviate(unaddressed)}. Give each host an IP address of its own, or choose other nodes with --endpoint.`,
    followed.length > 0 &&
      cases.every(({ failure }) => failure === undefined) &&
      'The lab has no failure of the chosen kinds.',
    missed.length > 0 &&
      `No flow lost a packet in a silent failure of ${abbreviate(missed)}, so the flows may have taken other equal-cost paths or bond members in every round. Add endpoints, raise --rate, let a bond hash by ports, or remove a fixed fib_multipath_hash_seed from the lab.`,
    hasTraffic &&
      1000 / setup.rate > maxOutageMs &&
      `The flows send only every ${formatMs(1000 / setup.rate)}, so they can miss an outage over the limit. Choose fewer nodes with --endpoint.`,
    ...cases.map(
      ({ reviewCase, longFailure }) =>
        longFailure?.problem !== undefined &&
        `It is unknown whether the outage in ${reviewCase.id} is permanent, because a longer failure has no result: ${toSentence(longFailure.problem)}`,
    ),
    unused.length > 0 &&
      `No traffic was sent to ${abbreviate(unused)}. An endpoint needs an IP address of its own in each lab.`,
    removed.length > 0 &&
      !allowsRemovedNodes &&
      `Traffic to ${abbreviate(removed)} cannot be compared, because the new lab has no such node. To accept that, use --allow-removed.`,
  ];
  const hint = topologies.new?.notHonoured.find(({ key }) => key === SETUP_HINT_KEY);
  const isUnconfigured = !hasTraffic || unreached.length + unaddressed.length > 0;
  const advice = hint !== undefined && isUnconfigured ? ` The script ${hint.message}.` : '';
  return gaps.filter((gap) => gap !== false).map((gap, index) => (index === 0 ? gap + advice : gap));
}

function formatHeadline(
  findings: ReviewFindings,
  outcome: ReviewReport['outcome'],
  { topologies, cases, settings: { maxOutageMs } }: Review,
): string {
  const { labProblems, differences, failures, undecided } = findings;
  const tooLong = failures.filter(({ severity }) => severity === 'over-limit');
  const limit = `the limit of ${formatMs(maxOutageMs ?? 0)}`;
  const count = (items: readonly unknown[], noun: string): readonly string[] =>
    items.length === 0 ? [] : [formatCount(items.length, noun)];
  const ofChange = (change: string): readonly unknown[] => differences.filter((each) => each.change === change);
  const singlePoints = unique(
    failures.flatMap(({ severity, parts }) =>
      severity === 'single-point' ? parts.map(({ kind, name }) => `${kind === 'node-stop'} ${name}`) : [],
    ),
  );
  const parts = [
    ...count(ofChange('worse'), 'regression'),
    ...count(ofChange('changed'), ofChange('worse').length > 0 ? 'other difference' : 'difference'),
    ...count(ofChange('better'), 'improvement'),
    ...count(singlePoints, 'single point').map((text) => `${text} of failure`),
    ...count(
      failures.filter(({ severity }) => severity === 'no-recovery'),
      'failure',
    ).map((text) => `${text} without recovery`),
    ...count(tooLong, 'failure').map((text) => `${text} over ${limit}`),
    ...count(
      failures.filter(({ severity }) => severity === 'double'),
      'critical pair',
    ),
  ];
  if (labProblems[0] !== undefined) {
    return `${labProblems[0].sentence}${parts.length === 0 ? '' : ` Also found ${formatList(parts)}.`}`;
  }
  if (outcome === 'fail') {
    const unknownCount = failures.filter(({ severity }) => severity === 'unknown').length;
    const unknown = unknownCount === 0 ? '' : ` ${formatCount(unknownCount, 'failure is', 'failures are')} undecided.`;
    return `Found ${formatList(parts)}.${tooLong.length > 0 ? describeLongestOutage(failures) : ''}${unknown}`;
  }
  if (outcome === 'inconclusive')
    return undecided.length === 1 ? (undecided[0] ?? '') : `${undecided.length} questions remain open.`;
  const ofAudit = ['no single point of failure', ...(maxOutageMs === undefined ? [] : [`no outage over ${limit}`])];
  const nothing = topologies.old === undefined ? ofAudit : [parts.length > 0 ? 'no regression' : 'no difference'];
  const unjudgedCount = failures.filter(({ isUnjudged }) => isUnjudged).length;
  const judgedCount = cases.filter(({ failure }) => failure !== undefined).length - unjudgedCount;
  const unjudged =
    unjudgedCount === 0
      ? ''
      : ` ${formatCount(unjudgedCount, 'more failure leaves', 'more failures leave')} no traffic to judge.`;
  return `Found ${formatList([...parts, ...nothing])} in ${formatCount(judgedCount, 'failure')}${describeAccessLinks(failures)}.${describeLongestOutage(failures)}${unjudged}`;
}

/** An audit must not hide the outages that it tolerates. */
function describeAccessLinks(failures: readonly AuditedFailure[]): string {
  const { length } = unique(failures.flatMap(({ severity, parts }) => (severity === 'access' ? parts[0]?.name : [])));
  return length === 0
    ? ''
    : `, except for ${formatCount(length, 'access link that cuts off its own node', 'access links that each cut off their own node')}`;
}

/** The limit does not apply to pairs, so the headline leaves their outages out. */
function describeLongestOutage(failures: readonly AuditedFailure[]): string {
  const decided = failures.filter(({ parts, severity }) => parts.length === 1 && severity !== 'unknown');
  const longestMs = maxOf([0, ...decided.map(getTemporaryMs)]);
  return longestMs > 0 ? ` The longest temporary outage is ${formatMs(longestMs)}.` : '';
}
