import type { StartedNode } from '../lab.ts';

/** chaos starts the commands of a setup script, but those that keep running are background programs of the lab. */
const commandsByPid = new Map<number, () => StartedNode | undefined>();

/**
 * Registers a running command. Returns the function to call when it has exited.
 * @param findNode returns the command's node once the command counts as a background program
 */
export function adoptProgram(pid: number, findNode: () => StartedNode | undefined): () => void {
  commandsByPid.set(pid, findNode);
  return () => void commandsByPid.delete(pid);
}

export function findAdoptingNode(pid: number): StartedNode | undefined {
  return commandsByPid.get(pid)?.();
}
