import type { DiagramSignalTarget, DiagramSignalStyle } from '../../../../plugins/observe/diagram-signals.ts';

/**
 * The topology diagram and its changes over time, as plain JSON. Lengths are in px. Times are in ms since the lab
 * became ready.
 */
export interface PageNetwork {
  /** True if nodes are drawn as dots, with their names in tooltips. */
  readonly isLarge: boolean;
  readonly width: number;
  readonly height: number;
  readonly nodes: readonly PageNode[];
  readonly links: readonly PageLink[];
  readonly overlays: readonly PageOverlay[];
  /** The tables that map signal values to labels and styles. Overlays refer to them by index. */
  readonly stateTables: readonly OverlayStateTable[];
  /** The reason why the manual node positions were not used. */
  readonly problem?: string;
}

export interface PageNode {
  readonly name: string;
  readonly image: string;
  /** The center of the node. */
  readonly x: number;
  readonly y: number;
  readonly width: number;
}

export interface PageLink {
  readonly id: string;
  readonly a: PageLinkEnd;
  readonly b: PageLinkEnd;
  /** The sideways offset of the link's middle. Absent for a straight link. */
  readonly bend?: number;
}

export interface PageLinkEnd {
  readonly node: string;
  readonly interface: string;
}

/**
 * A label or color that is drawn on a part of the topology and changes over time. Overlays can belong to an exclusive
 * group, in which only one node at a time should be the leader.
 */
export interface PageOverlay {
  readonly target: PageOverlayTarget;
  /** The source of the overlay: a signal name, or the step ID of a fault. */
  readonly source: string;
  /** The name of the exclusive group, such as a VRRP group. */
  readonly exclusiveGroup?: string;
  /** The index of the state table that maps this overlay's values to labels. */
  readonly stateTableIndex: number;
  /** Alternating times and values. If absent, the values come from the timeline lane of the overlay's signal. */
  readonly steps?: PageSteps;
  /** The full description of a fault. */
  readonly description?: string;
}

/** How an overlay is drawn for one value. */
export interface OverlayState {
  readonly label: string;
  readonly style: DiagramSignalStyle;
}

/** Maps the values of an overlay, as strings, to their states. Other values are not drawn. */
export type OverlayStateTable = Readonly<Record<string, OverlayState>>;

export type PageOverlayTarget =
  | DiagramSignalTarget
  /** One direction of a link. */
  | { readonly type: 'direction'; readonly link: string; readonly direction: 'a>b' | 'b>a' };

export type PageSteps = readonly (number | string | boolean | null)[];
