import { useRef } from 'preact/hooks';
import type { PageLane } from '../page-data.ts';
import { rects } from './frame.tsx';
import { drawnEpisodes, episodeAt, isBad, MANY, valuesOf, valueText } from './lane-value.ts';
import type { Episode, LaneValue } from './lane-value.ts';
import { useNear } from './near.ts';
import { scaleOf, type Scale } from './scale.ts';
import { cursorMs, data, domain, pick, readMs } from './state.ts';
import { episodeSubject } from './things.ts';
import { tickLabel, YAxis } from './y-axis.tsx';

interface LaneProps {
  readonly lane: PageLane;
  readonly width: number;
  /** the first of its observer or probe */
  readonly first: boolean;
}

/** more are drawn when they come near the window */
const FEW_LANES = 40;
const BOOLEAN_PX = 24;
const STATE_PX = 26;
const COUNT_PX = 40;
/** a state or count is written into its piece when there is room for it */
const CHARACTER_PX = 6.3;
const MOST_WORDS = 80;
/** Even the shortest outage is drawn this wide. */
const MIN_OUTAGE_PX = 2;

/** One signal over time. */
export function Lane({ lane, width, first }: LaneProps) {
  const height = { boolean: BOOLEAN_PX, state: STATE_PX, count: COUNT_PX }[lane.type];
  const picture = useRef<SVGSVGElement>(null);
  const isNear = useNear(picture, data.lanes.length <= FEW_LANES);
  return (
    <div class={`tl-row lane ${first ? 'owner' : ''}`} data-thing={`lane ${lane.name}`}>
      <div class="tl-label" title={`${lane.name}: ${lane.about}`}>
        <LaneName lane={lane} />
        <ValueAtCursor lane={lane} />
      </div>
      {lane.type === 'count' && isNear && <CountAxis lane={lane} />}
      <svg
        ref={picture}
        class={`lane-${lane.type}`}
        width={width}
        height={height}
        role="img"
        aria-label={`${lane.name}: ${lane.summary}`}
      >
        {isNear && <Picture lane={lane} width={width} height={height} />}
      </svg>
    </div>
  );
}

interface PictureProps {
  readonly lane: PageLane;
  readonly width: number;
  readonly height: number;
}

function Picture({ lane, width, height }: PictureProps) {
  const span = domain.value;
  const x = scaleOf(span, width);
  const pieces = drawnEpisodes(lane, span, (span.toMs - span.fromMs) / Math.max(1, width));
  return (
    <>
      <path class="unknown" d={rects(of(pieces, null), x, height / 2 - 4, 8)} />
      {lane.type === 'boolean' && <BooleanPieces lane={lane} pieces={pieces} x={x} />}
      {lane.type === 'count' && <CountPieces lane={lane} pieces={pieces} x={x} />}
      {lane.type === 'state' && <StatePieces lane={lane} pieces={pieces} x={x} />}
      <Outages lane={lane} pieces={pieces} x={x} height={height} />
      <Values lane={lane} pieces={pieces} x={x} />
      <Violations lane={lane} x={x} height={height} />
    </>
  );
}

/** For who has no mouse: the keys go from change to change. */
function LaneName({ lane }: { readonly lane: PageLane }) {
  const pickAt = (ms: number): void => {
    const episode = episodeAt(lane, ms);
    if (episode !== undefined) pick(episode.fromMs, episodeSubject(lane, episode));
  };
  return (
    <button
      type="button"
      class="lane-name"
      aria-keyshortcuts="ArrowLeft ArrowRight"
      onClick={() => {
        pickAt(cursorMs.value ?? domain.value.fromMs);
      }}
      onKeyDown={(event) => {
        const { key } = event;
        if ((key !== 'ArrowLeft' && key !== 'ArrowRight') || event.altKey || event.metaKey) return;
        event.preventDefault();
        const here = episodeAt(lane, cursorMs.value ?? domain.value.fromMs);
        if (here === undefined) return;
        if (key === 'ArrowRight' && here.toMs < data.span.toMs) pickAt(here.toMs);
        if (key === 'ArrowLeft' && here.fromMs > data.span.fromMs) pickAt(here.fromMs - EARLIER_MS);
      }}
    >
      {lane.name}
    </button>
  );
}

/** finer than any moment of a lane */
const EARLIER_MS = 1e-4;

function ValueAtCursor({ lane }: { readonly lane: PageLane }) {
  const at = readMs.value;
  if (at === null) return null;
  return <span class="lane-value">{valueText(episodeAt(lane, at)?.value ?? null)}</span>;
}

interface PiecesProps {
  readonly lane: PageLane;
  readonly pieces: readonly Episode[];
  readonly x: Scale;
}

function BooleanPieces({ lane, pieces, x }: PiecesProps) {
  const [bad] = lane.badValues ?? [];
  if (bad !== undefined) {
    return <path class="healthy" d={rects(of(pieces, bad === false), x, 9, 4)} />;
  }
  return (
    <>
      <path class="off" d={rects(of(pieces, false), x, 10, 1.5)} />
      <path class="on" d={rects(of(pieces, true), x, 4, 14)} />
    </>
  );
}

/** Drawn over the other values, so that a short outage is never hidden. */
function Outages({ lane, pieces, x, height }: PiecesProps & { readonly height: number }) {
  const bars = (wanted: (piece: Episode) => boolean, minWidth?: number): string =>
    rects(pieces.filter(wanted), x, 3, height - 8, minWidth);
  return (
    <>
      <path class="many" d={bars((piece) => piece.value === MANY && !isBad(lane, piece))} />
      <path
        class="outage-many"
        d={bars((piece) => piece.value === MANY && isBad(lane, piece), MIN_OUTAGE_PX)}
      />
      <path
        class="outage"
        d={bars((piece) => piece.value !== MANY && isBad(lane, piece), MIN_OUTAGE_PX)}
      />
    </>
  );
}

/** Writes the value into each episode that has room for it. A boolean value that is drawn as a thin line has no label. */
function Values({ lane, pieces, x }: PiecesProps) {
  const labeled = lane.badValues?.[0] ?? true;
  const shown = lane.type === 'boolean' ? of(pieces, labeled) : pieces;
  const y = { boolean: 15, state: 16, count: 19 }[lane.type];
  return (
    <>
      {worded(shown, x).map(({ piece, left }) => (
        <text key={piece.fromMs} class={isBad(lane, piece) ? 'on-outage' : ''} x={left + 5} y={y}>
          {String(piece.value)}
        </text>
      ))}
    </>
  );
}

function highestCount(lane: PageLane): number {
  return Math.max(1, ...valuesOf(lane).filter((value) => typeof value === 'number'));
}

function countY(value: number, highest: number): number {
  return COUNT_PX - 8 - (value / highest) * (COUNT_PX - 16);
}

function CountAxis({ lane }: { readonly lane: PageLane }) {
  const highest = highestCount(lane);
  const ticks = [0, highest].map((value) => ({
    y: countY(value, highest),
    label: tickLabel(value),
  }));
  return <YAxis height={COUNT_PX} ticks={ticks} />;
}

/** A step function with its height as the count. */
function CountPieces({ lane, pieces, x }: PiecesProps) {
  const most = highestCount(lane);
  const y = (value: number): number => countY(value, most);
  let line = '';
  let area = '';
  for (const { value, fromMs, toMs } of pieces) {
    if (typeof value !== 'number') {
      line += 'M';
      continue;
    }
    const [left, right] = [clamp(x(fromMs)), clamp(x(toMs))];
    const from = line === '' || line.endsWith('M') ? 'M' : 'L';
    line = `${line.endsWith('M') ? line.slice(0, -1) : line}${from}${left.toFixed(1)} ${y(value).toFixed(1)}H${right.toFixed(1)}`;
    area += `M${left.toFixed(1)} ${y(0).toFixed(1)}V${y(value).toFixed(1)}H${right.toFixed(1)}V${y(0).toFixed(1)}z`;
  }
  return (
    <>
      <path class="count-area" d={area} />
      <path class="count-line" d={line.endsWith('M') ? line.slice(0, -1) : line} />
    </>
  );
}

function StatePieces({ lane, pieces, x }: PiecesProps) {
  const states = valuesOf(lane).filter((value) => value !== null && value !== MANY);
  return (
    <>
      {states.map((state, i) => (
        <path
          key={String(state)}
          class={`state ${lane.toned === true ? `told-${String(state)}` : `state-${String(i % 6)}`}`}
          d={rects(of(pieces, state), x, 3, STATE_PX - 8)}
        />
      ))}
    </>
  );
}

/** What no check that reads this signal allowed. */
function Violations({
  lane,
  x,
  height,
}: {
  readonly lane: PageLane;
  readonly x: Scale;
  readonly height: number;
}) {
  const bad = data.report.checks
    .map(({ outcome, violations }, i) => ({
      outcome,
      spans: [...violations, ...(data.further[i]?.spans ?? [])],
    }))
    .filter((_, i) => data.blamed[i]?.includes(lane.name));
  const failed = bad.filter(({ outcome }) => outcome === 'fail').flatMap(({ spans }) => spans);
  const allowed = bad.filter(({ outcome }) => outcome !== 'fail').flatMap(({ spans }) => spans);
  return (
    <>
      <path class="spent" d={rects(allowed, x, height - 3, 2)} />
      <path class="bad" d={rects(failed, x, height - 4, 3)} />
    </>
  );
}

function worded(
  pieces: readonly Episode[],
  x: Scale,
): readonly { readonly piece: Episode; readonly left: number }[] {
  return pieces
    .filter(({ value }) => value !== null && value !== MANY)
    .map((piece) => ({ piece, left: Math.max(0, x(piece.fromMs)), right: x(piece.toMs) }))
    .filter(
      ({ piece, left, right }) => right - left > String(piece.value).length * CHARACTER_PX + 12,
    )
    .slice(0, MOST_WORDS);
}

function of(pieces: readonly Episode[], value: LaneValue): readonly Episode[] {
  return pieces.filter((piece) => piece.value === value);
}

function clamp(px: number): number {
  return Math.max(-4, Math.min(px, 1e5));
}
