import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { countText } from '../../../check/words.ts';
import type { PageLane } from '../page-data.ts';
import { Axis, Cursor, Shades, Steps } from './frame.tsx';
import { Lane } from './lane.tsx';
import { TimelineLegend } from './legend.tsx';
import { Plot } from './plot.tsx';
import { Tracks } from './tracks.tsx';
import { useDrag } from './drag.ts';
import { isPrinted } from './printed.ts';
import { momentLabel } from './scale.ts';
import { wrongAddress } from './address.ts';
import { copied, copyAddress } from './copy.ts';
import { HelpButton } from './help.tsx';
import { data, domain, isZoomed, lookAt, readMs, showAll, zoom } from './state.ts';
import { ofStep } from './things.ts';

/** Faults shaded behind every signal, on one scale of lab time; drag to look closer. */
export function Timeline() {
  const body = useRef<HTMLDivElement>(null);
  const ruler = useRef<HTMLDivElement>(null);
  const width = useWidth(ruler);
  const selection = useDrag(body, ruler);
  return (
    <section aria-labelledby="timeline" class="timeline">
      <h2 id="timeline">Timeline</h2>
      <Tools />
      <div class="tl" ref={body}>
        <div class="tl-ruler" ref={ruler} />
        {width > 0 && (
          <>
            <Shades width={width} />
            <Axis width={width} />
            <Steps width={width} />
            <Tracks width={width} />
            <Lanes width={width} />
            {data.plots.map((plot) => (
              <Plot key={plot.name} plot={plot} width={width} />
            ))}
            <Cursor width={width} selection={selection} />
          </>
        )}
      </div>
      <TimelineLegend />
      <p class="hint">
        Click to see nearby events. Drag to zoom. Press <kbd>?</kbd> for keyboard shortcuts.
      </p>
    </section>
  );
}

function Tools() {
  return (
    <div class="tools" role="group" aria-label="Timeline controls">
      <button type="button" onClick={showAll} disabled={!isZoomed.value}>
        Whole run
      </button>
      <button type="button" aria-label="Zoom in" onClick={() => zoom(0.5)}>
        +
      </button>
      <button
        type="button"
        aria-label="Zoom out"
        onClick={() => zoom(2)}
        disabled={!isZoomed.value}
      >
        −
      </button>
      <span class="gap" />
      {data.steps.slice(0, 12).map((step) => (
        <button
          type="button"
          class="step"
          key={step.id}
          onClick={() => {
            lookAt(step.span, ofStep(step).text);
          }}
        >
          {step.id}
        </button>
      ))}
      <CursorTime />
      <button type="button" onClick={copyAddress}>
        Copy link
      </button>
      <HelpButton />
    </div>
  );
}

function CursorTime() {
  const at = readMs.value;
  const wrong =
    wrongAddress.value === '' ? '' : `The link’s time “${wrongAddress.value}” is not in this run`;
  const said = copied.value === '' ? wrong : copied.value;
  return (
    <output class="at">
      {said !== '' ? said : at === null ? '' : momentLabel(at, domain.value)}
    </output>
  );
}

/** Lanes by the observer or probe that they belong to; those that nobody asked about are a click away. */
function Lanes({ width }: { readonly width: number }) {
  const owners = [...new Set(data.lanes.map(({ owner }) => owner))];
  return (
    <>
      {owners.map((owner) => (
        <Owner
          key={owner}
          name={owner}
          lanes={data.lanes.filter((lane) => lane.owner === owner)}
          width={width}
        />
      ))}
    </>
  );
}

interface OwnerProps {
  readonly name: string;
  readonly lanes: readonly PageLane[];
  readonly width: number;
}

function Owner({ name, lanes, width }: OwnerProps) {
  const asked = lanes.filter((lane) => lane.asked);
  const others = lanes.filter((lane) => !lane.asked);
  const few = asked.length === 0 ? 1 : 2;
  const [open, setOpen] = useState(others.length <= few);
  const shown = open ? [...asked, ...others] : asked;
  return (
    <>
      {shown.map((lane, i) => (
        <Lane key={lane.name} lane={lane} width={width} first={i === 0} />
      ))}
      {others.length > few && (
        <div class="tl-row more">
          <button type="button" class="link" aria-expanded={open} onClick={() => setOpen(!open)}>
            {open
              ? `Show fewer ${name} signals`
              : `Show ${countText(others.length, `${asked.length === 0 ? '' : 'more '}${name} signal`)}`}
          </button>
        </div>
      )}
    </>
  );
}

/** px that styles/print.css leaves to the timeline on a page of A4 or US letter */
const PAPER_PX = 676;

/** The width of an element, px; it follows the window and the paper. */
function useWidth(ref: { readonly current: HTMLElement | null }): number {
  const [width, setWidth] = useState(0);
  // Measured before the first paint, so that the sections below are in place when a link scrolls to one.
  useLayoutEffect(() => {
    const element = ref.current;
    if (element === null) return undefined;
    const measure = (): void => {
      setWidth(Math.floor(element.getBoundingClientRect().width));
    };
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    measure();
    return () => {
      observer.disconnect();
    };
  }, [ref]);
  return isPrinted.value ? PAPER_PX : width;
}
