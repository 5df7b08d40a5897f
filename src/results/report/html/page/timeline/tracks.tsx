import { useState } from 'preact/hooks';
import type { PageTrack } from '../../page-data.ts';
import { MoreRows } from './more-rows.tsx';
import { RowHeader } from './row-header.tsx';
import { createTimeScale, type TimeScale } from '../state/scale.ts';
import { data, visibleSpan } from '../state/state.ts';

const TRACK_HEIGHT_PX = 22;
/** The number of rows that are shown initially. The rows are sorted by relevance, and the others are collapsed. */
const INITIAL_TRACKS = 3;

/**
 * Shows the control-plane frames on links with faults, with one row (track) per protocol and direction. A short tick is
 * a delivered frame. A tall tick is a dropped frame. A tick at the top means that delivery is unknown.
 */
export function FrameTracks({ width }: { readonly width: number }) {
  const { tracks } = data;
  const [isExpanded, setExpanded] = useState(false);
  const relevant = tracks.filter(({ name, lostMs }) => !name.startsWith('arp') || lostMs.length > 0);
  const initial = tracks.length <= INITIAL_TRACKS + 1 ? relevant : relevant.slice(0, INITIAL_TRACKS);
  const shown = isExpanded ? tracks : initial;
  return (
    <>
      {shown.map((track) => (
        <FrameTrackRow key={track.name} track={track} width={width} />
      ))}
      <MoreRows
        count={tracks.length - initial.length}
        noun="control packet row"
        hasOthers={initial.length > 0}
        isExpanded={isExpanded}
        setExpanded={setExpanded}
      />
    </>
  );
}

function FrameTrackRow({ track, width }: { readonly track: PageTrack; readonly width: number }) {
  const x = createTimeScale(visibleSpan.value, width);
  return (
    <div class="tl-row lane" data-row={`track ${track.name}`}>
      <RowHeader label={track.label} description={track.description}>
        <span class="lane-name">{track.name}</span>
      </RowHeader>
      <svg width={width} height={TRACK_HEIGHT_PX} role="img" aria-label={`${track.name}: ${track.summary}`}>
        <path class="tick-passed" d={ticksToPath(track.passedMs, x, width, { top: 8, height: 6 })} />
        <path class="tick-unknown" d={ticksToPath(track.unknownMs, x, width, { top: 3, height: 4 })} />
        <path class="tick-lost" d={ticksToPath(track.lostMs, x, width, { top: 3, height: 16 })} />
      </svg>
    </div>
  );
}

function ticksToPath(
  timesMs: readonly number[],
  x: TimeScale,
  width: number,
  { top, height }: { readonly top: number; readonly height: number },
): string {
  let path = '';
  for (const ms of timesMs) {
    const tickX = x(ms);
    if (tickX >= -1 && tickX <= width + 1) path += `M${tickX.toFixed(1)} ${top}v${height}`;
  }
  return path;
}
