import { catchError } from '../../../base/errors/catch-error.ts';
import { unique } from '../../../base/collections/lists.ts';
import type { NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { deleteLink, deleteLinksTogether, getLink, setLinkUp } from '../../../base/linux/rtnetlink/link.ts';
import { LOCAL_NSID } from './rtnetlink-listener.ts';
import type { WireBuilder } from './wire-builder.ts';
import type { InterfaceChange, InterfaceTable } from './interfaces.ts';
import type { WatchedNodes } from './watched-nodes.ts';
import type { NetnsHandles } from './netns-handle.ts';
import {
  bothEnds,
  isDirectWire,
  createWire,
  listQueueDevices,
  otherSide,
  type Wire,
  type WireEnd,
  type WireEndpoint,
} from './wire.ts';
import type { WireSpec } from '../link-namespace.ts';
import { findNodeIfindex } from './adopt-veth-pairs.ts';

/** The replies to this many queries fit the receive buffer. */
const LINKS_PER_QUERY = 50;

export interface WireSetContext {
  readonly socket: NetlinkSocket;
  readonly namespaces: NetnsHandles;
  readonly builder: WireBuilder;
  readonly nodes: WatchedNodes;
  readonly interfaces: InterfaceTable;
  /** Called when wires were built or rebuilt, before they carry frames, so that their desired state can be applied. */
  readonly onBuilt: (wires: readonly Wire[]) => void;
}

/**
 * Manages all wires, which implement the lab's links, and makes each node see its peer's link state as carrier. A
 * wire's device in the link namespace is admin-up exactly when the peer node is alive, the peer's interface exists and
 * is admin-up, and no fault removes the carrier. Both devices stay up while a move uses the wire, because a hypervisor
 * hides the link states of a virtual machine and a switch from each other.
 * The carrier of the link namespace's own devices is ignored. Two ends that mirrored each other's carrier would stay
 * down forever.
 */
export class WireSet {
  readonly #context: WireSetContext;
  readonly #byLink = new Map<string, Wire>();
  readonly #byDevice = new Map<string, WireEndpoint>();
  /** Keyed by the node's nsid and its interface index. */
  readonly #byNodeIndex = new Map<string, WireEndpoint>();
  #isBuilding = false;

  constructor(context: WireSetContext) {
    this.#context = context;
  }

  get(link: string): Wire {
    const wire = this.#byLink.get(link);
    if (wire === undefined) throw new Error(`unknown link '${link}'`);
    return wire;
  }

  [Symbol.iterator](): IterableIterator<Wire> {
    return this.#byLink.values();
  }

  /** Creates new wires, and recreates the missing ends of existing ones. */
  add(specs: readonly WireSpec[], drainEvents: () => void): readonly Wire[] {
    const newSpecs = specs.filter(({ link }) => !this.#byLink.has(link));
    const wires = specs.map((spec) => this.#upsertWire(spec));
    const unbuiltEndpoints = wires.flatMap((wire) =>
      bothEnds(wire)
        .filter((end) => !end.isBuilt && (!isDirectWire(wire) || this.#isNodeAlive(end)))
        .map((end) => ({ wire, end })),
    );
    this.#isBuilding = true;
    try {
      this.#context.builder.build(unbuiltEndpoints);
      for (const { wire, end } of unbuiltEndpoints) this.#byNodeIndex.set(nodeKey(end), { wire, end });
      this.#context.onBuilt(unique(unbuiltEndpoints.map(({ wire }) => wire)));
      drainEvents();
    } catch (error) {
      this.#rollBack(newSpecs.map(({ link }) => this.get(link)));
      throw error;
    } finally {
      this.#isBuilding = false;
    }
    this.syncAdminState(wires);
    this.#flushCarrierChanges(unbuiltEndpoints);
    return wires;
  }

  /** Deletes a node's veth pairs and creates them again, with the same indexes. A direct wire keeps its pair. */
  replaceEnds(node: string, netnsFd: number, drainEvents: () => void): void {
    const isInNode = ({ spec }: WireEnd): boolean => spec.node === node;
    const wires = [...this].filter((wire) => bothEnds(wire).some(isInNode));
    const ends = wires.flatMap(bothEnds).filter(isInNode);
    if (wires.some(isDirectWire)) {
      const netns = this.#context.namespaces.replaceNode(node, netnsFd);
      for (const end of ends) end.netns = netns;
    } else {
      const devices = ends.filter(({ isBuilt }) => isBuilt).map(({ deviceIfindex }) => deviceIfindex);
      this.#context.socket.request(deleteLinksTogether(devices));
    }
    for (const end of ends) end.isBuilt = false;
    drainEvents();
    const follow = (end: WireSpec['a']): WireSpec['a'] => (end.node === node ? { ...end, netnsFd } : end);
    this.add(
      wires.map(({ spec }) => ({ ...spec, a: follow(spec.a), b: follow(spec.b) })),
      drainEvents,
    );
  }

  /** Makes the kernel process pending carrier changes now. Until it does, no frame can leave these interfaces. */
  #flushCarrierChanges(endpoints: readonly WireEndpoint[]): void {
    const requests = endpoints
      .filter(({ wire }) => !isDirectWire(wire))
      .flatMap(({ end }) => [
        getLink(end.deviceIfindex, undefined, end.device),
        getLink(end.nodeIfindex, end.nsid, `${end.spec.node}:${end.spec.interface}`),
      ]);
    for (let start = 0; start < requests.length; start += LINKS_PER_QUERY) {
      ignoreMissingDevice(() => {
        this.#context.socket.get(requests.slice(start, start + LINKS_PER_QUERY), () => undefined);
      });
    }
  }

  #upsertWire(spec: WireSpec): Wire {
    const wire = this.#byLink.getOrInsertComputed(spec.link, () => this.#createWire(spec));
    wire.spec = spec;
    for (const end of bothEnds(wire)) {
      end.spec = spec[end.side];
      // Namespace IDs are reused.
      if (this.#byNodeIndex.get(nodeKey(end))?.end === end) this.#byNodeIndex.delete(nodeKey(end));
      const nsid = this.#context.nodes.byName(end.spec.node)?.nsid ?? LOCAL_NSID;
      // If another tool created the veth pair, its container may have a new namespace by now.
      if (end.isBuilt && end.spec.hostEnd !== undefined) {
        end.nodeIfindex = findNodeIfindex(end.spec) ?? end.nodeIfindex;
      }
      end.nsid = nsid;
      this.#byDevice.set(end.device, { wire, end });
      if (end.isBuilt) this.#byNodeIndex.set(nodeKey(end), { wire, end });
    }
    return wire;
  }

  #createWire(spec: WireSpec): Wire {
    const { namespaces } = this.#context;
    return createWire(spec, this.#byLink.size + 1, ({ node, netnsFd }) =>
      spec.isDirect === true ? namespaces.forNode(node, netnsFd) : namespaces.linkNamespace,
    );
  }

  /** Removes wires that were only partly built. */
  #rollBack(wires: readonly Wire[]): void {
    for (const wire of wires) {
      this.#byLink.delete(wire.link);
      for (const end of bothEnds(wire)) {
        this.#byDevice.delete(end.device);
        this.#byNodeIndex.delete(nodeKey(end));
        if (isDirectWire(wire)) continue;
        ignoreMissingDevice(() => {
          this.#context.socket.request([deleteLink(end.deviceIfindex, end.device)]);
        });
      }
    }
  }

  /** Handles a change of an interface in a node or in the link namespace. */
  onInterfaceChanged(nsid: number, change: InterfaceChange): void {
    const index = change.after?.index ?? change.before?.index ?? 0;
    if (nsid === LOCAL_NSID) {
      const endpoint = this.#byDevice.get(change.after?.name ?? change.before?.name ?? '');
      if (endpoint !== undefined) this.#onDeviceChanged(endpoint, index, change);
    } else {
      const endpoint = this.#byNodeIndex.get(`${nsid} ${index}`);
      if (endpoint !== undefined && !this.#isBuilding) this.syncAdminState([endpoint.wire]);
    }
  }

  /** Handles a link namespace device that was deleted with its peer, or that another tool has created. */
  #onDeviceChanged({ wire, end }: WireEndpoint, index: number, change: InterfaceChange): void {
    if (change.after === undefined) {
      if (index !== end.deviceIfindex) return;
      end.isBuilt = false;
      end.isAdminUp = false;
    } else if (change.before === undefined && !end.isBuilt && !this.#isBuilding) {
      end.deviceIfindex = index;
      ignoreMissingDevice(() => {
        this.#context.builder.adopt({ wire, end });
        this.#context.onBuilt([wire]);
        this.syncAdminState([wire]);
      });
    }
  }

  /** Sets the admin state of these wires' ends, according to the rule in the class comment. */
  syncAdminState(wires: Iterable<Wire>): void {
    // A wire can be listed once per direction, and its ends must not be toggled twice. Direct wires are skipped because
    // their ends belong to the nodes.
    const namespaceWires = unique(wires).filter((wire) => !isDirectWire(wire));
    const changes = namespaceWires.flatMap((wire) =>
      bothEnds(wire).filter((end) => end.isBuilt && end.isAdminUp !== this.#shouldBeUp(wire, end)),
    );
    if (changes.length === 0) return;
    for (const end of changes) end.isAdminUp = !end.isAdminUp;
    ignoreMissingDevice(() => {
      this.#context.socket.request(
        changes.flatMap((end) => listQueueDevices(end).map((index) => setLinkUp(index, end.isAdminUp, end.device))),
      );
    });
  }

  #shouldBeUp(wire: Wire, end: WireEnd): boolean {
    // A powered-off node must not send, and there is no single peer whose device could stop its frames.
    if (bothEnds(wire).some(({ isRedirected }) => isRedirected)) return this.#isNodeAlive(end);
    return !end.isCarrierLost && this.#isNodeInterfaceUp(wire.ends[otherSide(end.side)]);
  }

  #isNodeInterfaceUp(end: WireEnd): boolean {
    return this.#isNodeAlive(end) && (this.#context.interfaces.get(end.nsid, end.nodeIfindex)?.adminUp ?? false);
  }

  #isNodeAlive({ spec }: WireEnd): boolean {
    return this.#context.nodes.byName(spec.node)?.alive ?? false;
  }

  /** Follows a node into its new network namespace. */
  onNodeWatched(name: string): void {
    for (const wire of this) if (bothEnds(wire).some(({ spec }) => spec.node === name)) this.#upsertWire(wire.spec);
  }

  /** Handles a node that died or came back. */
  onNodeAliveChanged(name: string): void {
    const wires = [...this].filter((wire) => bothEnds(wire).some(({ spec }) => spec.node === name));
    for (const end of wires.filter(isDirectWire).flatMap(bothEnds)) end.isBuilt &&= this.#isNodeAlive(end);
    this.syncAdminState(wires);
  }

  /** Returns the ends whose node should see carrier but does not yet. */
  withoutCarrier(wires: readonly Wire[]): readonly WireEnd[] {
    const { interfaces } = this.#context;
    const namespaceWires = wires.filter((wire) => !isDirectWire(wire));
    return namespaceWires.flatMap((wire) =>
      bothEnds(wire).filter(
        (end) =>
          this.#shouldBeUp(wire, end) &&
          this.#isNodeInterfaceUp(end) &&
          interfaces.get(end.nsid, end.nodeIfindex)?.carrier !== true,
      ),
    );
  }
}

function nodeKey({ nsid, nodeIfindex }: WireEnd): string {
  return `${nsid} ${nodeIfindex}`;
}

/** Ignores ENODEV. The device has just been deleted, and the event about it will follow. */
function ignoreMissingDevice(body: () => void): void {
  catchError('ENODEV', body);
}
