import { NetlinkError, type NetlinkSocket } from '../../linux/netlink/socket.ts';
import { deleteLink, getLink, setLinkUp } from '../../linux/rtnetlink/link.ts';
import { LOCAL_NSID } from './rtnetlink-listener.ts';
import type { WireBuilder } from './wire-builder.ts';
import type { InterfaceChange, InterfaceTable } from './interfaces.ts';
import type { WatchedNodes } from './watched-nodes.ts';
import type { NetnsHandles } from './netns-handle.ts';
import {
  bothEnds,
  isDirect,
  createWire,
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
  /** Called when a wire was built or rebuilt, so that active faults can be reapplied. */
  readonly onBuilt: (wire: Wire) => void;
}

/**
 * Manages all wires and their carrier. A wire end in the link namespace is admin-up exactly when the other node is
 * alive, its interface exists and is admin-up, and no fault removes this end's carrier.
 * The carrier of the link namespace's own devices is ignored. Two ends that mirrored each other's carrier would stay
 * down forever.
 */
export class WireSet {
  readonly #context: WireSetContext;
  readonly #byLink = new Map<string, Wire>();
  readonly #byDevice = new Map<string, WireEndpoint>();
  /** Keyed by the node's nsid and its interface index. */
  readonly #byNodeIndex = new Map<string, WireEndpoint>();
  #building = false;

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
    const missing = wires.flatMap((wire) =>
      bothEnds(wire)
        .filter((end) => !end.isBuilt)
        .map((end) => ({ wire, end })),
    );
    this.#building = true;
    try {
      this.#context.builder.build(missing);
      for (const { wire, end } of missing) this.#byNodeIndex.set(nodeKey(end), { wire, end });
      for (const wire of new Set(missing.map((endpoint) => endpoint.wire)))
        this.#context.onBuilt(wire);
      drainEvents();
    } catch (error) {
      this.#rollBack(newSpecs.map(({ link }) => this.get(link)));
      throw error;
    } finally {
      this.#building = false;
    }
    this.syncAdminState(wires);
    this.#flushCarrierChanges(missing);
    return wires;
  }

  /** Makes the kernel process pending carrier changes now. Until it does, no frame can leave these interfaces. */
  #flushCarrierChanges(endpoints: readonly WireEndpoint[]): void {
    const requests = endpoints
      .filter(({ wire }) => !isDirect(wire))
      .flatMap(({ end }) => [
        getLink(end.deviceIndex, undefined, end.device),
        getLink(end.nodeIndex, end.nsid, `${end.spec.node}:${end.spec.interface}`),
      ]);
    for (let at = 0; at < requests.length; at += LINKS_PER_QUERY) {
      ignoreMissingDevice(() => {
        this.#context.socket.get(requests.slice(at, at + LINKS_PER_QUERY), () => undefined);
      });
    }
  }

  #upsertWire(spec: WireSpec): Wire {
    const wire = this.#byLink.get(spec.link) ?? this.#createWire(spec);
    this.#byLink.set(spec.link, wire);
    wire.spec = spec;
    for (const end of bothEnds(wire)) {
      end.spec = spec[end.side];
      // Namespace IDs are reused.
      if (this.#byNodeIndex.get(nodeKey(end))?.end === end) this.#byNodeIndex.delete(nodeKey(end));
      const nsid = this.#context.nodes.byName(end.spec.node)?.nsid ?? LOCAL_NSID;
      // The container of an adopted pair may have a new namespace by now.
      if (end.isBuilt && end.spec.hostEnd !== undefined) {
        end.nodeIndex = findNodeIfindex(end.spec) ?? end.nodeIndex;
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
        if (isDirect(wire)) continue;
        ignoreMissingDevice(() => {
          this.#context.socket.request([deleteLink(end.deviceIndex, end.device)]);
        });
      }
    }
  }

  /** Handles a change of an interface in a node or in the link namespace. */
  interfaceChanged(nsid: number, change: InterfaceChange): void {
    const index = change.after?.index ?? change.before?.index ?? 0;
    if (nsid === LOCAL_NSID) {
      const endpoint = this.#byDevice.get(change.after?.name ?? change.before?.name ?? '');
      if (endpoint !== undefined) this.#deviceChanged(endpoint, index, change);
    } else {
      const endpoint = this.#byNodeIndex.get(`${String(nsid)} ${String(index)}`);
      if (endpoint !== undefined && !this.#building) this.syncAdminState([endpoint.wire]);
    }
  }

  /** Handles a link namespace device that was deleted with its peer, or that another tool has created. */
  #deviceChanged({ wire, end }: WireEndpoint, index: number, change: InterfaceChange): void {
    if (change.after === undefined) {
      if (index !== end.deviceIndex) return;
      end.isBuilt = false;
      end.isAdminUp = false;
    } else if (change.before === undefined && !end.isBuilt && !this.#building) {
      end.deviceIndex = index;
      ignoreMissingDevice(() => {
        this.#context.builder.adopt({ wire, end });
        this.#context.onBuilt(wire);
        this.syncAdminState([wire]);
      });
    }
  }

  /** Sets the admin state of these wires' ends according to the carrier rule above. */
  syncAdminState(wires: Iterable<Wire>): void {
    // A wire can be listed once per direction, and its ends must not be toggled twice. Direct wires are skipped because
    // their ends belong to the nodes.
    const indirect = [...new Set(wires)].filter((wire) => !isDirect(wire));
    const changes = indirect.flatMap((wire) =>
      bothEnds(wire).filter((end) => end.isBuilt && end.isAdminUp !== this.#shouldBeUp(wire, end)),
    );
    if (changes.length === 0) return;
    for (const end of changes) end.isAdminUp = !end.isAdminUp;
    ignoreMissingDevice(() => {
      this.#context.socket.request(
        changes.map((end) => setLinkUp(end.deviceIndex, end.isAdminUp, end.device)),
      );
    });
  }

  #shouldBeUp(wire: Wire, end: WireEnd): boolean {
    return !end.carrierLost && this.#isUp(wire.ends[otherSide(end.side)]);
  }

  #isUp(end: WireEnd): boolean {
    const { interfaces, nodes } = this.#context;
    const alive = nodes.byName(end.spec.node)?.alive ?? false;
    return alive && (interfaces.get(end.nsid, end.nodeIndex)?.adminUp ?? false);
  }

  /** Handles a node that died or came back. */
  nodeChanged(name: string): void {
    this.syncAdminState(
      [...this].filter((wire) => bothEnds(wire).some(({ spec }) => spec.node === name)),
    );
  }

  /** Returns the ends whose node should see carrier but does not yet. */
  withoutCarrier(wires: readonly Wire[]): readonly WireEnd[] {
    const { interfaces } = this.#context;
    const indirect = wires.filter((wire) => !isDirect(wire));
    return indirect.flatMap((wire) =>
      bothEnds(wire).filter(
        (end) =>
          this.#shouldBeUp(wire, end) &&
          this.#isUp(end) &&
          interfaces.get(end.nsid, end.nodeIndex)?.carrier !== true,
      ),
    );
  }
}

function nodeKey({ nsid, nodeIndex }: WireEnd): string {
  return `${String(nsid)} ${String(nodeIndex)}`;
}

/** Ignores ENODEV. The device has just been deleted, and the event about it will follow. */
function ignoreMissingDevice(body: () => void): void {
  try {
    body();
  } catch (error) {
    if (!(error instanceof NetlinkError) || error.code !== 'ENODEV') throw error;
  }
}
