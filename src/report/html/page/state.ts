import { batch, computed, signal } from '@preact/signals';
import type { ReadonlySignal, Signal } from '@preact/signals';
import type { ReportSpan } from '../../report.ts';
import { unpackPageData, type PackedPageData } from '../packed-data.ts';
import type { PageData } from '../page-data.ts';

const element = document.getElementById('data');
const embedded: Signal<PageData> = signal(parseEmbeddedData());
// `chaos serve` writes the data of a run that goes on anew, and says so by this event
element?.addEventListener('change', () => {
  embedded.value = parseEmbeddedData();
});

function parseEmbeddedData(): PageData {
  return unpackPageData(JSON.parse(element?.textContent ?? '') as PackedPageData);
}

/** The embedded run. Its members are read in components, which are drawn again when it goes on, and not as modules load. */
export const data: PageData = new Proxy({} as PageData, {
  get: (_, member) => embedded.value[member as keyof PageData],
});

/** a millisecond of lab time across the screen is as near as it gets */
const MIN_SPAN_MS = 1;

/** null: the whole run, however long it is by now */
const zoomState: Signal<ReportSpan | null> = signal(null);
/** The part of the run that the timeline shows. */
export const visibleSpan: ReadonlySignal<ReportSpan> = computed(() => zoomState.value ?? data.span);
/** The part that was chosen; null: the whole run. */
export const zoomedSpan: ReadonlySignal<ReportSpan | null> = zoomState;
/** The moment that is looked at; null: none. */
export const cursorMs: Signal<number | null> = signal(null);
/** The moment under the pointer. */
export const hoverMs: Signal<number | null> = signal(null);
/** The moment whose values stand beside the names. */
export const readoutMs: ReadonlySignal<number | null> = computed(
  () => hoverMs.value ?? cursorMs.value,
);
const picked: Signal<{ readonly atMs: number; readonly what: TimelineItem } | null> = signal(null);
/** What was picked in the timeline, as long as the cursor is at it. */
export const pickedItem: ReadonlySignal<TimelineItem | null> = computed(() => {
  const last = picked.value;
  return last !== null && last.atMs === cursorMs.value ? last.what : null;
});
/** The events around the cursor stay in sight, whatever else is. */
export const isEventPanelOpen: Signal<boolean> = signal(false);
/** How often somebody picked a moment: each is an entry in the browser's history. */
export const pickCount: Signal<number> = signal(0);

/** A thing in the timeline: an episode, a frame, a step. */
export interface TimelineItem extends ReportSpan {
  readonly text: string;
}

export const isZoomed: ReadonlySignal<boolean> = computed(() => zoomState.value !== null);

/** Shows a part of the run, cut to what there is. */
export function showSpan(span: ReportSpan): void {
  const whole = data.span;
  const wholeMs = whole.toMs - whole.fromMs;
  const width = Math.min(wholeMs, Math.max(MIN_SPAN_MS, span.toMs - span.fromMs));
  const fromMs = Math.max(whole.fromMs, Math.min(span.fromMs, whole.toMs - width));
  zoomState.value = width < wholeMs ? { fromMs, toMs: fromMs + width } : null;
}

export function showWholeRun(): void {
  zoomState.value = null;
}

/** A span with room on both sides, the cursor at its start, and the events around that. */
export function focusSpan(span: ReportSpan, text?: string): void {
  batch(() => {
    const paddingMs = Math.max(2000, (span.toMs - span.fromMs) * 0.4);
    showSpan({ fromMs: span.fromMs - paddingMs, toMs: span.toMs + paddingMs });
    pickTime(span.fromMs, text === undefined ? null : { ...span, text });
  });
  showTimeline();
}

export function showTimeline(): void {
  document
    .getElementById('timeline')
    ?.scrollIntoView({ block: 'start', behavior: scrollBehavior() });
}

/** Puts the cursor at a moment, for good: with the events around it, and an entry in the browser's history. */
export function pickTime(atMs: number, item: TimelineItem | null = null): void {
  batch(() => {
    moveCursor(atMs);
    picked.value = item === null ? null : { atMs: cursorMs.value ?? atMs, what: item };
    isEventPanelOpen.value = true;
    pickCount.value += 1;
  });
}

/** Moves the cursor; the timeline follows it. */
export function moveCursor(ms: number): void {
  const whole = data.span;
  const atMs = Math.max(whole.fromMs, Math.min(ms, whole.toMs));
  batch(() => {
    const { fromMs, toMs } = visibleSpan.value;
    const half = (toMs - fromMs) / 2;
    if (atMs < fromMs || atMs > toMs) showSpan({ fromMs: atMs - half, toMs: atMs + half });
    cursorMs.value = atMs;
  });
}

/** Nearer (factor < 1) or further, around a moment. */
export function zoom(factor: number, aroundMs?: number): void {
  const { fromMs, toMs } = visibleSpan.value;
  const around = aroundMs ?? cursorMs.value ?? (fromMs + toMs) / 2;
  const center = Math.max(fromMs, Math.min(around, toMs));
  showSpan({
    fromMs: center - (center - fromMs) * factor,
    toMs: center + (toMs - center) * factor,
  });
}

function scrollBehavior(): ScrollBehavior {
  return window.matchMedia('(prefers-reduced-motion: reduce)').matches ? 'auto' : 'smooth';
}
