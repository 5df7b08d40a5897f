import type { Span } from '../../../check/truth.ts';
import type { ShownState } from '../../../observe/shown.ts';
import type { RunEvent } from '../../../record/events.ts';
import type { PageShown } from './network-data.ts';

const FENCED = 'fenced';

/**
 * Nodes that are off, and daemons that have ended, until they are there again. A node that was turned off while no fault
 * did it was fenced by another one.
 *
 * @param isTaken whether a fault that acts on a node is in force there
 */
export function shownLife(
  events: readonly RunEvent[],
  span: Span,
  isTaken: (node: string, atNs: number) => boolean,
  stateOf: (as: Readonly<Record<string, ShownState>>) => number,
): readonly PageShown[] {
  const lives = new Map<
    string,
    { readonly node: string; readonly steps: (number | string | null)[] }
  >();
  const set = (node: string, what: string, t: number, value: string | null): void => {
    const key = JSON.stringify([node, what]);
    const life = lives.get(key) ?? { node, steps: [] };
    if (life.steps.length === 0 && value === null) return;
    lives.set(key, life);
    life.steps.push(Math.max(t, span.fromNs) / 1e6, value);
  };
  for (const event of events) {
    // what ends with the lab says nothing
    if (event.t > span.toNs) break;
    if (event.type === 'node-down') {
      const why =
        event.end !== undefined ? 'exited' : isTaken(event.node, event.t) ? 'off' : FENCED;
      set(event.node, '', event.t, why);
    } else if (event.type === 'node-up') set(event.node, '', event.t, null);
    else if (event.type === 'service-exited') {
      set(event.node, event.service, event.t, `${event.service} exited`);
    } else if (event.type === 'service-started') set(event.node, event.service, event.t, null);
  }
  return [...lives.values()].map(({ node, steps }) => {
    const said = [...new Set(steps.filter((value) => typeof value === 'string'))];
    const as = Object.fromEntries(
      said.map((say): [string, ShownState] => [say, { say, look: 'bad' }]),
    );
    return { at: { type: 'node', node }, by: '', as: stateOf(as), steps };
  });
}
