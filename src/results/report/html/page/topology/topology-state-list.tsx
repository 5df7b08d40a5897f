import { useState } from 'preact/hooks';
import { unique } from '../../../../../base/collections/lists.ts';
import { activeStates, type ActiveOverlayState } from './network-state.ts';
import { clamp } from '../state/scale.ts';
import { data } from '../state/state.ts';

/** The number of lines that are shown at first. Problems can extend the list. */
const MAX_LINES = { all: 14, problems: 50 };
/** Problems come first. */
const SORT_ORDER_BY_STYLE = { bad: 0, wait: 1, lead: 2, off: 3, good: 4 } as const;

/** Describes the diagram in text, for screen readers and for exact details. */
export function TopologyStateList() {
  const lines = toListItems(activeStates.value);
  const [isExpanded, setExpanded] = useState(false);
  const problemCount = lines.filter(({ style }) => style === 'bad').length;
  const limit = clamp(problemCount, MAX_LINES.all, MAX_LINES.problems);
  const shown = isExpanded ? lines : lines.slice(0, limit);
  return (
    <ul class="net-states" aria-label="Network state">
      {shown.map(({ style, subject, label, source }) => (
        <li key={`${subject} ${label}`} class={`style-${style}`}>
          <b>{subject}:</b> {label}
          {source !== '' && <span class="dim"> ({source})</span>}
        </li>
      ))}
      {lines.length > limit && (
        <li>
          <button type="button" class="link" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
            {isExpanded ? 'Show fewer' : `Show ${lines.length - limit} more`}
          </button>
        </li>
      )}
      {lines.length === 0 && <li class="dim">No faults or observed states at this time.</li>}
    </ul>
  );
}

interface StateListItem {
  readonly style: keyof typeof SORT_ORDER_BY_STYLE;
  readonly subject: string;
  readonly label: string;
  /** The step that caused the state, or the probes that report it. */
  readonly source: string;
}

function toListItems(states: readonly ActiveOverlayState[]): readonly StateListItem[] {
  const lines = new Map<string, StateListItem>();
  for (const state of states) {
    const line = toListItem(state, states);
    if (line === undefined) continue;
    const key = `${line.subject} ${line.label}`;
    const sources = [lines.get(key)?.source ?? '', line.source].filter((text) => text !== '');
    lines.set(key, { ...line, source: unique(sources).join(', ') });
  }
  return [...lines.values()].sort((a, b) => SORT_ORDER_BY_STYLE[a.style] - SORT_ORDER_BY_STYLE[b.style]);
}

function toListItem(
  { overlay, label, style, isConflict }: ActiveOverlayState,
  states: readonly ActiveOverlayState[],
): StateListItem | undefined {
  const { target } = overlay;
  const cause = overlay.description === undefined ? '' : `step ${overlay.source}`;
  switch (target.type) {
    case 'node':
      return {
        style: isConflict ? 'bad' : style,
        subject: target.node,
        label: isConflict ? `${label}, in conflict with another node` : label,
        source: cause,
      };
    case 'port':
      return { style, subject: `${target.node} ${target.interface}`, label, source: cause };
    case 'link':
      return { style, subject: target.link, label, source: cause };
    case 'direction': {
      const isInBothDirections = states.some(
        (other) =>
          other.label === label &&
          other.overlay.source === overlay.source &&
          other.overlay.target.type === 'direction' &&
          other.overlay.target.link === target.link &&
          other.overlay.target.direction !== target.direction,
      );
      const direction = isInBothDirections ? 'both directions' : describeLinkDirection(target);
      return { style, subject: target.link, label: `${label}, ${direction}`, source: cause };
    }
    // List routing neighbors only if their session has a problem. Healthy pairs would add a line for every link.
    case 'neighbours': {
      const pair = [target.from, target.to].sort().join(' and ');
      return style === 'good' ? undefined : { style, subject: pair, label: `neighbor state is ${label}`, source: '' };
    }
    case 'flow':
      return {
        style,
        subject: target.to === undefined ? target.from : `${target.from} → ${target.to}`,
        label,
        source: overlay.source.replace(/[.[].*$/u, ''),
      };
    default:
      return target satisfies never;
  }
}

/** Returns, for example, 'from sw-a to sw-b'. */
export function describeLinkDirection(place: { readonly link: string; readonly direction: 'a>b' | 'b>a' }): string {
  const link = data.network.links.find(({ id }) => id === place.link);
  const [a, b] = [link?.a.node ?? 'a', link?.b.node ?? 'b'];
  return place.direction === 'a>b' ? `from ${a} to ${b}` : `from ${b} to ${a}`;
}
