import type { ReportSpan } from '../../report.ts';
import type { PageLane } from '../page-data.ts';
import { data } from './state.ts';

export type LaneValue = PageLane['steps'][number];

/** A stretch in which a signal has one value. */
export interface LaneEpisode extends ReportSpan {
  readonly value: LaneValue;
  /** Set on an episode of many values if one of them is bad. */
  readonly includesBad?: boolean;
}

/** the value of a bucket in which there were several (lanes.ts) */
export const MIXED_VALUE = '~';

/** What of a lane lies in a span, cut to it. */
export function episodesInSpan(
  { steps }: PageLane,
  { fromMs, toMs }: ReportSpan,
): readonly LaneEpisode[] {
  const episodes: LaneEpisode[] = [];
  for (let i = Math.max(0, findStepIndex(steps, fromMs)); i < steps.length; i += 2) {
    const start = Number(steps[i]);
    if (start > toMs) break;
    episodes.push({
      fromMs: Math.max(start, fromMs),
      toMs: Math.min(stepEndMs(steps, i), toMs),
      value: steps[i + 1] ?? null,
    });
  }
  return episodes;
}

/**
 * The same for a picture of which a column is this wide: episodes beside each other that are thinner than that are one, of many
 * values. One by itself stays, however short it was.
 */
export function mergeThinEpisodes(
  lane: PageLane,
  span: ReportSpan,
  columnMs: number,
): readonly LaneEpisode[] {
  const drawn: LaneEpisode[] = [];
  let isThin = false;
  for (const episode of episodesInSpan(lane, span)) {
    const last = drawn.at(-1);
    const wasThin = isThin;
    isThin = episode.toMs - episode.fromMs < columnMs;
    if (last !== undefined && wasThin && isThin) {
      const includesBad = isBadEpisode(lane, last) || isBadEpisode(lane, episode);
      drawn[drawn.length - 1] = {
        fromMs: last.fromMs,
        toMs: episode.toMs,
        value: MIXED_VALUE,
        includesBad,
      };
    } else drawn.push(episode);
  }
  return drawn;
}

/** Whether the episode is an outage, or contains one. */
export function isBadEpisode(
  { type, badValues = [] }: PageLane,
  { value, includesBad }: LaneEpisode,
): boolean {
  if (value !== MIXED_VALUE) return badValues.includes(value);
  // The report does not store the values in a bucket, but a boolean signal has only two.
  return includesBad ?? (type === 'boolean' && badValues.length > 0);
}

/** The whole of the episode that a moment lies in. */
export function episodeAt({ steps }: Pick<PageLane, 'steps'>, ms: number): LaneEpisode | undefined {
  const at = findStepIndex(steps, ms);
  if (at < 0) return undefined;
  return { fromMs: Number(steps[at]), toMs: stepEndMs(steps, at), value: steps[at + 1] ?? null };
}

const distinctValuesCache = new WeakMap<PageLane, readonly LaneValue[]>();

/** All that it ever was, each once, in the order of the run. */
export function distinctLaneValues(lane: PageLane): readonly LaneValue[] {
  const known = distinctValuesCache.get(lane) ?? [
    ...new Set(lane.steps.filter((_, i) => i % 2 === 1)),
  ];
  distinctValuesCache.set(lane, known);
  return known;
}

/** 'true', '2', 'unknown', 'changing' */
export function formatLaneValue(value: LaneValue): string {
  return value === null ? 'unknown' : value === MIXED_VALUE ? 'changing' : String(value);
}

function stepEndMs(steps: PageLane['steps'], at: number): number {
  return at + 2 < steps.length ? Number(steps[at + 2]) : data.span.toMs;
}

/** Where the last step at or before a moment is; -2: there is none. */
function findStepIndex(steps: PageLane['steps'], ms: number): number {
  let [low, high] = [0, steps.length / 2];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (Number(steps[2 * middle]) <= ms) low = middle + 1;
    else high = middle;
  }
  return 2 * (low - 1);
}
