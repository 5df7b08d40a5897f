import { useRef, useEffect, useState } from 'preact/hooks';
import { maxOf } from '../../../../../base/collections/lists.ts';
import { formatLaneValue } from '../../format-lane-state.ts';
import { MIXED_VALUE, type PageLane } from '../../page-data.ts';
import { spansToPath } from './timeline-frame.tsx';
import {
  mergeThinEpisodes,
  episodeAt,
  isBadEpisode,
  getDistinctLaneValues,
  type LaneEpisode,
  type LaneValue,
} from './lane-value.ts';
import { RowHeader } from './row-header.tsx';
import { clamp, createTimeScale, MAX_X_PX, MIN_X_PX, type TimeScale } from '../state/scale.ts';
import { cursorMs, data, visibleSpan, pickTime, readoutMs } from '../state/state.ts';
import { toEpisodeItem } from './timeline-items.ts';
import { formatTickLabel, YAxis } from './y-axis.tsx';
import { isPrinting } from '../state/printing.ts';
import { getChecksBlaming, getOmittedViolations } from '../state/violations.ts';

/** Lanes within this distance of the viewport are drawn in advance, so that scrolling does not reveal an empty lane. */
const VIEWPORT_MARGIN = '900px';

/**
 * Returns true once an element has been in or near the viewport.
 * @param isEager true to draw immediately, for pages with few such elements
 */
function useNearViewport(ref: { readonly current: Element | null }, isEager: boolean): boolean {
  const [isNear, setNear] = useState(isEager);
  useEffect(() => {
    if (isNear || ref.current === null) return undefined;
    const observer = new IntersectionObserver(
      (entries) => {
        if (entries.some(({ isIntersecting }) => isIntersecting)) setNear(true);
      },
      { rootMargin: VIEWPORT_MARGIN },
    );
    observer.observe(ref.current);
    return () => observer.disconnect();
  }, [ref, isNear]);
  return isNear || isPrinting.value;
}

interface SignalLaneProps {
  readonly lane: PageLane;
  readonly width: number;
  /** True for the first lane of an observer or probe. */
  readonly isFirstOfOwner?: boolean;
  /** True if the signal made a check fail. */
  readonly hasFailed?: boolean;
}

/** If a page has more lanes than this, each lane is drawn only when it comes near the viewport. */
const MAX_EAGER_LANES = 40;
/** The row heights by signal type. */
const BOOLEAN_PX = 24;
const STATE_PX = 26;
const COUNT_PX = 40;
/** The approximate width of a character, for deciding whether a label fits into its episode. */
const CHARACTER_PX = 7;
const MAX_LABELS = 80;
/** Even the shortest outage is drawn this wide. */
const MIN_OUTAGE_PX = 2;

/**
 * Shows one signal over time, as a row (lane) of the timeline. An episode is a period in which the signal has one
 * value.
 */
export function SignalLane({ lane, width, isFirstOfOwner = false, hasFailed = false }: SignalLaneProps) {
  const height = { boolean: BOOLEAN_PX, state: STATE_PX, count: COUNT_PX }[lane.type];
  const chart = useRef<SVGSVGElement>(null);
  const isNear = useNearViewport(chart, data.lanes.length <= MAX_EAGER_LANES);
  return (
    <div
      class={`tl-row lane ${isFirstOfOwner ? 'owner' : ''} ${hasFailed ? 'failed' : ''}`}
      data-row={`lane ${lane.name}`}
    >
      <RowHeader label={lane.label} description={`${lane.name}: ${lane.description}`}>
        <LaneName lane={lane} />
        <ValueAtCursor lane={lane} />
      </RowHeader>
      {lane.type === 'count' && isNear && <CountAxis lane={lane} />}
      <svg
        ref={chart}
        class={`lane-${lane.type}`}
        width={width}
        height={height}
        role="img"
        aria-label={`${lane.name}: ${lane.summary}`}
      >
        {isNear && <LaneChart lane={lane} width={width} height={height} />}
      </svg>
    </div>
  );
}

interface LaneChartProps {
  readonly lane: PageLane;
  readonly width: number;
  readonly height: number;
}

function LaneChart({ lane, width, height }: LaneChartProps) {
  const span = visibleSpan.value;
  const x = createTimeScale(span, width);
  const episodes = mergeThinEpisodes(lane, span, (span.toMs - span.fromMs) / Math.max(1, width));
  return (
    <>
      <path class="unknown" d={spansToPath(filterByValue(episodes, null), x, height / 2 - 4, 8)} />
      {lane.type === 'boolean' && <BooleanEpisodes lane={lane} episodes={episodes} x={x} />}
      {lane.type === 'count' && <CountEpisodes lane={lane} episodes={episodes} x={x} />}
      {lane.type === 'state' && <StateEpisodes lane={lane} episodes={episodes} x={x} />}
      <Outages lane={lane} episodes={episodes} x={x} height={height} />
      <ValueLabels lane={lane} episodes={episodes} x={x} />
      <ViolationMarks lane={lane} x={x} height={height} />
    </>
  );
}

/** Shows the signal name as a button. While it has the focus, the arrow keys move from change to change. */
function LaneName({ lane }: { readonly lane: PageLane }) {
  const button = useRef<HTMLButtonElement>(null);
  const pickAt = (ms: number): void => {
    const episode = episodeAt(lane, ms);
    if (episode !== undefined)
      pickTime(episode.fromMs, toEpisodeItem(lane, episode), button.current?.closest('.tl-row'));
  };
  return (
    <button
      type="button"
      ref={button}
      class="lane-name"
      aria-keyshortcuts="ArrowLeft ArrowRight"
      onClick={() => pickAt(cursorMs.value ?? visibleSpan.value.fromMs)}
      onKeyDown={(event) => {
        const { key } = event;
        if ((key !== 'ArrowLeft' && key !== 'ArrowRight') || event.altKey || event.metaKey) return;
        event.preventDefault();
        const current = episodeAt(lane, cursorMs.value ?? visibleSpan.value.fromMs);
        if (current === undefined) return;
        if (key === 'ArrowRight' && current.toMs < data.span.toMs) pickAt(current.toMs);
        if (key === 'ArrowLeft' && current.fromMs > data.span.fromMs) pickAt(current.fromMs - EPSILON_MS);
      }}
    >
      {lane.name}
    </button>
  );
}

/** Smaller than the time resolution of any lane. */
const EPSILON_MS = 1e-4;

function ValueAtCursor({ lane }: { readonly lane: PageLane }) {
  const ms = readoutMs.value;
  if (ms === null) return null;
  return <span class="lane-value">{formatLaneValue(lane, episodeAt(lane, ms)?.value ?? null)}</span>;
}

interface EpisodesProps {
  readonly lane: PageLane;
  readonly episodes: readonly LaneEpisode[];
  readonly x: TimeScale;
}

function BooleanEpisodes({ lane, episodes, x }: EpisodesProps) {
  const [badValue] = lane.badValues ?? [];
  if (badValue !== undefined) {
    return <path class="healthy" d={spansToPath(filterByValue(episodes, badValue === false), x, 9, 4)} />;
  }
  return (
    <>
      <path class="off" d={spansToPath(filterByValue(episodes, false), x, 10, 1.5)} />
      <path class="on" d={spansToPath(filterByValue(episodes, true), x, 4, 14)} />
    </>
  );
}

/** Draws outages over the other values, so that a short outage is never hidden. */
function Outages({ lane, episodes, x, height }: EpisodesProps & { readonly height: number }) {
  const toPath = (predicate: (episode: LaneEpisode) => boolean, minWidth?: number): string =>
    spansToPath(episodes.filter(predicate), x, 3, height - 8, minWidth);
  const isMixed = ({ value }: LaneEpisode): boolean => value === MIXED_VALUE;
  const isBad = (episode: LaneEpisode): boolean => isBadEpisode(lane, episode);
  return (
    <>
      <path class="many" d={toPath((episode) => isMixed(episode) && !isBad(episode))} />
      <path class="outage-many" d={toPath((episode) => isMixed(episode) && isBad(episode), MIN_OUTAGE_PX)} />
      <path class="outage" d={toPath((episode) => !isMixed(episode) && isBad(episode), MIN_OUTAGE_PX)} />
    </>
  );
}

/**
 * Writes the value into each episode that is wide enough. A boolean value that is drawn as a thin line has no label.
 */
function ValueLabels({ lane, episodes, x }: EpisodesProps) {
  const labeledValue = lane.badValues?.[0] ?? true;
  const shown = lane.type === 'boolean' ? filterByValue(episodes, labeledValue) : episodes;
  const y = { boolean: 15, state: 16, count: 19 }[lane.type];
  return (
    <>
      {episodesWithLabelSpace(lane, shown, x).map(({ episode, left }) => (
        <text key={episode.fromMs} class={isBadEpisode(lane, episode) ? 'on-outage' : ''} x={left + 5} y={y}>
          {formatLaneValue(lane, episode.value)}
        </text>
      ))}
    </>
  );
}

function getMaxCount(lane: PageLane): number {
  return Math.max(1, maxOf(getDistinctLaneValues(lane).filter((value) => typeof value === 'number')));
}

function countToY(value: number, maxCount: number): number {
  return COUNT_PX - 8 - (value / maxCount) * (COUNT_PX - 16);
}

function CountAxis({ lane }: { readonly lane: PageLane }) {
  const maxCount = getMaxCount(lane);
  const ticks = [0, maxCount].map((value) => ({ y: countToY(value, maxCount), label: formatTickLabel(value) }));
  return <YAxis height={COUNT_PX} ticks={ticks} />;
}

/** Draws a count as a step function. An unknown or rapidly changing value leaves a gap. */
function CountEpisodes({ lane, episodes, x }: EpisodesProps) {
  const maxCount = getMaxCount(lane);
  const formatX = (ms: number): string => clamp(x(ms), MIN_X_PX, MAX_X_PX).toFixed(1);
  const formatY = (value: number): string => countToY(value, maxCount).toFixed(1);
  let line = '';
  let area = '';
  let isLineStarted = false;
  for (const { value, fromMs, toMs } of episodes) {
    if (typeof value !== 'number') {
      isLineStarted = false;
      continue;
    }
    const [left, right] = [formatX(fromMs), formatX(toMs)];
    line += `${isLineStarted ? 'L' : 'M'}${left} ${formatY(value)}H${right}`;
    area += `M${left} ${formatY(0)}V${formatY(value)}H${right}V${formatY(0)}z`;
    isLineStarted = true;
  }
  return (
    <>
      <path class="count-area" d={area} />
      <path class="count-line" d={line} />
    </>
  );
}

function StateEpisodes({ lane, episodes, x }: EpisodesProps) {
  const states = getDistinctLaneValues(lane).filter((value) => value !== null && value !== MIXED_VALUE);
  return (
    <>
      {states.map((state, i) => (
        <path
          key={String(state)}
          class={`state ${lane.isLedger === true ? `write-${String(state)}` : `state-${i % 6}`}`}
          d={spansToPath(filterByValue(episodes, state), x, 3, STATE_PX - 8)}
        />
      ))}
    </>
  );
}

/** Underlines the violations that this signal caused. */
function ViolationMarks({ lane, x, height }: Omit<EpisodesProps, 'episodes'> & { readonly height: number }) {
  const blamingChecks = getChecksBlaming(lane.name).map((check) => ({
    outcome: check.outcome,
    spans: [...check.violations, ...getOmittedViolations(check).spans],
  }));
  const failedSpans = blamingChecks.filter(({ outcome }) => outcome === 'fail').flatMap(({ spans }) => spans);
  const toleratedSpans = blamingChecks.filter(({ outcome }) => outcome !== 'fail').flatMap(({ spans }) => spans);
  return (
    <>
      <path class="tolerated" d={spansToPath(toleratedSpans, x, height - 3, 2)} />
      <path class="bad" d={spansToPath(failedSpans, x, height - 4, 3)} />
    </>
  );
}

function episodesWithLabelSpace(
  lane: PageLane,
  episodes: readonly LaneEpisode[],
  x: TimeScale,
): readonly { readonly episode: LaneEpisode; readonly left: number }[] {
  return episodes
    .filter(({ value }) => value !== null && value !== MIXED_VALUE)
    .map((episode) => ({ episode, left: Math.max(0, x(episode.fromMs)), right: x(episode.toMs) }))
    .filter(
      ({ episode, left, right }) => right - left > formatLaneValue(lane, episode.value).length * CHARACTER_PX + 12,
    )
    .slice(0, MAX_LABELS);
}

function filterByValue(episodes: readonly LaneEpisode[], value: LaneValue): readonly LaneEpisode[] {
  return episodes.filter((episode) => episode.value === value);
}
