import { processesInNetns } from '../../../base/linux/process/processes.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import type { WatchContext } from '../watch.ts';

export function runsProgram(node: StartedNode, name: RegExp): boolean {
  return processesInNetns(node.netnsFd).some(({ command }) => name.test(command));
}

/**
 * When the lab is ready, looks for an unobserved node that runs the same daemon as the observed nodes. The lab file
 * does not show such a node if its daemon comes from a pulled image or an added package.
 * @param daemonDetectors for each daemon name, a function that tests whether a node runs it
 */
export function reportUnobservedDaemons(
  observedNodes: readonly string[],
  daemonDetectors: ReadonlyMap<string, (node: StartedNode) => boolean>,
  onFound: (reason: string, tNs: number) => void,
  context: WatchContext,
): void {
  context.beforeTimeline(() => {
    const unobservedNodes = context.lab.topology.nodes
      .filter(({ name }) => !observedNodes.includes(name))
      .map(({ name }) => context.lab.node(name))
      .filter(({ initPid }) => initPid !== null);
    for (const [daemon, isRunningDaemon] of daemonDetectors) {
      const node = unobservedNodes.find(isRunningDaemon);
      if (node === undefined) continue;
      onFound(
        `${node.name} runs ${daemon} but is not observed, so the totals are unknown. List the nodes to observe in \`nodes\``,
        context.linkNamespace.now(),
      );
    }
  });
}
