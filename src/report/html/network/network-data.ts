import type { DiagramSignalTarget, DiagramSignalState } from '../../../observe/diagram-signals.ts';

/** The topology diagram and its changes over time, as plain JSON. Lengths are in px, and times in ms since ready. */
export interface PageNetwork {
  /** True if nodes are drawn as dots, with their names in tooltips. */
  readonly isLarge: boolean;
  readonly width: number;
  readonly height: number;
  readonly nodes: readonly PageNode[];
  readonly links: readonly PageLink[];
  readonly overlays: readonly PageOverlay[];
  /** The distinct state tables that `PageOverlay.as` refers to. */
  readonly states: readonly Readonly<Record<string, DiagramSignalState>>[];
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

/** A state that is drawn on a part of the topology and changes over time. */
export interface PageOverlay {
  readonly at: PageOverlayTarget;
  /** The name of the signal, or the ID of the fault's step. */
  readonly by: string;
  readonly sole?: string;
  /** The index in `states` of the table that maps its values to labels. */
  readonly as: number;
  /** Alternating times and values, as in lanes. If absent, the steps of the lane named `by` apply. */
  readonly steps?: PageSteps;
  /** The full description of a fault. */
  readonly about?: string;
}

export type PageOverlayTarget =
  | DiagramSignalTarget
  /** One direction of a link. */
  | { readonly type: 'direction'; readonly link: string; readonly direction: 'a>b' | 'b>a' };

export type PageSteps = readonly (number | string | boolean | null)[];
