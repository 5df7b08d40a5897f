import { unique } from '../../../../../base/collections/lists.ts';
import { memoizeByIdentity } from '../../../../../base/collections/maps.ts';
import type { ReportSpan } from '../../../report.ts';
import { MIXED_VALUE, type PageLane } from '../../page-data.ts';
import { data } from '../state/state.ts';

/** A lane stores its changes in `steps` as a flat array: [time, value, time, value, ...]. */
export type LaneValue = PageLane['steps'][number];

/** A period in which a signal has one value. */
export interface LaneEpisode extends ReportSpan {
  readonly value: LaneValue;
  /** Set if the episode was merged from several short episodes and at least one had a bad value. */
  readonly includesBad?: boolean;
}

/** Returns the episodes of a lane (a signal's row in the timeline), clipped to a span. */
export function getEpisodesInSpan({ steps }: PageLane, { fromMs, toMs }: ReportSpan): readonly LaneEpisode[] {
  const episodes: LaneEpisode[] = [];
  for (let i = Math.max(0, findChangeIndex(steps, fromMs)); i < steps.length; i += 2) {
    const start = Number(steps[i]);
    if (start > toMs) break;
    episodes.push({
      fromMs: Math.max(start, fromMs),
      toMs: Math.min(getEpisodeEndMs(steps, i), toMs),
      value: steps[i + 1] ?? null,
    });
  }
  return episodes;
}

/**
 * Returns the episodes to draw. Adjacent episodes that are narrower than one pixel column are merged into one episode
 * with the value `MIXED_VALUE`. A single short episode is always kept.
 */
export function mergeThinEpisodes(lane: PageLane, span: ReportSpan, columnMs: number): readonly LaneEpisode[] {
  const drawn: LaneEpisode[] = [];
  let isThin = false;
  for (const episode of getEpisodesInSpan(lane, span)) {
    const last = drawn.at(-1);
    const wasThin = isThin;
    isThin = episode.toMs - episode.fromMs < columnMs;
    if (last !== undefined && wasThin && isThin) {
      const includesBad = isBadEpisode(lane, last) || isBadEpisode(lane, episode);
      drawn[drawn.length - 1] = { fromMs: last.fromMs, toMs: episode.toMs, value: MIXED_VALUE, includesBad };
    } else drawn.push(episode);
  }
  return drawn;
}

/** Returns true if the episode is an outage or contains one. */
export function isBadEpisode({ type, badValues = [] }: PageLane, { value, includesBad }: LaneEpisode): boolean {
  if (value !== MIXED_VALUE) return badValues.includes(value);
  // The original values of a downsampled bucket are not stored. A boolean that changed must have had both values,
  // including the bad one.
  return includesBad ?? (type === 'boolean' && badValues.length > 0);
}

/** Returns the complete episode that contains a time. */
export function episodeAt({ steps }: Pick<PageLane, 'steps'>, ms: number): LaneEpisode | undefined {
  const stepIndex = findChangeIndex(steps, ms);
  if (stepIndex < 0) return undefined;
  return {
    fromMs: Number(steps[stepIndex]),
    toMs: getEpisodeEndMs(steps, stepIndex),
    value: steps[stepIndex + 1] ?? null,
  };
}

/** Returns the distinct values of a lane, in order of first appearance. */
export const getDistinctLaneValues: (lane: PageLane) => readonly LaneValue[] = memoizeByIdentity(({ steps }) =>
  unique(steps.filter((_, i) => i % 2 === 1)),
);

function getEpisodeEndMs(steps: PageLane['steps'], stepIndex: number): number {
  return stepIndex + 2 < steps.length ? Number(steps[stepIndex + 2]) : data.span.toMs;
}

/**
 * Returns the array index of the last time/value pair at or before `ms`. Returns -2 if there is none, because each pair
 * takes two elements.
 */
function findChangeIndex(steps: PageLane['steps'], ms: number): number {
  let [low, high] = [0, steps.length / 2];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (Number(steps[2 * middle]) <= ms) low = middle + 1;
    else high = middle;
  }
  return 2 * (low - 1);
}
