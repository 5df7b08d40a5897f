import { useEffect, useState } from 'preact/hooks';
import { clamp } from '../state/scale.ts';
import { visibleSpan, hoverMs, pickTime, showWholeRun, showSpan, zoom } from '../state/state.ts';
import { hitTestTimeline } from './timeline-items.ts';

/** The range that the reader is dragging over, in px from the left edge of the timeline's drawing area. */
export interface DragSelection {
  readonly from: number;
  readonly to: number;
}

interface ElementRef {
  readonly current: HTMLElement | null;
}

/** A shorter drag counts as a click. */
const MIN_DRAG_PX = 6;
const DOUBLE_CLICK_MS = 500;

interface DragStart {
  readonly px: number;
  /** The row in which the drag started. It is saved because pointer capture changes the target of later events. */
  readonly row: Element | null;
  readonly rowKey: string | undefined;
}

/**
 * Handles pointer input on the timeline. Hovering shows values, a click picks an item, a drag zooms in, and a double
 * click shows the whole run. On a touch screen, a tap picks and a drag scrolls the page.
 */
export function useTimelinePointer(body: ElementRef, ruler: ElementRef): DragSelection | null {
  const [selection, setSelection] = useState<DragSelection | null>(null);
  useEffect(() => {
    const element = body.current;
    const rulerElement = ruler.current;
    if (element === null || rulerElement === null) return undefined;
    let start: DragStart | null = null;
    let lastClickMs = -Infinity;
    const locate = (event: MouseEvent): PointerPosition => getPointerPosition(rulerElement, event);
    const onPointerDown = (event: PointerEvent): void => {
      const targetElement = event.target instanceof Element ? event.target : element;
      const { px, isInside } = locate(event);
      if (event.button !== 0 || targetElement.closest('button, input') !== null || !isInside) return;
      start = {
        px,
        row: targetElement.closest('.tl-row:not(.tl-axis, .more)'),
        rowKey: targetElement.closest('[data-row]')?.getAttribute('data-row') ?? undefined,
      };
      if (event.pointerType === 'touch') return;
      event.preventDefault();
      element.setPointerCapture(event.pointerId);
    };
    const onPointerMove = (event: PointerEvent): void => {
      if (event.pointerType === 'touch') return;
      const { px, ms, isInside } = locate(event);
      if (start !== null) setSelection({ from: Math.min(start.px, px), to: Math.max(start.px, px) });
      hoverMs.value = isInside ? ms : null;
    };
    const onPointerUp = (event: PointerEvent): void => {
      const { px, ms } = locate(event);
      const dragStart = start;
      reset();
      if (dragStart === null) return;
      const { fromMs, toMs } = visibleSpan.peek();
      const msPerPx = (toMs - fromMs) / Math.max(1, rulerElement.getBoundingClientRect().width);
      if (Math.abs(px - dragStart.px) < MIN_DRAG_PX) {
        const { atMs, item } = hitTestTimeline(dragStart.rowKey, ms, msPerPx);
        pickTime(atMs, item, dragStart.row);
        lastClickMs = event.timeStamp;
        return;
      }
      if (event.pointerType === 'touch') return;
      const dragStartMs = fromMs + dragStart.px * msPerPx;
      showSpan({ fromMs: Math.min(dragStartMs, ms), toMs: Math.max(dragStartMs, ms) });
    };
    const reset = (): void => {
      start = null;
      setSelection(null);
    };
    const onPointerLeave = (): void => {
      hoverMs.value = null;
    };
    // The first click changes the layout, so the second one may land outside the timeline.
    const onDoubleClick = ({ timeStamp }: MouseEvent): void => {
      if (timeStamp - lastClickMs < DOUBLE_CLICK_MS) showWholeRun();
    };
    const onWheel = (event: WheelEvent): void => {
      if (!event.ctrlKey && !event.metaKey) return;
      event.preventDefault();
      zoom(event.deltaY > 0 ? 1.25 : 0.8, locate(event).ms);
    };
    const listeners = new AbortController();
    const { signal } = listeners;
    element.addEventListener('pointerdown', onPointerDown, { signal });
    element.addEventListener('pointermove', onPointerMove, { signal });
    element.addEventListener('pointerup', onPointerUp, { signal });
    element.addEventListener('pointercancel', reset, { signal });
    element.addEventListener('pointerleave', onPointerLeave, { signal });
    document.addEventListener('dblclick', onDoubleClick, { signal });
    element.addEventListener('wheel', onWheel, { signal, passive: false });
    return () => listeners.abort();
  }, [body, ruler]);
  return selection;
}

interface PointerPosition {
  readonly px: number;
  readonly ms: number;
  readonly isInside: boolean;
}

function getPointerPosition(rulerElement: HTMLElement, event: MouseEvent): PointerPosition {
  const box = rulerElement.getBoundingClientRect();
  const unclampedPx = event.clientX - box.left;
  const px = clamp(unclampedPx, 0, box.width);
  const { fromMs, toMs } = visibleSpan.peek();
  const ms = fromMs + (px / Math.max(1, box.width)) * (toMs - fromMs);
  return { px, ms, isInside: unclampedPx >= 0 && unclampedPx <= box.width };
}
