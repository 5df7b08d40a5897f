import type { DiagramSignalTarget, DiagramSignalState } from '../../../observe/diagram-signals.ts';

/** The lab as a drawing, and what changes in it. Plain JSON; px, and ms since ready. */
export interface PageNetwork {
  /** nodes are dots, whose names show under the pointer */
  readonly isLarge: boolean;
  readonly width: number;
  readonly height: number;
  readonly nodes: readonly PageNode[];
  readonly links: readonly PageLink[];
  readonly shown: readonly PageOverlay[];
  /** what `as` of those says, each once */
  readonly states: readonly Readonly<Record<string, DiagramSignalState>>[];
  /** why nodes do not stand where people have put them */
  readonly problem?: string;
}

export interface PageNode {
  readonly name: string;
  readonly image: string;
  /** its middle */
  readonly x: number;
  readonly y: number;
  readonly width: number;
}

export interface PageLink {
  readonly id: string;
  readonly a: PageLinkEnd;
  readonly b: PageLinkEnd;
  /** by how much its middle is aside; absent: it is straight */
  readonly bend?: number;
}

export interface PageLinkEnd {
  readonly node: string;
  readonly interface: string;
}

/** A part of the lab that there is something to say of, at times. */
export interface PageOverlay {
  readonly at: PageOverlayTarget;
  /** the signal, or the step whose fault it is */
  readonly by: string;
  readonly sole?: string;
  /** the place in `states` of what its values mean */
  readonly as: number;
  /** flat, as in lanes; absent: those of the lane that is called as `by` is */
  readonly steps?: PageSteps;
  /** of a fault: all that it does, in its own words */
  readonly about?: string;
}

export type PageOverlayTarget =
  | DiagramSignalTarget
  /** frames that enter at the first end of the link, or at the second */
  | { readonly type: 'way'; readonly link: string; readonly direction: 'a>b' | 'b>a' };

export type PageSteps = readonly (number | string | boolean | null)[];
