import { batch, computed, signal, type ReadonlySignal, type Signal } from '@preact/signals';
import type { ReportSpan } from '../../../report.ts';
import { unpackPageData, type PackedPageData } from '../../packed-data.ts';
import type { PageData } from '../../page-data.ts';
import { watchEmbeddedData } from './embedded-data.ts';
import { clamp } from './scale.ts';

const embeddedData = watchEmbeddedData((json) => unpackPageData(JSON.parse(json) as PackedPageData));

/**
 * The run data that is embedded in the page. Read its properties inside components and not at module load, so that the
 * components re-render when a live run updates.
 */
export const data: PageData = new Proxy({} as PageData, {
  get: (_, member) => embeddedData.value[member as keyof PageData],
});

/** The highest zoom level shows 1 ms of lab time. */
const MIN_SPAN_MS = 1;

/** A null span means the whole run, which may still be growing. */
const zoomState: Signal<ReportSpan | null> = signal(null);
/** The part of the run that the timeline shows. */
export const visibleSpan: ReadonlySignal<ReportSpan> = computed(() => zoomState.value ?? data.span);
/** The zoomed span, or null for the whole run. */
export const zoomedSpan: ReadonlySignal<ReportSpan | null> = zoomState;
/** The time of the cursor, or null if there is no cursor. */
export const cursorMs: Signal<number | null> = signal(null);
/** The time under the pointer. */
export const hoverMs: Signal<number | null> = signal(null);
/** The time for which signal values are shown next to the signal names: the hover time, or else the cursor time. */
export const readoutMs: ReadonlySignal<number | null> = computed(() => hoverMs.value ?? cursorMs.value);
const lastPick: Signal<{ readonly atMs: number; readonly item: TimelineItem } | null> = signal(null);
/** The timeline item that the reader selected ("picked"). It becomes null when the cursor moves away. */
export const pickedItem: ReadonlySignal<TimelineItem | null> = computed(() => {
  const pick = lastPick.value;
  return pick !== null && pick.atMs === cursorMs.value ? pick.item : null;
});
export const isEventPanelOpen: Signal<boolean> = signal(false);
/** True while the timeline, the topology and the events around the cursor share the window. */
export const isMomentSelected: ReadonlySignal<boolean> = computed(
  () => isEventPanelOpen.value && cursorMs.value !== null,
);
/** The row of the timeline that the selection belongs to. It stays visible when the layout changes. */
export const selectedRow: Signal<Element | null> = signal(null);
/** The `data-row` attribute of the row that the URL selects. The timeline shows it even if it is hidden at first. */
export const linkedRowKey: Signal<string | undefined> = signal(undefined);
/**
 * The number of times that the reader has selected a time or an item. Each selection creates an entry in the browser's
 * history.
 */
export const pickCount: Signal<number> = signal(0);

/** An item in the timeline, such as a period with one signal value, a packet or a step. */
export interface TimelineItem extends ReportSpan {
  readonly text: string;
}

export const isZoomed: ReadonlySignal<boolean> = computed(() => zoomState.value !== null);

/** Zooms to a span, clamped to the run. */
export function showSpan(span: ReportSpan): void {
  const runSpan = data.span;
  const runDurationMs = runSpan.toMs - runSpan.fromMs;
  const width = Math.min(runDurationMs, Math.max(MIN_SPAN_MS, span.toMs - span.fromMs));
  const fromMs = clamp(span.fromMs, runSpan.fromMs, runSpan.toMs - width);
  zoomState.value = width < runDurationMs ? { fromMs, toMs: fromMs + width } : null;
}

export function showWholeRun(): void {
  zoomState.value = null;
}

/** Zooms to a span with some padding, puts the cursor at its start, and opens the event panel. */
export function focusSpan(span: ReportSpan, text: string, row: Element | null = null): void {
  batch(() => {
    const paddingMs = Math.max(2000, (span.toMs - span.fromMs) * 0.4);
    showSpan({ fromMs: span.fromMs - paddingMs, toMs: span.toMs + paddingMs });
    pickTime(span.fromMs, { ...span, text }, row);
  });
}

/**
 * Moves the cursor, opens the event panel, and creates an entry in the browser's history.
 * @param row the timeline row of the item. By default, the selected row stays selected.
 */
export function pickTime(
  atMs: number,
  item: TimelineItem | null = null,
  row: Element | null = selectedRow.peek(),
): void {
  batch(() => {
    moveCursor(atMs);
    lastPick.value = item === null ? null : { atMs: cursorMs.value ?? atMs, item };
    // The values and the topology must show the selected time, which may differ from the time under the pointer.
    hoverMs.value = null;
    selectedRow.value = row;
    isEventPanelOpen.value = true;
    pickCount.value += 1;
  });
}

/** Moves the cursor, and pans the timeline to keep it visible. */
export function moveCursor(ms: number): void {
  const atMs = clamp(ms, data.span.fromMs, data.span.toMs);
  batch(() => {
    const { fromMs, toMs } = visibleSpan.value;
    const half = (toMs - fromMs) / 2;
    if (atMs < fromMs || atMs > toMs) showSpan({ fromMs: atMs - half, toMs: atMs + half });
    cursorMs.value = atMs;
  });
}

/** Zooms in (factor < 1) or out around a time. */
export function zoom(factor: number, aroundMs?: number): void {
  const { fromMs, toMs } = visibleSpan.value;
  const center = clamp(aroundMs ?? cursorMs.value ?? (fromMs + toMs) / 2, fromMs, toMs);
  showSpan({ fromMs: center - (center - fromMs) * factor, toMs: center + (toMs - center) * factor });
}

export function prefersReducedMotion(): boolean {
  return window.matchMedia('(prefers-reduced-motion: reduce)').matches;
}
