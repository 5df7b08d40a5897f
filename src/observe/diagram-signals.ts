import { instancePath } from './signal-path.ts';

/**
 * What a signal says of a part of the lab, for a picture of the lab at a moment. Plain JSON: reports carry it along with the
 * values of the signal.
 */
export interface DiagramSignal {
  /** its path */
  readonly signal: string;
  readonly at: DiagramSignalTarget;
  /** what stands there while it has that value, as text; other values say nothing of it */
  readonly as: Readonly<Record<string, DiagramSignalState>>;
  /** a name for what only one part of the lab should be at a time: with two of them something is wrong */
  readonly sole?: string;
}

export type DiagramSignalTarget =
  | { readonly type: 'node'; readonly node: string }
  /** an end of a link */
  | { readonly type: 'port'; readonly node: string; readonly interface: string }
  | { readonly type: 'link'; readonly link: string }
  /** routers that speak with each other, as the first one sees it */
  | { readonly type: 'neighbours'; readonly from: string; readonly to: string }
  /** users of something: a node, and the node or the address that serves them; absent: one of several */
  | { readonly type: 'flow'; readonly from: string; readonly to?: string };

export interface DiagramSignalState {
  /** in one to three words: 'master', 'blocks' */
  readonly say: string;
  readonly look: DiagramSignalStyle;
}

/** lead: it serves, or decides; good: as it should be; wait: on its way; off: it takes no part; bad: it fails */
export const DIAGRAM_STYLES = ['lead', 'good', 'wait', 'off', 'bad'] as const;
export type DiagramSignalStyle = (typeof DIAGRAM_STYLES)[number];

/** Of `<path>["fw-a"]`, ... for each of these nodes: what its values say of that node. */
export function toNodeDiagramSignals(
  path: string,
  nodes: readonly string[],
  as: DiagramSignal['as'],
  sole?: string,
): readonly DiagramSignal[] {
  return nodes.map((node) => ({
    signal: instancePath(path, node),
    at: { type: 'node', node },
    as,
    ...(sole !== undefined && { sole }),
  }));
}

/** Of `<path>["r-a","r-b"]`, ...: `good` is the state that neighbours should come to, `none` those without any contact. */
export function toNeighborDiagramSignals(
  path: string,
  pairs: readonly (readonly [string, string])[],
  states: readonly string[],
  { good, none }: { readonly good: string; readonly none: readonly string[] },
): readonly DiagramSignal[] {
  const as = Object.fromEntries(
    states.map((state): [string, DiagramSignalState] => [
      state,
      { say: state, look: state === good ? 'good' : none.includes(state) ? 'bad' : 'wait' },
    ]),
  );
  return pairs.map(([from, to]) => ({
    signal: instancePath(path, from, to),
    at: { type: 'neighbours', from, to },
    as,
  }));
}
