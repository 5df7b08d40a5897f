import { signal, type Signal } from '@preact/signals';
import { findLastIndexAtOrBefore } from '../../../../../base/collections/partition-point.ts';
import { changeTimesMs, diagramTime } from './network-state.ts';
import { clamp } from '../state/scale.ts';
import { prefersReducedMotion, cursorMs, visibleSpan } from '../state/state.ts';

/**
 * For each playback speed, the maximum and minimum time in ms for which one state of the topology diagram is shown. If
 * a run has many changes, the minimum shrinks so that they fit into `totalMs`.
 */
const DISPLAY_TIMES_BY_SPEED = {
  slow: { maxMs: 2400, minMs: 900, totalMs: 180_000 },
  normal: { maxMs: 1200, minMs: 450, totalMs: 60_000 },
  fast: { maxMs: 500, minMs: 150, totalMs: 20_000 },
} as const;
export type PlaybackSpeed = keyof typeof DISPLAY_TIMES_BY_SPEED | 'real time';
export const PLAYBACK_SPEEDS: readonly PlaybackSpeed[] = ['slow', 'normal', 'fast', 'real time'];

export const playbackSpeed: Signal<PlaybackSpeed> = signal('normal');
export const isPlaying: Signal<boolean> = signal(false);

/**
 * Plays from the cursor to the end of the visible span. Starts at the beginning if the cursor is not within the span.
 */
function play(): void {
  const { fromMs, toMs } = visibleSpan.value;
  const startMs = cursorMs.value;
  if (startMs === null || startMs < fromMs || startMs >= toMs) cursorMs.value = fromMs;
  isPlaying.value = true;
  let lastFrameMs = performance.now();
  const onAnimationFrame = (now: number): void => {
    if (!isPlaying.value) return;
    const from = cursorMs.value;
    const end = visibleSpan.value.toMs;
    if (from === null || from >= end) {
      isPlaying.value = false;
      return;
    }
    const next = prefersReducedMotion()
      ? nextTimeWithoutMotion(from, now - lastFrameMs)
      : from + (now - lastFrameMs) * getPlaybackRate(from);
    if (next !== from) lastFrameMs = now;
    cursorMs.value = Math.min(end, next);
    requestAnimationFrame(onAnimationFrame);
  };
  requestAnimationFrame(onAnimationFrame);
}

function pause(): void {
  isPlaying.value = false;
}

export function togglePlay(): void {
  if (isPlaying.value) pause();
  else play();
}

/** Moves the cursor to the next or previous change of the diagram. */
export function stepToChange(direction: 1 | -1): void {
  pause();
  const changes = changeTimesMs.value;
  const { ms } = diagramTime.value;
  const index = findLastIndexAtOrBefore(changes, ms);
  const previousIndex = changes[index] === ms ? index - 1 : index;
  const targetMs = changes[direction === 1 ? index + 1 : previousIndex];
  if (targetMs !== undefined) cursorMs.value = targetMs;
}

/**
 * Returns the playback rate at a time, in ms of lab time per ms of real time. Idle periods pass quickly, and changes
 * are slow enough to see.
 */
function getPlaybackRate(ms: number): number {
  if (playbackSpeed.value === 'real time') return 1;
  const { fromMs, toMs } = visibleSpan.value;
  const changes = changeTimesMs.value;
  const index = findLastIndexAtOrBefore(changes, ms);
  const gapMs = Math.max(0.001, (changes[index + 1] ?? toMs) - (changes[index] ?? fromMs));
  return gapMs / getDisplayDurationMs(gapMs);
}

function getDisplayDurationMs(gapMs: number): number {
  if (playbackSpeed.value === 'real time') return gapMs;
  const { maxMs, minMs, totalMs } = DISPLAY_TIMES_BY_SPEED[playbackSpeed.value];
  const shortestMs = Math.min(minMs, totalMs / (changeTimesMs.value.length + 1));
  return clamp(gapMs, shortestMs, maxMs);
}

/**
 * Returns the next cursor time for readers who prefer reduced motion. Playback then jumps from one change to the next.
 */
function nextTimeWithoutMotion(from: number, waitedMs: number): number {
  const next = changeTimesMs.value[findLastIndexAtOrBefore(changeTimesMs.value, from) + 1] ?? visibleSpan.value.toMs;
  return waitedMs >= getDisplayDurationMs(next - from) ? next : from;
}
