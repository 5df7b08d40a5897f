import type { ReportSpan } from '../../report.ts';
import type { PageLane } from '../page-data.ts';
import { data } from './state.ts';

export type LaneValue = PageLane['steps'][number];

/** A stretch in which a signal has one value. */
export interface Episode extends ReportSpan {
  readonly value: LaneValue;
  /** Set on an episode of many values if one of them is bad. */
  readonly includesBad?: boolean;
}

/** the value of a bucket in which there were several (lanes.ts) */
export const MANY = '~';

/** What of a lane lies in a span, cut to it. */
export function episodesIn({ steps }: PageLane, { fromMs, toMs }: ReportSpan): readonly Episode[] {
  const episodes: Episode[] = [];
  for (let i = Math.max(0, stepAt(steps, fromMs)); i < steps.length; i += 2) {
    const start = Number(steps[i]);
    if (start > toMs) break;
    episodes.push({
      fromMs: Math.max(start, fromMs),
      toMs: Math.min(endOf(steps, i), toMs),
      value: steps[i + 1] ?? null,
    });
  }
  return episodes;
}

/**
 * The same for a picture of which a column is this wide: episodes beside each other that are thinner than that are one, of many
 * values. One by itself stays, however short it was.
 */
export function drawnEpisodes(
  lane: PageLane,
  span: ReportSpan,
  columnMs: number,
): readonly Episode[] {
  const drawn: Episode[] = [];
  let isThin = false;
  for (const episode of episodesIn(lane, span)) {
    const last = drawn.at(-1);
    const wasThin = isThin;
    isThin = episode.toMs - episode.fromMs < columnMs;
    if (last !== undefined && wasThin && isThin) {
      const includesBad = isBad(lane, last) || isBad(lane, episode);
      drawn[drawn.length - 1] = {
        fromMs: last.fromMs,
        toMs: episode.toMs,
        value: MANY,
        includesBad,
      };
    } else drawn.push(episode);
  }
  return drawn;
}

/** Whether the episode is an outage, or contains one. */
export function isBad(
  { type, badValues = [] }: PageLane,
  { value, includesBad }: Episode,
): boolean {
  if (value !== MANY) return badValues.includes(value);
  // The report does not store the values in a bucket, but a boolean signal has only two.
  return includesBad ?? (type === 'boolean' && badValues.length > 0);
}

/** The whole of the episode that a moment lies in. */
export function episodeAt({ steps }: Pick<PageLane, 'steps'>, ms: number): Episode | undefined {
  const at = stepAt(steps, ms);
  if (at < 0) return undefined;
  return { fromMs: Number(steps[at]), toMs: endOf(steps, at), value: steps[at + 1] ?? null };
}

const values = new WeakMap<PageLane, readonly LaneValue[]>();

/** All that it ever was, each once, in the order of the run. */
export function valuesOf(lane: PageLane): readonly LaneValue[] {
  const known = values.get(lane) ?? [...new Set(lane.steps.filter((_, i) => i % 2 === 1))];
  values.set(lane, known);
  return known;
}

/** 'true', '2', 'unknown', 'changing' */
export function valueText(value: LaneValue): string {
  return value === null ? 'unknown' : value === MANY ? 'changing' : String(value);
}

function endOf(steps: PageLane['steps'], at: number): number {
  return at + 2 < steps.length ? Number(steps[at + 2]) : data.span.toMs;
}

/** Where the last step at or before a moment is; -2: there is none. */
function stepAt(steps: PageLane['steps'], ms: number): number {
  let [low, high] = [0, steps.length / 2];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (Number(steps[2 * middle]) <= ms) low = middle + 1;
    else high = middle;
  }
  return 2 * (low - 1);
}
