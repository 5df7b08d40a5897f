import { toHostAddress, isHostPrefix, isInPrefix } from '../../../base/net/ip-prefix.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { TrackedConnection } from '../../../base/net/tracked-connection.ts';
import { withMonotonicTime, type AddressObservation, type SetSignal } from '../observations.ts';
import { instancePath, splitSignalPath } from '../signal-path.ts';
import type { TableReducer } from '../tables/table-mirror.ts';
import type { ReportUnknown } from '../unknown-reasons.ts';
import { TCP_STATE, type EgressSample } from './tracked-connection.ts';
import { getConntrackNodes, type ConntrackParams } from './conntrack.ts';
import { FirewallPairSessions } from './pair-sessions.ts';

const UNSEEN_PACKETS_MESSAGE =
  'a session reached both firewalls but was not seen leaving both. Their packets are encrypted or encapsulated, or too many to sample (try a shorter `poll`)';

interface ConntrackTableState {
  /**
   * Whether each entry is a transit connection (between two other hosts), by key. This is decided only once, because
   * the node's addresses can change.
   */
  readonly isTransitByKey: Map<string, boolean>;
  readonly establishedSessions: Set<string>;
  /** All addresses that the node has ever had. The two firewalls of a pair share this set. */
  readonly addresses: Set<string>;
  /** The prefixes of local routes, by node. The two firewalls of a pair share this map. */
  readonly localPrefixes: Map<string, readonly string[]>;
  isKnown: boolean;
}

/**
 * Turns conntrack entries and addresses into the signals of the `conntrack` observer, except `invalid`, which is a
 * kernel counter.
 */
export class ConntrackReducer implements TableReducer<TrackedConnection> {
  readonly #id: string;
  readonly #setSignal: SetSignal;
  readonly #reportUnknown: ReportUnknown;
  readonly #tables = new Map<string, ConntrackTableState>();
  readonly #pair: readonly string[];
  readonly #sessions = new FirewallPairSessions();
  /** The time up to which the lag has been published. */
  #lagPublishedNs = 0;
  /**
   * When a firewall's table was last read in full after events were lost. For sessions that one firewall lacked at that
   * time, the lag is unknown.
   */
  #resyncedNs = -Infinity;
  /** The nodes that have tracked any connection. */
  readonly #trackingNodes = new Set<string>();
  #hadPairSession = false;
  #hasLostEvents = false;
  #isAccountingEnabled = true;

  constructor(
    id: string,
    params: ConntrackParams,
    topology: Topology,
    set: SetSignal,
    reportUnknown: ReportUnknown = () => undefined,
  ) {
    this.#reportUnknown = reportUnknown;
    this.#id = id;
    this.#setSignal = withMonotonicTime(set);
    this.#pair = params.pair ?? [];
    const createAddressState = (): Pick<ConntrackTableState, 'addresses' | 'localPrefixes'> => ({
      addresses: new Set(),
      localPrefixes: new Map(),
    });
    const pairAddressState = createAddressState();
    for (const node of getConntrackNodes(params, topology)) {
      this.#tables.set(node, {
        isTransitByKey: new Map(),
        establishedSessions: new Set(),
        ...(this.#pair.includes(node) ? pairAddressState : createAddressState()),
        isKnown: false,
      });
    }
  }

  onAddress({ node, address }: AddressObservation): void {
    this.#tables.get(node)?.addresses.add(toHostAddress(address));
  }

  /**
   * Records a node's local routes. Such a route makes the node accept packets for a prefix that is on none of its
   * interfaces.
   */
  onLocalRoutes(node: string, prefixes: readonly string[]): void {
    const table = this.#tables.get(node);
    table?.localPrefixes.set(
      node,
      prefixes.filter((prefix) => !isHostPrefix(prefix) || !table.addresses.has(toHostAddress(prefix))),
    );
  }

  /**
   * Records that conntrack accounting is off on one firewall of the pair. Without packet counters, it is unknown which
   * sessions that firewall forwards.
   */
  onAccountingDisabled(): void {
    this.#isAccountingEnabled = false;
  }

  onEntry(node: string, entry: TrackedConnection, tNs: number): void {
    const table = this.#tables.get(node);
    if (table === undefined) return;
    this.#trackingNodes.add(node);
    const { isTransitByKey, establishedSessions } = table;
    const { key, client, server, tcpState, present } = entry;
    const isTransit = isTransitByKey.get(key) ?? !(isLocalAddress(table, client) || isLocalAddress(table, server));
    if (present) isTransitByKey.set(key, isTransit);
    else isTransitByKey.delete(key);
    if (present && isTransit && tcpState === TCP_STATE.ESTABLISHED) establishedSessions.add(key);
    else if (!present || tcpState !== null) establishedSessions.delete(key);
    this.#publishTable(node, table, tNs);
    if (!isTransit || !this.#pair.includes(node)) return;
    this.#hadPairSession ||= establishedSessions.size > 0;
    const oldestNs = this.#sessions.missingSinceNs;
    this.#sessions.onEntry(node === this.#pair[0] ? 0 : 1, entry, tNs);
    if (oldestNs !== this.#sessions.missingSinceNs) this.#publishLag(oldestNs, tNs);
    this.#publishPair(tNs);
  }

  onEgress(node: string, sample: EgressSample, tNs: number): void {
    this.#sessions.onEgress(node === this.#pair[0] ? 0 : 1, sample);
    this.#publishPair(tNs);
  }

  onSynced(node: string, tNs: number): void {
    const table = this.#tables.get(node);
    if (table === undefined) return;
    this.#publishLag(this.#sessions.missingSinceNs, tNs);
    if (this.#hasLostEvents && !this.#isPairKnown()) this.#resyncedNs = tNs;
    table.isKnown = true;
    this.#publishTable(node, table, tNs);
    this.#publishPair(tNs);
  }

  onOutOfSync(node: string, tNs: number): void {
    const table = this.#tables.get(node);
    if (table === undefined) return;
    this.#publishLag(this.#sessions.missingSinceNs, tNs);
    table.isKnown = false;
    this.#hasLostEvents ||= this.#pair.includes(node);
    this.#publishTable(node, table, tNs);
    this.#publishPair(tNs);
  }

  /** `entries` and `sessions` can show that a table stays empty. */
  explainAbsence(path: string): string | undefined {
    const [name, node] = splitSignalPath(path);
    if (node === undefined) return this.#hadPairSession ? undefined : 'no TCP session ever crossed the pair';
    return name !== 'invalid' || this.#trackingNodes.has(node) ? undefined : `${node} never tracked a connection`;
  }

  #isPairKnown(): boolean {
    return this.#pair.every((node) => this.#tables.get(node)?.isKnown);
  }

  #publishTable(
    node: string,
    { isTransitByKey, establishedSessions, isKnown }: ConntrackTableState,
    tNs: number,
  ): void {
    this.#setSignal(instancePath(`${this.#id}.entries`, node), isKnown ? isTransitByKey.size : null, tNs);
    this.#setSignal(instancePath(`${this.#id}.sessions`, node), isKnown ? establishedSessions.size : null, tNs);
  }

  #publishPair(tNs: number): void {
    if (this.#pair.length === 0) return;
    const { missingCount, survived } = this.#sessions;
    const isKnown = this.#isPairKnown();
    const isCounted = isKnown && this.#isAccountingEnabled && !this.#hasLostEvents;
    this.#setSignal(`${this.#id}.missing`, isKnown ? missingCount : null, tNs);
    this.#setSignal(`${this.#id}.survived`, isCounted ? survived : null, tNs);
    this.#reportUnknown('survived', survived === null ? UNSEEN_PACKETS_MESSAGE : undefined);
    if (!isKnown) this.#setSignal(`${this.#id}.lag`, null, tNs);
    else if (missingCount === 0) this.#setSignal(`${this.#id}.lag`, 0, tNs);
  }

  /**
   * Publishes the synchronization lag, which is the age of the oldest session that only one firewall has. The lag grows
   * continuously, but a signal changes in steps. Each interval is therefore published when it ends, with its maximum
   * lag.
   */
  #publishLag(oldestNs: number | undefined, tNs: number): void {
    const fromNs = this.#lagPublishedNs;
    this.#lagPublishedNs = Math.max(fromNs, tNs);
    if (oldestNs === undefined || tNs <= fromNs || !this.#isPairKnown()) return;
    this.#setSignal(`${this.#id}.lag`, oldestNs > this.#resyncedNs ? tNs - oldestNs : null, tNs, fromNs);
  }
}

function isLocalAddress({ addresses, localPrefixes }: ConntrackTableState, address: string): boolean {
  if (addresses.has(address)) return true;
  const prefixes = [...localPrefixes.values()].flat();
  return address !== '' && prefixes.some((prefix) => isInPrefix(address, prefix));
}
