import { useEffect, useState } from 'preact/hooks';
import { visibleSpan, hoverMs, pickTime, showWholeRun, showSpan, zoom } from './state.ts';
import { hitTestTimeline } from './timeline-items.ts';

/** The selected range, in px along the ruler. */
export interface DragSelection {
  readonly from: number;
  readonly to: number;
}

interface ElementRef {
  readonly current: HTMLElement | null;
}

/** A shorter drag counts as a click. */
const MIN_DRAG_PX = 6;

interface DragStart {
  readonly px: number;
  /** The key of the row under the pointer. Events no longer report it once the pointer is captured. */
  readonly rowKey: string | undefined;
}

/**
 * Handles pointer input on the timeline. Hovering shows values, a click picks an item, a drag zooms in, and a double
 * click shows the whole run. On a touch screen, a tap picks and a drag scrolls the page.
 */
export function useDrag(body: ElementRef, ruler: ElementRef): DragSelection | null {
  const [selection, setSelection] = useState<DragSelection | null>(null);
  useEffect(() => {
    const element = body.current;
    const scale = ruler.current;
    if (element === null || scale === null) return undefined;
    let start: DragStart | null = null;
    const locate = (event: MouseEvent): PointerPosition => getPointerPosition(scale, event);
    const onPointerDown = (event: PointerEvent): void => {
      const at = event.target instanceof Element ? event.target : element;
      const { px, inside } = locate(event);
      if (event.button !== 0 || at.closest('button, input') !== null || !inside) return;
      start = { px, rowKey: at.closest('[data-row]')?.getAttribute('data-row') ?? undefined };
      if (event.pointerType === 'touch') return;
      event.preventDefault();
      element.setPointerCapture(event.pointerId);
    };
    const onPointerMove = (event: PointerEvent): void => {
      if (event.pointerType === 'touch') return;
      const { px, ms, inside } = locate(event);
      if (start !== null)
        setSelection({ from: Math.min(start.px, px), to: Math.max(start.px, px) });
      hoverMs.value = inside ? ms : null;
    };
    const onPointerUp = (event: PointerEvent): void => {
      const { px, ms } = locate(event);
      const from = start;
      reset();
      if (from === null) return;
      const { fromMs, toMs } = visibleSpan.peek();
      const pxMs = (toMs - fromMs) / Math.max(1, scale.getBoundingClientRect().width);
      if (Math.abs(px - from.px) < MIN_DRAG_PX) {
        const { atMs, item } = hitTestTimeline(from.rowKey, ms, pxMs);
        pickTime(atMs, item);
        return;
      }
      if (event.pointerType === 'touch') return;
      const other = fromMs + from.px * pxMs;
      showSpan({ fromMs: Math.min(other, ms), toMs: Math.max(other, ms) });
    };
    const reset = (): void => {
      start = null;
      setSelection(null);
    };
    const onPointerLeave = (): void => {
      hoverMs.value = null;
    };
    const onWheel = (event: WheelEvent): void => {
      if (!event.ctrlKey && !event.metaKey) return;
      event.preventDefault();
      zoom(event.deltaY > 0 ? 1.25 : 0.8, locate(event).ms);
    };
    element.addEventListener('pointerdown', onPointerDown);
    element.addEventListener('pointermove', onPointerMove);
    element.addEventListener('pointerup', onPointerUp);
    element.addEventListener('pointercancel', reset);
    element.addEventListener('pointerleave', onPointerLeave);
    element.addEventListener('dblclick', showWholeRun);
    element.addEventListener('wheel', onWheel, { passive: false });
    return () => {
      element.removeEventListener('pointerdown', onPointerDown);
      element.removeEventListener('pointermove', onPointerMove);
      element.removeEventListener('pointerup', onPointerUp);
      element.removeEventListener('pointercancel', reset);
      element.removeEventListener('pointerleave', onPointerLeave);
      element.removeEventListener('dblclick', showWholeRun);
      element.removeEventListener('wheel', onWheel);
    };
  }, [body, ruler]);
  return selection;
}

interface PointerPosition {
  readonly px: number;
  readonly ms: number;
  readonly inside: boolean;
}

function getPointerPosition(scale: HTMLElement, event: MouseEvent): PointerPosition {
  const box = scale.getBoundingClientRect();
  const raw = event.clientX - box.left;
  const px = Math.max(0, Math.min(raw, box.width));
  const { fromMs, toMs } = visibleSpan.peek();
  const ms = fromMs + (px / Math.max(1, box.width)) * (toMs - fromMs);
  return { px, ms, inside: raw >= 0 && raw <= box.width };
}
