import { maxOf, minOf } from '../../../../../base/collections/lists.ts';
import { formatDecimal } from '../../../../../base/text/format.ts';
import { formatMs } from '../../../format-values.ts';
import { formatLaneState, formatLaneValue } from '../../format-lane-state.ts';
import type { PageLane, PagePlot, PageStep, PageTrack } from '../../page-data.ts';
import { episodeAt, getEpisodesInSpan, type LaneEpisode } from './lane-value.ts';
import { data, visibleSpan, type TimelineItem } from '../state/state.ts';
import { getChecksBlaming } from '../state/violations.ts';

/** The distance by which a click may miss an item. */
const CLICK_TOLERANCE_PX = 5;
/**
 * If an item covers more than this fraction of the visible span, a click selects the clicked time instead of the item's
 * start.
 */
const LONG_ITEM_FRACTION = 0.15;

/**
 * Finds the item that a click hit in a timeline row. Returns the item, or null, and the time to which the cursor should
 * move.
 */
export function hitTestTimeline(
  rowKey: string | undefined,
  ms: number,
  msPerPx: number,
): { readonly atMs: number; readonly item: TimelineItem | null } {
  const item = findItem(rowKey, ms, msPerPx * CLICK_TOLERANCE_PX);
  if (item === null) return { atMs: ms, item };
  const span = visibleSpan.peek();
  const isLong = item.toMs - item.fromMs > (span.toMs - span.fromMs) * LONG_ITEM_FRACTION;
  return { atMs: isLong ? ms : item.fromMs, item };
}

/** @param rowKey the row's `data-row` attribute, such as 'lane ping.ok' */
function findItem(rowKey: string | undefined, ms: number, toleranceMs: number): TimelineItem | null {
  const [, kind, name] = /^(\w+) (.*)$/su.exec(rowKey ?? '') ?? [];
  const hasName = (candidate: { readonly name: string }): boolean => candidate.name === name;
  const lane = kind === 'lane' ? data.lanes.find(hasName) : undefined;
  if (lane !== undefined) return findLaneItem(lane, ms, toleranceMs);
  const track = kind === 'track' ? data.tracks.find(hasName) : undefined;
  if (track !== undefined) return findTrackItem(track, ms, toleranceMs);
  const plot = kind === 'plot' ? data.plots.find(hasName) : undefined;
  if (plot !== undefined) return findPlotItem(plot, ms);
  const step = kind === 'step' ? data.steps.find(({ id }) => id === name) : undefined;
  return step === undefined ? null : toStepItem(step);
}

/**
 * Returns the shortest episode (a period with one signal value) near the pointer. A longer episode is easy to click
 * somewhere else.
 */
function findLaneItem(lane: PageLane, ms: number, toleranceMs: number): TimelineItem | null {
  const nearbyEpisodes = getEpisodesInSpan(lane, { fromMs: ms - toleranceMs, toMs: ms + toleranceMs });
  const unclippedEpisodes = nearbyEpisodes.flatMap(({ fromMs }) => episodeAt(lane, fromMs) ?? []);
  const [shortest] = unclippedEpisodes.sort((a, b) => a.toMs - a.fromMs - (b.toMs - b.fromMs));
  return shortest === undefined ? null : toEpisodeItem(lane, shortest);
}

/** Describes an episode, for example 'gw.masters = 2 for 391 ms, a violation of “two masters stay within budget”'. */
export function toEpisodeItem(lane: PageLane, { fromMs, toMs, value }: LaneEpisode): TimelineItem {
  const check = getChecksBlaming(lane.name).find(({ violations }) =>
    violations.some((violation) => violation.fromMs < toMs && violation.toMs > fromMs),
  );
  const suffix = check === undefined ? '' : `, a violation of “${check.name}”`;
  return {
    fromMs,
    toMs,
    text: `${formatLaneState(lane, formatLaneValue(lane, value))} for ${formatMs(toMs - fromMs)}${suffix}`,
  };
}

function findTrackItem(track: PageTrack, ms: number, toleranceMs: number): TimelineItem | null {
  const marks = [
    ...track.lostMs.map((atMs) => ({ atMs, outcome: 'dropped', rank: 0 })),
    ...track.unknownMs.map((atMs) => ({ atMs, outcome: 'delivery unknown', rank: 1 })),
    ...track.passedMs.map((atMs) => ({ atMs, outcome: 'delivered', rank: 2 })),
  ].filter(({ atMs }) => Math.abs(atMs - ms) <= toleranceMs);
  const [best] = marks.sort((a, b) => a.rank - b.rank || Math.abs(a.atMs - ms) - Math.abs(b.atMs - ms));
  if (best === undefined) return null;
  return { fromMs: best.atMs, toMs: best.atMs, text: `control packet (${track.name}): ${best.outcome}` };
}

function findPlotItem({ name, unit, series }: PagePlot, ms: number): TimelineItem | null {
  const points = series.flatMap(({ name: seriesName, fromMs, value, toMs }) => {
    const i = fromMs.findLastIndex((at) => at <= ms);
    const pointValue = value[i] ?? null;
    if (i < 0 || ms > toMs) return [];
    const text = `${seriesName} ${pointValue === null ? 'unknown' : `${formatDecimal(pointValue, 2)} ${unit}`}`;
    return [{ fromMs: fromMs[i] ?? ms, toMs: fromMs[i + 1] ?? toMs, text }];
  });
  if (points.length === 0) return null;
  return {
    fromMs: maxOf(points.map(({ fromMs }) => fromMs)),
    toMs: minOf(points.map(({ toMs }) => toMs)),
    text: `${name}: ${points.map(({ text }) => text).join(', ')}`,
  };
}

export function toStepItem({ id, description, span }: PageStep): TimelineItem {
  return { ...span, text: `step ${id}: ${description}` };
}
