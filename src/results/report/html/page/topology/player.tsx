import { findLastIndexAtOrBefore } from '../../../../../base/collections/partition-point.ts';
import { isPlaying, playbackSpeed, PLAYBACK_SPEEDS, stepToChange, togglePlay, type PlaybackSpeed } from './playback.ts';
import { changeTimesMs, diagramTime } from './network-state.ts';

/**
 * Shows the buttons that replay the run in the topology diagram or step through its changes. While they have the focus,
 * the arrow keys go to the previous or next change.
 */
export function PlaybackControls() {
  const changes = changeTimesMs.value;
  const index = findLastIndexAtOrBefore(changes, diagramTime.value.ms);
  if (changes.length === 0) return null;
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key !== 'ArrowLeft' && event.key !== 'ArrowRight') return;
    if (event.target instanceof HTMLSelectElement) return;
    event.preventDefault();
    event.stopPropagation();
    stepToChange(event.key === 'ArrowRight' ? 1 : -1);
  };
  return (
    <div class="player" role="group" aria-label="Playback" onKeyDown={onKeyDown}>
      <button
        type="button"
        aria-label="Previous change"
        title="Previous change (←)"
        disabled={index < 0}
        onClick={() => stepToChange(-1)}
      >
        <Icon path="M4 3v10M13 3 6 8l7 5z" />
      </button>
      <button type="button" class="play" title="Play or pause (space)" onClick={togglePlay}>
        <Icon path={isPlaying.value ? 'M5 3v10M11 3v10' : 'M4 2.5 13 8l-9 5.5z'} />
        {isPlaying.value ? 'Pause' : 'Play'}
      </button>
      <button
        type="button"
        aria-label="Next change"
        title="Next change (→)"
        disabled={index >= changes.length - 1}
        onClick={() => stepToChange(1)}
      >
        <Icon path="M12 3v10M3 3l7 5-7 5z" />
      </button>
      <select
        aria-label="Speed"
        title="Speed"
        value={playbackSpeed.value}
        onChange={(event) => (playbackSpeed.value = event.currentTarget.value as PlaybackSpeed)}
      >
        {PLAYBACK_SPEEDS.map((name) => (
          <option key={name}>{name}</option>
        ))}
      </select>
      <span class="count">
        change {index + 1} of {changes.length}
      </span>
    </div>
  );
}

function Icon({ path }: { readonly path: string }) {
  return (
    <svg class="icon" viewBox="0 0 16 16" width="14" height="14" aria-hidden="true">
      <path d={path} />
    </svg>
  );
}
