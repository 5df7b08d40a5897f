import { instancePath } from './signal-path.ts';

/**
 * Describes how a signal is drawn in the topology diagram. It is plain JSON, and reports include it with the signal's
 * values.
 */
export interface DiagramSignal {
  /** The signal's path. */
  readonly signal: string;
  readonly at: DiagramSignalTarget;
  /** The label and style for each value, keyed by the value as a string. Other values are not drawn. */
  readonly as: Readonly<Record<string, DiagramSignalState>>;
  /** The name of a role that only one element should have at a time. Two elements with this role indicate a problem. */
  readonly sole?: string;
}

export type DiagramSignalTarget =
  | { readonly type: 'node'; readonly node: string }
  /** A link endpoint. */
  | { readonly type: 'port'; readonly node: string; readonly interface: string }
  | { readonly type: 'link'; readonly link: string }
  /** Two neighboring routers, as the first one sees them. */
  | { readonly type: 'neighbours'; readonly from: string; readonly to: string }
  /** A client node, and the node or address that serves it. `to` is absent if there are several servers. */
  | { readonly type: 'flow'; readonly from: string; readonly to?: string };

export interface DiagramSignalState {
  /** A label of one to three words, such as 'master' or 'blocking'. */
  readonly say: string;
  readonly look: DiagramSignalStyle;
}

/**
 * The styles mean serving or leading (`lead`), healthy (`good`), in transition (`wait`), not participating (`off`) and
 * failing (`bad`).
 */
export const DIAGRAM_STYLES = ['lead', 'good', 'wait', 'off', 'bad'] as const;
export type DiagramSignalStyle = (typeof DIAGRAM_STYLES)[number];

/** Maps the signals `<path>["fw-a"]`, ... to their nodes. */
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

/**
 * Maps the signals `<path>["r-a","r-b"]`, ... to their router pairs. `good` is the target state, and `none` lists the
 * states without any contact.
 */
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
