import type { ProcessInfo } from '../../../src/base/linux/process/processes.ts';

export type NodeState = Readonly<Record<string, unknown>>;

export interface InspectedNode {
  readonly initPid: number | null;
  readonly netnsFd: number;
  exec(argv: readonly string[]): Promise<{ readonly stdout: string }>;
}

export function readNodeState(
  node: InspectedNode,
  processesInNetns: (netnsFd: number) => ProcessInfo[],
): Promise<NodeState>;

export function difference(before: NodeState, after: NodeState): string;
