import { formatCount, formatList, formatPercent } from '../../../base/text/format.ts';
import { maxOf, minOf, sumBy, unique } from '../../../base/collections/lists.ts';
import { formatMs } from '../../../results/report/format-values.ts';
import { getIndicatorKey } from '../lab/indicators.ts';
import type { Review, ReviewSetup } from '../review.ts';
import { getToleratedOutageMs, toBadness } from '../sampling/judge.ts';
import { getSideKey, getValue, listReviewedValues, type CaseSample } from '../sampling/sample.ts';
import type { ScheduledCase } from '../sampling/scheduled-case.ts';
import { abbreviate } from './list-changes.ts';
import type { AuditedFailure } from './review-report.ts';
import { describeResolution, formatOutage } from './sentences.ts';

/** Says how far a review got before it ended early. */
export function describeProgress({ cases }: Review): readonly string[] {
  const failures = cases.filter(({ failure }) => failure !== undefined);
  const triedCount = failures.filter(({ reviewCase }) => reviewCase.samples.new.length > 0).length;
  return failures.length === 0
    ? []
    : [`Tried ${triedCount} of ${formatCount(failures.length, 'failure')} at least once.`];
}

export function describeOmitted({ traffic: { omitted } }: ReviewSetup): string | false {
  return omitted.length > 0 && `The lab is large, so no traffic was sent to ${abbreviate(omitted)}.`;
}

/** Lists the cases in which no lab has failed over, even in a long failure. */
function listEndlessCases(cases: readonly ScheduledCase[]): readonly ScheduledCase[] {
  return cases.filter(({ longFailure, reviewCase: { sides } }) =>
    sides.every((side) => longFailure?.permanentKeys.some((key) => key.startsWith(getSideKey(side, '')))),
  );
}

/** Names the options that would remove a limit of the result. */
export function listAdvice(
  { cases }: Review,
  setup: ReviewSetup,
  failures: readonly AuditedFailure[],
): readonly string[] {
  const sentences = [
    failures.some(({ severity, outage }) => severity === 'unknown' && outage !== 0) &&
      'To decide an outage that is close to the limit, raise --rate. Other seeds (--moments) may give a longer outage.',
    listEndlessCases(cases).length > 0 &&
      'If a failover has an even slower timer than the longest failure, raise --hold.',
    setup.traffic.omitted.length > 0 && 'To send traffic to other nodes, choose them with --endpoint.',
  ];
  return sentences.filter((sentence) => sentence !== false);
}

/** Describes the failures and traffic that a review has tested, and the parts of the lab that it has skipped. */
export function describeCoverage(
  { cases, followed, unfollowed, settings, topologies }: Review,
  setup: ReviewSetup,
): readonly string[] {
  const { timing, rate, largePacketBytes } = setup;
  const isAudit = topologies.old === undefined;
  const rounds = cases.flatMap((each) => (each.failure === undefined ? [] : each.rounds));
  const [fewest, most] = [minOf(rounds), maxOf(rounds)];
  const largeCount = followed.filter(({ packetBytes }) => packetBytes !== undefined).length;
  const small = followed.filter(({ type, packetBytes }) => type === 'traffic' && packetBytes === undefined);
  const routerCount = small.filter(({ isBetweenRouters }) => isBetweenRouters).length;
  const flowCount = sumBy(small, ({ isBetweenRouters, spread }) =>
    isBetweenRouters === true ? 0 : (spread?.flowCount ?? 1),
  );
  const hosts = setup.traffic.endpoints.filter(({ isRouter }) => !isRouter || !setup.leadsWithHosts);
  const users = unique(hosts.map(({ node }) => node.name));
  const services = unique(followed.flatMap(({ type, subject }) => (type === 'traffic' ? [] : subject)));
  const scenarios = cases.flatMap(({ scenario }) => scenario?.label ?? []);
  const range = fewest === most ? most : `${fewest} to ${most}`;
  const extended = cases.flatMap((each) =>
    each.timing ? `${each.reviewCase.id} (${formatOutage(each.timing.holdMs)})` : [],
  );
  const wasSearched = cases.some(({ reviewCase }) => reviewCase.samples.new.some(({ search }) => search !== undefined));
  const atWorst = wasSearched ? ', at the worst moment that the search found' : '';
  const earlyEnd =
    timing.restoredMs < timing.recoveryMs
      ? `, or until the lab has been back to normal for ${formatOutage(timing.restoredMs)}`
      : '';
  const endless = listEndlessCases(cases);
  const flows = [
    ...(flowCount === 0 ? [] : [`${formatCount(flowCount, 'flow')} at ${formatCount(rate, 'packet')} per second`]),
    ...(largeCount === 0 ? [] : [`${formatCount(largeCount, 'flow')} with packets of ${largePacketBytes} bytes`]),
    ...(routerCount === 0 ? [] : [`${formatCount(routerCount, 'flow')} between routers`]),
  ];
  const isStuck = (samples: readonly CaseSample[]): boolean =>
    samples.some(({ readings }) =>
      [...readings.values()].some(({ of, value }) => of.phase === 'recovery' && value === Infinity),
    );
  const stuck = cases.flatMap(({ reviewCase: { id, samples } }) =>
    isStuck(samples.old) && isStuck(samples.new) ? id : [],
  );
  const listFailing = (samples: readonly CaseSample[]): readonly string[] =>
    samples.flatMap(({ readings }) =>
      [...readings.values()].flatMap(({ of, value }) => (of.problem === 'failing' && value === 1 ? of.subject : [])),
    );
  const failing = cases.flatMap(({ reviewCase: { id, samples } }) =>
    unique(listFailing(samples.new)).flatMap((check) =>
      listFailing(samples.old).includes(check) ? `${check} (${id})` : [],
    ),
  );
  const coarse = cases.flatMap(({ scenario, reviewCase: { id, samples } }) =>
    listReviewedValues(scenario === undefined ? [] : [...samples.old, ...samples.new]).flatMap((of) => {
      const worst = maxOf(
        samples.old.flatMap((sample) => getValue(sample, of) ?? []).map((value) => toBadness(value, of)),
      );
      const isCoarse = of.type === 'measure' && of.resolution > settings.tolerance * Math.abs(worst);
      return isCoarse ? `${of.subject} (${id}, ${describeResolution(of)})` : [];
    }),
  );
  const sentences = [
    rounds.length > 0 &&
      `Tried ${formatCount(rounds.length, 'failure')} with ${range} ${most === 1 ? 'seed' : 'seeds'}. A failure lasts ${formatOutage(timing.holdMs)}, and the recovery is observed for ${formatOutage(timing.recoveryMs)}${earlyEnd}.`,
    extended.length > 0 && `These failures lasted longer, because their failover is slow: ${abbreviate(extended)}.`,
    endless.length > 0 &&
      `${isAudit ? 'The lab did not fail' : 'Neither lab failed'} over within ${formatOutage(endless[0]!.longFailure!.holdMs)} in ${abbreviate(endless.map(({ reviewCase }) => reviewCase.id))}, although other cables lead around the failure.`,
    flows.length > 0 && `Sent ${formatList(flows)}.`,
    isAudit && users.length > 0 && `The traffic of ${abbreviate(users)} decides the result.`,
    services.length > 0 && `Monitored the availability of ${abbreviate(services)}.`,
    scenarios.length > 0 && `Also compared the checks and measures of ${abbreviate(scenarios)}.`,
    coarse.length > 0 && `A change above the tolerance can go unnoticed in ${abbreviate(coarse)}.`,
    !isAudit &&
      unfollowed.length > 0 &&
      `Left out during failures, because it already happens without one in at least one of the labs: ${abbreviate(unfollowed.map(getIndicatorKey))}.`,
    failing.length > 0 && `Both labs fail ${abbreviate(failing)}.`,
    stuck.length > 0 &&
      `Neither lab recovered from ${abbreviate(stuck)} within ${formatOutage(timing.recoveryMs)}. To compare longer times, use --recovery.`,
    !isAudit && describeOmitted(setup),
    isAudit
      ? `An outage is the time for which any flow from one node to another is down${atWorst}.`
      : `Each time is the longest one observed${atWorst}. Changes of up to ${formatPercent(settings.tolerance)}${flowCount === 0 ? '' : `, or of ${formatMs(getToleratedOutageMs(1000 / rate))} of lost traffic,`} are ignored.`,
  ];
  return sentences.filter((sentence) => sentence !== false);
}
