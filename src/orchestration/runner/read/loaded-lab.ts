import type { LabInvocation } from '../../../input/clab/fix-command.ts';
import type { Topology } from '../../../model/topology/topology.ts';

export interface LoadedLab {
  readonly text: string;
  /** The files that `text` joins, if the lab has several. */
  readonly textFiles?: readonly string[];
  /** The texts of the other files that were read, such as files of variables, by their paths. */
  readonly sideFiles?: ReadonlyMap<string, string>;
  /** The variables that the lab reads, unless `text` shows them all. */
  readonly variables?: readonly string[];
  readonly topology: Topology;
}

/** What a scenario or the command line changes in a lab, without editing its file. */
export interface LabChanges {
  readonly images?: Readonly<Record<string, string>> | undefined;
  /** The setup scripts, with their arguments. */
  readonly setup?: readonly string[] | undefined;
  /** The nodes to leave out. */
  readonly without?: readonly string[] | undefined;
  /** Set if the changes come from a scenario. */
  readonly invocation?: LabInvocation;
}
