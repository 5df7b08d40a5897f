import { signal, type Signal } from '@preact/signals';
import type { TargetedPointerEvent, TargetedWheelEvent } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { clamp } from '../state/scale.ts';
import { data } from '../state/state.ts';
import { TopologyDiagram } from './topology-diagram.tsx';

export const isTopologyMaximized: Signal<boolean> = signal(false);

const MAX_ZOOM = 32;
const ZOOM_STEP = { button: 1.5, wheel: 1.2 };

/** A point of the diagram, as fractions of its size, and the place in the window at which it must stay. */
interface ZoomAnchor {
  readonly fractionX: number;
  readonly fractionY: number;
  readonly clientX: number;
  readonly clientY: number;
}

/** Shows the diagram with zoom and pan. Panning is scrolling, so it also works with keys and on a touch screen. */
export function TopologyViewport() {
  const { width, height, isLarge } = data.network;
  const frame = useRef<HTMLDivElement>(null);
  const anchor = useRef<ZoomAnchor | null>(null);
  const [zoom, setZoom] = useState(1);
  const isMaximized = isTopologyMaximized.value;
  const getDiagramBox = (): DOMRect | undefined => frame.current?.firstElementChild?.getBoundingClientRect();
  const zoomBy = (factor: number, pointer?: MouseEvent): void => {
    const [box, view] = [getDiagramBox(), frame.current?.getBoundingClientRect()];
    if (box === undefined || view === undefined) return;
    const { clientX, clientY } = pointer ?? { clientX: view.x + view.width / 2, clientY: view.y + view.height / 2 };
    anchor.current = {
      clientX,
      clientY,
      fractionX: (clientX - box.x) / box.width,
      fractionY: (clientY - box.y) / box.height,
    };
    setZoom(clamp(zoom * factor, 1, MAX_ZOOM));
  };
  useLayoutEffect(() => {
    const box = getDiagramBox();
    if (box === undefined || anchor.current === null) return;
    const { fractionX, fractionY, clientX, clientY } = anchor.current;
    frame.current?.scrollBy(box.x + fractionX * box.width - clientX, box.y + fractionY * box.height - clientY);
  }, [zoom]);
  // A tall diagram gains no size from a wider frame, so the whole window starts with the names at their full size.
  useLayoutEffect(() => {
    const fittedWidth = (getDiagramBox()?.width ?? width) / zoom;
    anchor.current = null;
    setZoom(isMaximized && !isLarge ? clamp(width / fittedWidth, 1, MAX_ZOOM) : 1);
  }, [isMaximized]);
  const onWheel = (event: TargetedWheelEvent<HTMLDivElement>): void => {
    if (!event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    zoomBy(event.deltaY > 0 ? 1 / ZOOM_STEP.wheel : ZOOM_STEP.wheel, event);
  };
  return (
    <div class="net-view" style={{ '--width': width, '--height': height, '--zoom': zoom }}>
      <div class="tools" role="group" aria-label="Topology controls">
        <button type="button" disabled={zoom === 1} onClick={() => setZoom(1)}>
          Fit
        </button>
        <button type="button" aria-label="Enlarge the topology" onClick={() => zoomBy(ZOOM_STEP.button)}>
          +
        </button>
        <button
          type="button"
          aria-label="Shrink the topology"
          disabled={zoom === 1}
          onClick={() => zoomBy(1 / ZOOM_STEP.button)}
        >
          −
        </button>
        <button type="button" class="maximize" onClick={() => (isTopologyMaximized.value = !isMaximized)}>
          {isMaximized ? 'Back to the report' : 'Whole window'}
        </button>
      </div>
      <div
        class={zoom === 1 ? 'net-frame' : 'net-frame zoomed'}
        ref={frame}
        tabIndex={0}
        role="group"
        aria-label="Topology diagram"
        onWheel={onWheel}
        onPointerDown={startDrag}
        onPointerMove={drag}
      >
        <TopologyDiagram zoom={zoom} />
      </div>
    </div>
  );
}

function startDrag({
  pointerType,
  pointerId,
  button,
  target,
  currentTarget,
}: TargetedPointerEvent<HTMLDivElement>): void {
  // A press on the frame itself is on one of its scroll bars.
  if (pointerType === 'mouse' && button === 0 && target !== currentTarget) currentTarget.setPointerCapture(pointerId);
}

function drag({ pointerId, movementX, movementY, currentTarget }: TargetedPointerEvent<HTMLDivElement>): void {
  if (currentTarget.hasPointerCapture(pointerId)) currentTarget.scrollBy(-movementX, -movementY);
}
