import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { PageLane, PagePlot } from '../../page-data.ts';
import { classifyTimelineRows } from '../../timeline-rows.ts';
import { TimeAxis, TimelineCursor, FaultShading, StepRows } from './timeline-frame.tsx';
import { findRow } from '../state/find-row.ts';
import { SignalLane } from './lane.tsx';
import { TimelineLegend } from '../viewer/legend.tsx';
import { MoreRows } from './more-rows.tsx';
import { SignalPlot } from './plot.tsx';
import { FrameTracks } from './tracks.tsx';
import { useTimelinePointer } from './use-drag.ts';
import { isPrinting } from '../state/printing.ts';
import { formatAxisTime } from '../state/scale.ts';
import { invalidFragment } from '../state/url-sync.ts';
import { copyStatus, copyViewLink } from '../state/copy-link.ts';
import { HelpButton } from '../viewer/help.tsx';
import {
  data,
  visibleSpan,
  isZoomed,
  focusSpan,
  linkedRowKey,
  readoutMs,
  selectedRow,
  showWholeRun,
  zoom,
} from '../state/state.ts';
import { toStepItem } from './timeline-items.ts';

const MAX_STEP_BUTTONS = 12;

/** Shows all signals on one axis of lab time, with the faults shaded behind them. */
export function TimelineSection() {
  const body = useRef<HTMLDivElement>(null);
  const ruler = useRef<HTMLDivElement>(null);
  const width = useWidth(ruler);
  const selection = useTimelinePointer(body, ruler);
  return (
    <section aria-labelledby="timeline" class="timeline">
      <div class="section-head">
        <h2 id="timeline">Timeline</h2>
        <TimelineToolbar />
      </div>
      <div class="tl-pane">
        <div class="tl" ref={body}>
          <div class="tl-ruler" ref={ruler} />
          {width > 0 && (
            <>
              <FaultShading width={width} />
              <TimeAxis width={width} />
              <StepRows width={width} />
              <SignalRows width={width} />
              <TimelineCursor width={width} selection={selection} />
            </>
          )}
        </div>
      </div>
      <TimelineLegend />
      <p class="hint">
        Click to see nearby events. Drag to zoom. Press <kbd>?</kbd> for keyboard shortcuts.
      </p>
    </section>
  );
}

function TimelineToolbar() {
  return (
    <div class="tools" role="group" aria-label="Timeline controls">
      <button type="button" onClick={showWholeRun} disabled={!isZoomed.value}>
        Whole run
      </button>
      <button type="button" aria-label="Zoom in" onClick={() => zoom(0.5)}>
        +
      </button>
      <button type="button" aria-label="Zoom out" onClick={() => zoom(2)} disabled={!isZoomed.value}>
        −
      </button>
      <span class="gap" />
      {data.steps.slice(0, MAX_STEP_BUTTONS).map((step) => (
        <button
          type="button"
          class="step"
          key={step.id}
          onClick={() => focusSpan(step.span, toStepItem(step).text, document.querySelector('.tl-row.steps'))}
        >
          {step.id}
        </button>
      ))}
      <ToolbarStatus />
      <button type="button" onClick={copyViewLink}>
        Copy link
      </button>
      <HelpButton />
    </div>
  );
}

function ToolbarStatus() {
  return <output class="at">{getStatusText()}</output>;
}

function getStatusText(): string {
  if (copyStatus.value !== '') return copyStatus.value;
  if (invalidFragment.value !== '') return `The link’s time “${invalidFragment.value}” is not in this run`;
  return readoutMs.value === null ? '' : formatAxisTime(readoutMs.value, visibleSpan.value);
}

/** Shows the signals that failed, the control packets, the other signals by observer or probe, and the plots. */
function SignalRows({ width }: { readonly width: number }) {
  const { failedLanes, minorRows } = classifyTimelineRows(data);
  const [isExpanded, setExpanded] = useState(false);
  const linkedKey = linkedRowKey.value;
  useLayoutEffect(() => {
    if (linkedKey !== undefined) selectedRow.value = findRow([linkedKey]) ?? null;
  }, [linkedKey]);
  const isShown = (kind: string, row: PageLane | PagePlot): boolean =>
    isExpanded || !minorRows.has(row) || linkedKey === `${kind} ${row.name}`;
  const otherLanes = data.lanes.filter((lane) => !failedLanes.includes(lane) && isShown('lane', lane));
  const plots = data.plots.filter((plot) => isShown('plot', plot));
  return (
    <>
      {failedLanes.map((lane) => (
        <SignalLane key={lane.name} lane={lane} width={width} hasFailed />
      ))}
      <FrameTracks width={width} />
      {[...Map.groupBy(otherLanes, ({ owner }) => owner)].map(([owner, lanes]) => (
        <LaneGroup key={owner} name={owner} lanes={lanes} width={width} />
      ))}
      {plots.map((plot) => (
        <SignalPlot key={plot.name} plot={plot} width={width} />
      ))}
      <MoreRows count={minorRows.size} noun="row" hasOthers isExpanded={isExpanded} setExpanded={setExpanded} />
    </>
  );
}

interface LaneGroupProps {
  readonly name: string;
  readonly lanes: readonly PageLane[];
  readonly width: number;
}

/** Lanes that the scenario does not reference are collapsed. */
function LaneGroup({ name, lanes, width }: LaneGroupProps) {
  const referenced = lanes.filter((lane) => lane.isReferenced);
  const unreferenced = lanes.filter((lane) => !lane.isReferenced);
  const hasOthers = data.lanes.some((lane) => lane.owner === name && lane.isReferenced);
  const maxUncollapsed = hasOthers ? 2 : 1;
  const [isExpanded, setExpanded] = useState(unreferenced.length <= maxUncollapsed);
  const shown = [
    ...referenced,
    ...unreferenced.filter((lane) => isExpanded || linkedRowKey.value === `lane ${lane.name}`),
  ];
  return (
    <>
      {shown.map((lane, i) => (
        <SignalLane key={lane.name} lane={lane} width={width} isFirstOfOwner={i === 0} />
      ))}
      {unreferenced.length > maxUncollapsed && (
        <MoreRows
          count={unreferenced.length}
          noun={`${name} signal`}
          hasOthers={hasOthers}
          isExpanded={isExpanded}
          setExpanded={setExpanded}
        />
      )}
    </>
  );
}

/** The width that styles/print.css leaves for the timeline on A4 or US Letter paper. */
const PRINT_WIDTH_PX = 628;

/** Returns the width of an element in px. It updates when the window is resized or the page is printed. */
function useWidth(ref: { readonly current: HTMLElement | null }): number {
  const [width, setWidth] = useState(0);
  // Measure before the first paint. The sections below then have their final position when a link scrolls to one of
  // them.
  useLayoutEffect(() => {
    const element = ref.current;
    if (element === null) return undefined;
    const measure = (): void => setWidth(Math.floor(element.getBoundingClientRect().width));
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    measure();
    return () => observer.disconnect();
  }, [ref]);
  return isPrinting.value ? PRINT_WIDTH_PX : width;
}
