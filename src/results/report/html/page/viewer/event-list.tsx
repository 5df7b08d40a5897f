import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { formatCount } from '../../../../../base/text/format.ts';
import { formatMs } from '../../../format-values.ts';
import type { PageLine } from '../../page-data.ts';
import { isShownByDefault, findLineIndex, filterEventLines } from './event-filter.ts';
import { formatAxisTime } from '../state/scale.ts';
import {
  cursorMs,
  data,
  visibleSpan,
  hoverMs,
  isEventPanelOpen,
  isMomentSelected,
  pickTime,
  pickedItem,
} from '../state/state.ts';
import { withNonBreakingUnits } from '../controls/labels.ts';

/** The number of rows that are rendered at first on each side of the cursor, and that are added at a time. */
const ROWS_PER_PAGE = 80;

/** The line whose button was just pressed. Its row is rendered again, and must then get the focus back. */
let pressedLine: PageLine | undefined;

/** The label of each kind of event in a row, and the name of its filter. The filters appear in this order. */
const KIND_LABELS: Readonly<Record<PageLine['kind'], { readonly row: string; readonly filter: string }>> = {
  fault: { row: 'step', filter: 'steps' },
  signal: { row: 'signal', filter: 'signals' },
  run: { row: 'run', filter: 'run' },
  daemon: { row: 'daemon', filter: 'daemon logs' },
  frame: { row: 'packet', filter: 'control packets' },
  probe: { row: 'probe', filter: 'probe details' },
  detail: { row: 'fault', filter: 'fault details' },
};
const KINDS = Object.keys(KIND_LABELS) as readonly PageLine['kind'][];

/** Lists the events around the cursor. Without a cursor, lists the events in the visible span of the timeline. */
export function EventList() {
  const cursorTimeMs = cursorMs.value;
  const [search, setSearch] = useState('');
  const [node, setNode] = useState('');
  const [kindOverrides, setKindOverrides] = useState<Partial<Record<PageLine['kind'], boolean>>>({});
  const view = { hasCursor: cursorTimeMs !== null, isFiltered: search !== '' || node !== '' };
  const isHidden = (kind: PageLine['kind']): boolean => !(kindOverrides[kind] ?? isShownByDefault(kind, view));
  const { log } = data;
  const kinds = KINDS.filter((kind) => log.some((line) => line.kind === kind));
  const shownKinds = kinds.filter((kind) => !isHidden(kind));
  const matchingLines = useMemo(
    () => filterEventLines(log, { kinds: new Set(shownKinds), node, search }),
    [log, shownKinds.join(), node, search],
  );
  const isOpen = isMomentSelected.value;
  return (
    <section aria-labelledby="log" class={isOpen ? 'events open' : 'events'}>
      <div class="section-head">
        <h2 id="log">Events{cursorTimeMs !== null && <span> around {formatTime(cursorTimeMs)}</span>}</h2>
        <NodeFilter node={node} onSelect={setNode} />
        <input
          type="search"
          aria-label="Search"
          placeholder="Search"
          value={search}
          onInput={(event) => setSearch(event.currentTarget.value)}
        />
        {isOpen && (
          <button
            type="button"
            class="close"
            aria-label="Close the event panel"
            title="Close (Esc)"
            onClick={() => (isEventPanelOpen.value = false)}
          >
            ×
          </button>
        )}
      </div>
      <div class="log-tools">
        {kinds.map((kind) => (
          <label class="tick" key={kind}>
            <input
              type="checkbox"
              checked={!isHidden(kind)}
              onChange={({ currentTarget }) => setKindOverrides({ ...kindOverrides, [kind]: currentTarget.checked })}
            />{' '}
            {KIND_LABELS[kind].filter}
          </label>
        ))}
      </div>
      <EventRows lines={matchingLines} />
      {data.omittedLineCount > 0 && (
        <p class="note">
          This report omits {formatCount(data.omittedLineCount, 'event')} far from any fault or violation. The run
          directory has the complete logs.
        </p>
      )}
    </section>
  );
}

function NodeFilter({ node, onSelect }: { readonly node: string; readonly onSelect: (node: string) => void }) {
  const { nodes } = data.network;
  if (nodes.length < 2) return null;
  return (
    <select aria-label="Node" value={node} onChange={(event) => onSelect(event.currentTarget.value)}>
      <option value="">all nodes</option>
      {nodes.map(({ name }) => (
        <option key={name}>{name}</option>
      ))}
    </select>
  );
}

/** Renders the rows near the cursor, or the first rows of the visible span. Scrolling and two buttons add more. */
function EventRows({ lines }: { readonly lines: readonly PageLine[] }) {
  const cursorTimeMs = cursorMs.value;
  const { fromMs, toMs } = visibleSpan.value;
  // Add 1 µs to include the events at the very end of the span.
  const [first, end] =
    cursorTimeMs === null ? [findLineIndex(lines, fromMs), findLineIndex(lines, toMs + 1e-3)] : [0, lines.length];
  const next = cursorTimeMs === null ? first : findLineIndex(lines, cursorTimeMs);
  const initial = {
    lines,
    next,
    before: ROWS_PER_PAGE,
    after: cursorTimeMs === null ? 2 * ROWS_PER_PAGE : ROWS_PER_PAGE,
  };
  const [extended, setExtended] = useState(initial);
  const counts = extended.lines === lines && extended.next === next ? extended : initial;
  const extend = (side: 'before' | 'after'): void => setExtended({ ...counts, [side]: counts[side] + ROWS_PER_PAGE });
  const [from, to] = [Math.max(first, next - counts.before), Math.min(end, next + counts.after)];
  const cursorRow = useRef<HTMLTableRowElement>(null);
  const item = pickedItem.value;
  useLayoutEffect(() => {
    const row = cursorRow.current;
    const list = row?.closest('.scroll');
    if (row == null || list == null) return undefined;
    const showCursor = (): void =>
      list.scrollBy(0, row.getBoundingClientRect().top - list.getBoundingClientRect().top - list.clientHeight / 3);
    showCursor();
    // The list shrinks when the timeline above it gets its rows.
    const observer = new ResizeObserver(showCursor);
    observer.observe(list);
    return () => observer.disconnect();
  }, [cursorTimeMs, next, isMomentSelected.value]);
  const renderRows = (start: number, stop: number) =>
    lines.slice(start, stop).map((line, i) => <EventRow key={start + i} line={line} />);
  return (
    <>
      <div
        class="scroll log"
        tabIndex={0}
        role="group"
        aria-label="Event list"
        onScroll={({ currentTarget: { scrollTop, clientHeight, scrollHeight } }) => {
          if (to < end && scrollTop + 2 * clientHeight > scrollHeight) extend('after');
        }}
      >
        <MoreEventsButton count={from - first} noun="earlier event" onClick={() => extend('before')} />
        <table>
          <thead class="hidden">
            <tr>
              <th scope="col">Lab time</th>
              <th scope="col">Type</th>
              <th scope="col">Event</th>
            </tr>
          </thead>
          <tbody>
            {renderRows(from, next)}
            {cursorTimeMs !== null && (
              <tr class="cursor-row" ref={cursorRow}>
                <td class="num">{formatTime(cursorTimeMs)}</td>
                <td colSpan={2}>
                  {item === null ? 'cursor' : withNonBreakingUnits(item.text)}
                  {item !== null && item.toMs > cursorTimeMs && <GoToEndButton ms={item.toMs} />}
                </td>
              </tr>
            )}
            {renderRows(next, to)}
          </tbody>
        </table>
        <MoreEventsButton count={end - to} noun="later event" onClick={() => extend('after')} />
      </div>
      <p class="note" role="status">
        {first === end && `No events match the filters${cursorTimeMs === null ? ' in this time range' : ''}.`}
      </p>
    </>
  );
}

interface MoreEventsButtonProps {
  readonly count: number;
  readonly noun: string;
  readonly onClick: () => void;
}

function MoreEventsButton({ count, noun, onClick }: MoreEventsButtonProps) {
  if (count === 0) return null;
  return (
    <button type="button" class="link more-events" onClick={onClick}>
      Show more ({formatCount(count, noun)})
    </button>
  );
}

/** A button that moves the cursor to the end of the selected timeline item, such as a fault or a violation. */
function GoToEndButton({ ms }: { readonly ms: number }) {
  return (
    <button type="button" class="link" onClick={() => pickTime(ms)}>
      Go to the end ({formatTime(ms)})
    </button>
  );
}

function EventRow({ line }: { readonly line: PageLine }) {
  const cursorTimeMs = cursorMs.value;
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    if (pressedLine !== line) return;
    pressedLine = undefined;
    button.current?.focus({ preventScroll: true });
  });
  return (
    <tr class={line.kind} onPointerMove={() => (hoverMs.value = line.t)} onPointerLeave={() => (hoverMs.value = null)}>
      <td class="num">
        <button
          type="button"
          class="link"
          title={cursorTimeMs === null ? '' : formatCursorDistance(line.t - cursorTimeMs)}
          ref={button}
          onClick={() => {
            pressedLine = line;
            pickTime(line.t);
          }}
        >
          {formatTime(line.t)}
        </button>
      </td>
      <td class="kind">{KIND_LABELS[line.kind].row}</td>
      <td>{line.text}</td>
    </tr>
  );
}

function formatCursorDistance(ms: number): string {
  if (ms === 0) return 'at the cursor';
  return `${formatMs(Math.abs(ms))} ${ms < 0 ? 'before' : 'after'} the cursor`;
}

/** Formats a time in seconds with a precision of 1 ms, at any zoom level. */
function formatTime(ms: number): string {
  return formatAxisTime(ms, { fromMs: 0, toMs: 1000 });
}
