import type { AddressMessage } from '../../linux/rtnetlink/address.ts';
import type { LinkMessage, LinkStack } from '../../linux/rtnetlink/link.ts';
import type { LinkNamespaceReport } from '../link-namespace.ts';

/** What is known about one interface of one namespace. */
export interface InterfaceState {
  readonly index: number;
  readonly name: string;
  readonly adminUp: boolean;
  readonly carrier: boolean;
  readonly mac: string;
  readonly master: number;
  readonly portState: number | null;
  readonly stack: LinkStack;
}

const NOT_STACKED: LinkStack = { lower: 0, vlan: null };

/** The interfaces of all watched namespaces, kept up to date by the listener's messages. */
export class InterfaceTable {
  readonly #byNsid = new Map<number, Map<number, InterfaceState>>();
  /** what a running dump has not yet named */
  readonly #unseen = new Map<number, Set<number>>();

  get(nsid: number, index: number): InterfaceState | undefined {
    return this.#byNsid.get(nsid)?.get(index);
  }

  /** Take a message in. Returns what changed, undefined when it said nothing new. */
  apply(nsid: number, message: LinkMessage): InterfaceChange | undefined {
    const interfaces = this.#byNsid.get(nsid) ?? new Map<number, InterfaceState>();
    this.#byNsid.set(nsid, interfaces);
    this.#unseen.get(nsid)?.delete(message.index);
    const before = interfaces.get(message.index);
    if (message.removed && !message.fromBridge) return this.#remove(nsid, message.index);
    // a bridge speaks of itself in the same form as of its ports
    if (message.fromBridge && before === undefined) return undefined;
    const leftBridge = message.fromBridge && message.removed;
    const aboutItself = message.fromBridge && message.portState === null;
    const after: InterfaceState = {
      index: message.index,
      name: message.name,
      adminUp: message.adminUp,
      carrier: message.carrier,
      mac: message.mac ?? before?.mac ?? '',
      master: leftBridge ? 0 : aboutItself ? (before?.master ?? 0) : message.master,
      portState: leftBridge ? null : aboutItself ? (before?.portState ?? null) : message.portState,
      stack: message.stack ?? before?.stack ?? NOT_STACKED,
    };
    if (before !== undefined && isSameState(before, after)) return undefined;
    interfaces.set(message.index, after);
    return { before, after };
  }

  dumpBegan(nsid: number): void {
    this.#unseen.set(nsid, new Set(this.#byNsid.get(nsid)?.keys() ?? []));
  }

  /** The interfaces that went away unheard. */
  dumpEnded(nsid: number): InterfaceChange[] {
    const gone = [...(this.#unseen.get(nsid) ?? [])];
    this.#unseen.delete(nsid);
    return gone.flatMap((index) => this.#remove(nsid, index) ?? []);
  }

  /** An interface as the report that the engine gets. */
  toReport(tNs: number, node: string, nsid: number, change: InterfaceChange): LinkNamespaceReport {
    const state = change.after ?? change.before;
    if (state === undefined)
      throw new Error('an interface change has neither an old nor a new state');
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
      bridge: state.master === 0 ? null : (this.get(nsid, state.master)?.name ?? null),
      portState: state.portState,
      ...state.stack,
    };
  }

  #remove(nsid: number, index: number): InterfaceChange | undefined {
    const before = this.get(nsid, index);
    if (before === undefined) return undefined;
    this.#byNsid.get(nsid)?.delete(index);
    return { before, after: undefined };
  }
}

/** At least one of both is there. */
export interface InterfaceChange {
  readonly before: InterfaceState | undefined;
  readonly after: InterfaceState | undefined;
}

function isSameState(a: InterfaceState, b: InterfaceState): boolean {
  return (
    a.name === b.name &&
    a.adminUp === b.adminUp &&
    a.carrier === b.carrier &&
    a.mac === b.mac &&
    a.master === b.master &&
    a.portState === b.portState &&
    a.stack.lower === b.stack.lower &&
    a.stack.vlan === b.stack.vlan
  );
}

/** An address of an interface, with the name that the interface had when it was heard of. */
export interface AddressState {
  readonly interface: string;
  readonly address: string;
}

/** The addresses of all watched namespaces: the kernel repeats itself, a report says only what is new. */
export class AddressTable {
  readonly #byNsid = new Map<number, Map<string, AddressState>>();
  /** what a running dump has not yet named */
  readonly #unseen = new Map<number, Set<string>>();

  /** What came or went; undefined when the message says nothing new. */
  apply(nsid: number, message: AddressMessage, name: string): AddressState | undefined {
    const addresses = this.#byNsid.get(nsid) ?? new Map<string, AddressState>();
    this.#byNsid.set(nsid, addresses);
    const key = `${String(message.index)}/${message.address}`;
    this.#unseen.get(nsid)?.delete(key);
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

  dumpBegan(nsid: number): void {
    this.#unseen.set(nsid, new Set(this.#byNsid.get(nsid)?.keys() ?? []));
  }

  /** The addresses that went away unheard. */
  dumpEnded(nsid: number): AddressState[] {
    const addresses = this.#byNsid.get(nsid);
    const gone = [...(this.#unseen.get(nsid) ?? [])];
    this.#unseen.delete(nsid);
    return gone.flatMap((key) => {
      const state = addresses?.get(key);
      addresses?.delete(key);
      return state ?? [];
    });
  }
}
