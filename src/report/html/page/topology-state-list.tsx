import { unique } from '../../../collections/lists.ts';
import { activeStates, type ActiveOverlayState } from './network-state.ts';
import { data } from './state.ts';

const MAX_LINES = 14;
/** Problems come first. */
const SORT_ORDER_BY_STYLE = { bad: 0, wait: 1, lead: 2, off: 3, good: 4 } as const;

/** Describes the diagram in text, for screen readers and for exact details. */
export function TopologyStateList() {
  const lines = toListItems(activeStates.value);
  const shown = lines.slice(0, MAX_LINES);
  return (
    <ul class="net-states" aria-label="Network state">
      {shown.map(({ look, subject, label, source }) => (
        <li key={`${subject} ${label}`} class={`look-${look}`}>
          <b>{subject}:</b> {label}
          {source !== '' && <span class="dim"> ({source})</span>}
        </li>
      ))}
      {lines.length > shown.length && <li class="dim">and {lines.length - shown.length} more</li>}
      {lines.length === 0 && <li class="dim">No faults or observed states at this time.</li>}
    </ul>
  );
}

interface StateListItem {
  readonly look: keyof typeof SORT_ORDER_BY_STYLE;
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
  return [...lines.values()].sort((a, b) => SORT_ORDER_BY_STYLE[a.look] - SORT_ORDER_BY_STYLE[b.look]);
}

function toListItem(
  { overlay, say, look, isConflict }: ActiveOverlayState,
  states: readonly ActiveOverlayState[],
): StateListItem | undefined {
  const { at } = overlay;
  const cause = overlay.about === undefined ? '' : `step ${overlay.by}`;
  switch (at.type) {
    case 'node':
      return {
        look: isConflict ? 'bad' : look,
        subject: at.node,
        label: isConflict ? `${say}, in conflict with another node` : say,
        source: cause,
      };
    case 'port':
      return { look, subject: `${at.node} ${at.interface}`, label: say, source: cause };
    case 'link':
      return { look, subject: at.link, label: say, source: cause };
    case 'direction': {
      const isInBothDirections = states.some(
        (other) =>
          other.say === say &&
          other.overlay.by === overlay.by &&
          other.overlay.at.type === 'direction' &&
          other.overlay.at.link === at.link &&
          other.overlay.at.direction !== at.direction,
      );
      const direction = isInBothDirections ? 'both directions' : describeLinkDirection(at);
      return { look, subject: at.link, label: `${say}, ${direction}`, source: cause };
    }
    // List routing neighbors only if their session has a problem. Healthy pairs would add a line for every link.
    case 'neighbours': {
      const pair = [at.from, at.to].sort().join(' and ');
      return look === 'good' ? undefined : { look, subject: pair, label: `neighbor state is ${say}`, source: '' };
    }
    case 'flow':
      return {
        look,
        subject: at.to === undefined ? at.from : `${at.from} → ${at.to}`,
        label: say,
        source: overlay.by.replace(/[.[].*$/u, ''),
      };
    default:
      return at satisfies never;
  }
}

/** Returns, for example, 'from sw-a to sw-b'. */
export function describeLinkDirection(place: { readonly link: string; readonly direction: 'a>b' | 'b>a' }): string {
  const link = data.network.links.find(({ id }) => id === place.link);
  const [a, b] = [link?.a.node ?? 'a', link?.b.node ?? 'b'];
  return place.direction === 'a>b' ? `from ${a} to ${b}` : `from ${b} to ${a}`;
}
