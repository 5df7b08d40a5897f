import type { AddressMessage } from '../../../base/linux/rtnetlink/address.ts';
import type { LinkMessage, LinkStack } from '../../../base/linux/rtnetlink/link.ts';
import type { LinkNamespaceReport } from '../link-namespace.ts';

/** The state of one interface in one namespace. */
export interface InterfaceState extends Pick<LinkMessage, 'index' | 'name' | 'adminUp' | 'carrier' | 'portState'> {
  readonly mac: string;
  readonly masterIndex: number;
  readonly stack: LinkStack;
}

const NOT_STACKED: LinkStack = { lower: 0, vlan: null };

/** Holds entries by namespace ID (nsid) and key. A dump reveals the entries that disappeared without an event. */
class NamespaceTable<Key, State> {
  protected readonly byNsid = new Map<number, Map<Key, State>>();
  /** The entries that a running dump has not listed yet. */
  readonly #missingFromDump = new Map<number, Set<Key>>();

  startDump(nsid: number): void {
    this.#missingFromDump.set(nsid, new Set(this.byNsid.get(nsid)?.keys()));
  }

  /** Removes and returns the entries that the dump has not listed. */
  endDump(nsid: number): readonly State[] {
    const missingKeys = this.#missingFromDump.get(nsid);
    this.#missingFromDump.delete(nsid);
    const entries = this.byNsid.get(nsid) ?? new Map<Key, State>();
    const removed = [...entries].filter(([key]) => missingKeys?.has(key) === true);
    for (const [key] of removed) entries.delete(key);
    return removed.map(([, state]) => state);
  }

  /** Records that a message has named the key, and returns the entries of its namespace. */
  protected markListed(nsid: number, key: Key): Map<Key, State> {
    this.#missingFromDump.get(nsid)?.delete(key);
    return this.byNsid.getOrInsertComputed(nsid, () => new Map());
  }
}

/** The interfaces of all watched network namespaces. It is updated from rtnetlink messages. */
export class InterfaceTable extends NamespaceTable<number, InterfaceState> {
  get(nsid: number, index: number): InterfaceState | undefined {
    return this.byNsid.get(nsid)?.get(index);
  }

  list(nsid: number): readonly InterfaceState[] {
    return [...(this.byNsid.get(nsid)?.values() ?? [])];
  }

  /** Applies a message. Returns the change, or undefined if nothing changed. */
  apply(nsid: number, message: LinkMessage): InterfaceChange | undefined {
    const interfaces = this.markListed(nsid, message.index);
    const before = interfaces.get(message.index);
    if (message.removed && !message.isFromBridge) {
      return interfaces.delete(message.index) ? { before, after: undefined } : undefined;
    }
    // A bridge uses the same message format for itself and for its ports.
    if (message.isFromBridge && before === undefined) return undefined;
    const after: InterfaceState = {
      index: message.index,
      name: message.name,
      adminUp: message.adminUp,
      carrier: message.carrier,
      mac: message.mac ?? before?.mac ?? '',
      ...getMembership(message, before),
      stack: message.stack ?? before?.stack ?? NOT_STACKED,
    };
    if (before !== undefined && isSameState(before, after)) return undefined;
    interfaces.set(message.index, after);
    return { before, after };
  }

  /** Converts a change to a report for the engine. */
  toReport(tNs: number, node: string, nsid: number, change: InterfaceChange): LinkNamespaceReport {
    const state = change.after ?? change.before;
    if (state === undefined) throw new Error('an interface change has neither an old nor a new state');
    return {
      type: 'link',
      tNs,
      node,
      interface: state.name,
      ifindex: state.index,
      gone: change.after === undefined,
      adminUp: state.adminUp,
      carrier: state.carrier,
      mac: state.mac,
      bridge: state.masterIndex === 0 ? null : (this.get(nsid, state.masterIndex)?.name ?? null),
      portState: state.portState,
      lower: state.stack.lower,
      vlan: state.stack.vlan,
      ...(state.stack.isVrf && { isVrf: true }),
      ...(state.stack.vni !== undefined && { vni: state.stack.vni }),
    };
  }
}

/** At least one of the two states is defined. */
export interface InterfaceChange {
  readonly before: InterfaceState | undefined;
  readonly after: InterfaceState | undefined;
}

function getMembership(
  message: LinkMessage,
  before: InterfaceState | undefined,
): Pick<InterfaceState, 'masterIndex' | 'portState'> {
  const leftBridge = message.isFromBridge && message.removed;
  if (leftBridge) return { masterIndex: 0, portState: null };
  const isAboutBridge = message.isFromBridge && message.portState === null;
  if (isAboutBridge) return { masterIndex: before?.masterIndex ?? 0, portState: before?.portState ?? null };
  return { masterIndex: message.master, portState: message.portState };
}

function isSameState(a: InterfaceState, b: InterfaceState): boolean {
  return (
    a.name === b.name &&
    a.adminUp === b.adminUp &&
    a.carrier === b.carrier &&
    a.mac === b.mac &&
    a.masterIndex === b.masterIndex &&
    a.portState === b.portState &&
    a.stack.lower === b.stack.lower &&
    a.stack.vlan === b.stack.vlan &&
    a.stack.stpSettings === b.stack.stpSettings
  );
}

/** An address, with the name that its interface had when the address was first reported. */
export interface AddressState {
  readonly interface: string;
  readonly address: string;
}

/** The addresses of all watched namespaces. The kernel repeats messages, and this table filters out the repeats. */
export class AddressTable extends NamespaceTable<string, AddressState> {
  /** Returns the addresses of an interface, without prefix lengths. */
  list(nsid: number, index: number): readonly string[] {
    return [...(this.byNsid.get(nsid) ?? [])]
      .filter(([key]) => key.startsWith(`${index}/`))
      .map(([, { address }]) => address.replace(/\/\d+$/u, ''));
  }

  /** Applies a message. Returns the added or removed address, or undefined if nothing changed. */
  apply(nsid: number, message: AddressMessage, name: string): AddressState | undefined {
    const key = `${message.index}/${message.address}`;
    const addresses = this.markListed(nsid, key);
    const existing = addresses.get(key);
    if (message.present === (existing !== undefined)) return undefined;
    if (existing !== undefined) {
      addresses.delete(key);
      return existing;
    }
    const state = { interface: name, address: message.address };
    addresses.set(key, state);
    return state;
  }
}
