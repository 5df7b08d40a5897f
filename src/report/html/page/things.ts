import { trimmed } from '../../../check/words.ts';
import { msText } from '../../figures.ts';
import type { PageLane, PagePlot, PageStep, PageTrack } from '../page-data.ts';
import { episodeAt, episodesIn, valueText } from './lane-value.ts';
import { data, domain, type Subject } from './state.ts';

/** What a click may miss a thing by, px. */
const MISSED_PX = 5;
/** In a thing that is longer than this part of the picture the moment that was clicked is meant, not the start of the thing. */
const LONG = 0.15;

/** What lies at a moment in a row of the timeline, and where the cursor goes when that is picked. */
export function thingAt(
  name: string | undefined,
  ms: number,
  pxMs: number,
): { readonly atMs: number; readonly what: Subject | null } {
  const what = subjectAt(name, ms, pxMs * MISSED_PX);
  if (what === null) return { atMs: ms, what };
  const span = domain.peek();
  const isLong = what.toMs - what.fromMs > (span.toMs - span.fromMs) * LONG;
  return { atMs: isLong ? ms : what.fromMs, what };
}

function subjectAt(thing: string | undefined, ms: number, missedMs: number): Subject | null {
  const [, kind, name] = /^(\w+) (.*)$/su.exec(thing ?? '') ?? [];
  const named = (one: { readonly name: string }): boolean => one.name === name;
  const lane = kind === 'lane' ? data.lanes.find(named) : undefined;
  if (lane !== undefined) return ofLane(lane, ms, missedMs);
  const track = kind === 'track' ? data.tracks.find(named) : undefined;
  if (track !== undefined) return ofTrack(track, ms, missedMs);
  const plot = kind === 'plot' ? data.plots.find(named) : undefined;
  if (plot !== undefined) return ofPlot(plot, ms);
  const step = kind === 'step' ? data.steps.find(({ id }) => id === name) : undefined;
  return step === undefined ? null : ofStep(step);
}

/** The shortest episode that the pointer is at: a long one is easily met beside it. */
function ofLane(lane: PageLane, ms: number, missedMs: number): Subject | null {
  const near = episodesIn(lane, { fromMs: ms - missedMs, toMs: ms + missedMs });
  const whole = near.flatMap(({ fromMs }) => episodeAt(lane, fromMs) ?? []);
  const [shortest] = whole.sort((a, b) => a.toMs - a.fromMs - (b.toMs - b.fromMs));
  return shortest === undefined ? null : episodeSubject(lane, shortest);
}

/** 'gw.masters = 2 for 391 ms, which "two masters stay within budget" counts' */
export function episodeSubject(
  lane: PageLane,
  { fromMs, toMs, value }: NonNullable<ReturnType<typeof episodeAt>>,
): Subject {
  const counting = data.report.checks.filter(
    ({ violations }, i) =>
      data.blamed[i]?.includes(lane.name) === true &&
      violations.some((one) => one.fromMs < toMs && one.toMs > fromMs),
  );
  const [check] = counting;
  const against = check === undefined ? '' : `, a violation of “${check.name}”`;
  return {
    fromMs,
    toMs,
    text: `${lane.name} = ${valueText(value)} for ${msText(toMs - fromMs)}${against}`,
  };
}

function ofTrack(track: PageTrack, ms: number, missedMs: number): Subject | null {
  const marks = [
    ...track.lostMs.map((at) => ({ at, fate: 'dropped', rank: 0 })),
    ...track.unknownMs.map((at) => ({ at, fate: 'delivery unknown', rank: 1 })),
    ...track.passedMs.map((at) => ({ at, fate: 'delivered', rank: 2 })),
  ].filter(({ at }) => Math.abs(at - ms) <= missedMs);
  const [first] = marks.sort(
    (a, b) => a.rank - b.rank || Math.abs(a.at - ms) - Math.abs(b.at - ms),
  );
  if (first === undefined) return null;
  return {
    fromMs: first.at,
    toMs: first.at,
    text: `control packet (${track.name}): ${first.fate}`,
  };
}

function ofPlot({ name, unit, series }: PagePlot, ms: number): Subject | null {
  const points = series.flatMap(({ name: of, fromMs, value, toMs }) => {
    const i = fromMs.findLastIndex((at) => at <= ms);
    const known = value[i] ?? null;
    if (i < 0 || ms > toMs) return [];
    const text = `${of} ${known === null ? 'unknown' : `${trimmed(known, 2)} ${unit}`}`;
    return [{ fromMs: fromMs[i] ?? ms, toMs: fromMs[i + 1] ?? toMs, text }];
  });
  if (points.length === 0) return null;
  return {
    fromMs: Math.max(...points.map(({ fromMs }) => fromMs)),
    toMs: Math.min(...points.map(({ toMs }) => toMs)),
    text: `${name}: ${points.map(({ text }) => text).join(', ')}`,
  };
}

export function ofStep({ id, describe, span }: PageStep): Subject {
  return { ...span, text: `step ${id}: ${describe}` };
}
