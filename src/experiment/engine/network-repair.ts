import type { StartedLab } from '../../lab/drivers/lab.ts';
import { findInterface } from '../../plugins/fault/node/find-interface-runtime.ts';
import { endpointName, getDeviceName, listEndpoints, type TopologyEndpoint } from '../../model/topology/topology.ts';
import type { FaultTarget } from '../../plugins/fault/planned-fault.ts';
import type { UndoScope } from '../../lab/undo/journal.ts';
import { saveInterface } from '../../lab/undo/network-state/save.ts';
import { withNodeNetlink } from '../../lab/undo/network.ts';
import { toNodeRef } from '../../lab/undo/refs.ts';
import type { UndoActionOf } from '../../lab/undo/undo-action.ts';

/** The owner of the repairs in the undo journal. */
export const REPAIR_JOURNAL_OWNER = 'repair';

/**
 * Linux deletes static configuration when an interface goes down or loses carrier. That loss is part of the test, but
 * an existing lab must not keep it. This class saves the configuration before the first fault, so that it contains no
 * change of another fault, and journals its repair for the end of the run.
 */
export class NetworkRepair {
  readonly #lab: StartedLab;
  readonly #repairs = new Map<string, UndoActionOf<'repair-network'>>();
  readonly #journaledRoles = new Map<string, 'target' | 'peer'>();

  constructor(lab: StartedLab) {
    this.#lab = lab;
    // A link can also end in a bridge on the host.
    const nodeNames = new Set(lab.topology.nodes.map(({ name }) => name));
    for (const end of listEndpoints(lab.topology).filter(({ node }) => nodeNames.has(node))) {
      const node = lab.node(end.node);
      const name = getDeviceName(lab.topology, end);
      const link = findInterface(node, name);
      if (link === undefined) continue;
      const saved = withNodeNetlink(node, (socket) => saveInterface(socket, link.index));
      this.#repairs.set(endpointName(end), { do: 'repair-network', node: toNodeRef(node), interface: name, ...saved });
    }
  }

  /** Call it before these interfaces go down, or these nodes stop. It also covers their peers, which lose carrier. */
  async journal({ endpoints, nodes = [] }: FaultTarget, undo: UndoScope): Promise<void> {
    const isTarget = (end: TopologyEndpoint): boolean =>
      endpoints.includes(endpointName(end)) || nodes.includes(end.node);
    const affected = this.#lab.topology.links
      .flatMap(({ a, b }) => ([a, b].some(isTarget) ? [a, b] : []))
      .filter(({ node }) => !nodes.includes(node))
      .map(endpointName);
    for (const endpoint of [...affected.filter((end) => !endpoints.includes(end)), ...endpoints]) {
      const repair = this.#repairs.get(endpoint);
      const role = endpoints.includes(endpoint) ? 'target' : 'peer';
      // Repairs run in reverse order, and the routes of a target need its addresses first.
      if (repair === undefined || ['target', role].includes(this.#journaledRoles.get(endpoint) ?? '')) continue;
      this.#journaledRoles.set(endpoint, role);
      await undo.step({
        about: `${endpoint}: restore the static configuration`,
        apply: () => undefined,
        // A peer keeps its addresses, unless a failover moves them.
        undo: role === 'peer' ? { ...repair, addresses: [] } : repair,
      });
    }
  }
}
