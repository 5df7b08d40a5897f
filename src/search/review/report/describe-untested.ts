import { maxOf, unique } from '../../../base/collections/lists.ts';
import { formatList, toSentence } from '../../../base/text/format.ts';
import { formatMs } from '../../../results/report/format-values.ts';
import { FAILURE_KINDS } from '../lab/failures.ts';
import { getIndicatorKey, isJudged } from '../lab/indicators.ts';
import type { Review, ReviewSetup } from '../review.ts';
import { getToleratedOutageMs } from '../sampling/judge.ts';
import { listSearchedPhases } from '../sampling/worst-moment.ts';
import { describeOmitted } from './describe-coverage.ts';
import { abbreviate } from './list-changes.ts';
import type { AuditedFailure } from './review-report.ts';

/** Lists the limits of an audit, for the person who signs it. */
export function describeUntested(
  { cases, settings, followed, unfollowed, unspread }: Review,
  setup: ReviewSetup,
  failures: readonly AuditedFailure[],
): readonly string[] {
  const isRealTime = setup.surveys.new?.topology.attached !== undefined;
  const otherKinds = FAILURE_KINDS.filter((kind) => !settings.kinds.includes(kind));
  const unjudged = failures.flatMap((each) => (each.isUnjudged === true ? each.case : []));
  const singles = cases.flatMap(({ failure }) => (failure?.parts.length === 1 ? failure : []));
  const listUnsearched = (searchedCount: number): readonly string[] =>
    unique(singles.flatMap((each) => (listSearchedPhases(each).length === searchedCount ? each.parts[0]!.kind : [])));
  const [random, oneWay] = [listUnsearched(0), listUnsearched(1)];
  const dead = unfollowed.map(getIndicatorKey);
  const judged = followed.filter((each) => isJudged(each, []) && each.packetBytes === undefined);
  const resolutions = (['traffic', 'service'] as const).flatMap((type) => {
    const ms = maxOf(judged.flatMap((each) => (each.type === type ? each.resolutionMs : [])));
    return ms > 0 ? `${formatMs(ms)} for ${type === 'traffic' ? type : 'services'}` : [];
  });
  const large = followed.find(({ packetBytes }) => packetBytes !== undefined);
  if (large !== undefined) resolutions.push(`${formatMs(getToleratedOutageMs(large.resolutionMs))} for large packets`);
  const unconverged = cases.flatMap(({ reviewCase: { id, samples } }) => {
    const margins = samples.new.flatMap(({ search = {} }) => Object.values(search).map(({ marginMs }) => marginMs));
    return maxOf(margins) > maxOf(judged.map(({ resolutionMs }) => resolutionMs)) ? id : [];
  });
  const sentences = [
    isRealTime && 'The worst moment of any failure or repair. Only simulated time can search for it.',
    otherKinds.length > 0 && `These kinds of failure: ${formatList(otherKinds)}.`,
    'A daemon that crashes or restarts while its node stays up, a node that hangs, and a wrong configuration change.',
    settings.depth === 1
      ? 'Two failures at the same time.'
      : 'The worst moment of pairs. The limit does not apply to them.',
    `The traffic of a node that is powered off, or whose only link fails.${unjudged.length > 0 ? ` No other traffic is left in ${abbreviate(unjudged)}.` : ''}`,
    !isRealTime && 'Other seeds, which change the distance between the timers of two nodes.',
    unconverged.length > 0 &&
      `The worst moment of ${abbreviate(unconverged)}. The search cannot rule out a longer outage there.`,
    random.length > 0 && `Other patterns of ${formatList(random)} than one random pattern for each seed.`,
    !isRealTime && oneWay.length > 0 && `The worst moment of the repair after ${formatList(oneWay)}.`,
    !isRealTime &&
      'Other moments of a failure that cost at most one packet at two moments, and of its repair if that did so too.',
    unspread.length > 0 && `Every equal path. ${unspread.map(toSentence).join(' ')}`,
    dead.length > 0 && `Problems that exist even without a failure: ${abbreviate(dead)}.`,
    describeOmitted(setup),
    resolutions.length > 0 && `Outages below the resolution, which is ${formatList(resolutions)}.`,
    `Your hardware, applications and load.${isRealTime ? '' : ' The lab runs Linux daemons in simulated time.'}`,
  ];
  return sentences.filter((sentence) => sentence !== false);
}
