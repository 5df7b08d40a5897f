import { signal, type Signal } from '@preact/signals';
import { changesMs, lastUpTo, moment } from './network-state.ts';
import { cursorMs, domain } from './state.ts';

/** How long the picture stands before its next change, at most and at least, ms; the second is less where there are many. */
const PACES = {
  slow: { most: 2400, least: 900, whole: 180_000 },
  normal: { most: 1200, least: 450, whole: 60_000 },
  fast: { most: 500, least: 150, whole: 20_000 },
} as const;
export type Pace = keyof typeof PACES | 'real time';
export const PACE_NAMES: readonly Pace[] = ['slow', 'normal', 'fast', 'real time'];

export const pace: Signal<Pace> = signal('normal');
export const isPlaying: Signal<boolean> = signal(false);

/** From the cursor on, to the end of what the timeline shows; from its start where there is no cursor, or at its end. */
function play(): void {
  const { fromMs, toMs } = domain.value;
  const at = cursorMs.value;
  if (at === null || at < fromMs || at >= toMs) cursorMs.value = fromMs;
  isPlaying.value = true;
  let last = performance.now();
  const draw = (now: number): void => {
    if (!isPlaying.value) return;
    const from = cursorMs.value;
    const end = domain.value.toMs;
    if (from === null || from >= end) {
      isPlaying.value = false;
      return;
    }
    const next = movesOnly() ? jumped(from, now - last) : from + (now - last) * speedAt(from);
    if (next !== from) last = now;
    cursorMs.value = Math.min(end, next);
    requestAnimationFrame(draw);
  };
  requestAnimationFrame(draw);
}

function pause(): void {
  isPlaying.value = false;
}

export function togglePlay(): void {
  if (isPlaying.value) pause();
  else play();
}

/** To the next moment at which the picture changes, or to the one before. */
export function stepTo(way: 1 | -1): void {
  pause();
  const changes = changesMs.value;
  const { ms } = moment.value;
  const here = lastUpTo(changes, ms);
  const next = way === 1 ? here + 1 : changes[here] === ms ? here - 1 : here;
  const at = changes[next];
  if (at !== undefined) cursorMs.value = at;
}

/** Lab ms for each ms here: what is dull goes by fast, and what changes can be seen. */
function speedAt(ms: number): number {
  if (pace.value === 'real time') return 1;
  const { toMs } = domain.value;
  const changes = changesMs.value;
  const here = lastUpTo(changes, ms);
  const gap = Math.max(0.001, (changes[here + 1] ?? toMs) - (changes[here] ?? domain.value.fromMs));
  return gap / standsMs(gap);
}

function standsMs(gapMs: number): number {
  if (pace.value === 'real time') return gapMs;
  const { most, least, whole } = PACES[pace.value];
  return Math.min(most, Math.max(gapMs, Math.min(least, whole / (changesMs.value.length + 1))));
}

/** Who wants no motion sees one picture after the other. */
function movesOnly(): boolean {
  return window.matchMedia('(prefers-reduced-motion: reduce)').matches;
}

function jumped(from: number, waitedMs: number): number {
  const next = changesMs.value[lastUpTo(changesMs.value, from) + 1] ?? domain.value.toMs;
  return waitedMs >= standsMs(next - from) ? next : from;
}
