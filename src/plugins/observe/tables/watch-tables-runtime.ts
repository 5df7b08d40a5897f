import { decodeMessages, type NetlinkMessage } from '../../../base/linux/netlink/message.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import type { NetlinkReport, LinkNamespaceReport } from '../../../lab/wire/link-namespace.ts';
import type { Watch, WatchContext } from '../watch.ts';
import { TableMirror, type TableEntry, type TableReducer } from './table-mirror.ts';

/** A table that the kernel keeps per network namespace. `subscribe` and `dump` are called inside a node's namespace. */
export interface KernelTable<E> {
  subscribe(): number;
  dump(): readonly E[];
  decode(event: NetlinkMessage): readonly E[];
  readonly hasChanged: (before: E, after: E) => boolean;
  /**
   * The maximum event rate. Above it, as in a switching loop or a flood, chaos unsubscribes from the node's table. The
   * table is then unknown until the next dump.
   */
  readonly maxEventsPerSecond: number;
  /** The interval between dumps. If absent, the table is dumped only while unknown. */
  readonly pollNs?: number;
}

/** Follows a kernel table in each of these nodes, and passes its entries to a reducer. */
export function watchTables<E extends TableEntry>(
  table: KernelTable<E>,
  nodes: readonly string[],
  reducer: TableReducer<E>,
  context: WatchContext,
): Required<Pick<Watch, 'onReport' | 'waitUntilKnown' | 'stop'>> {
  const bySubscription = new Map<string, NodeTableWatcher<E>>();
  const tables = nodes.map((node) => new NodeTableWatcher(node, { table, reducer, context, bySubscription }));
  let lastRefresh: Promise<unknown> = Promise.resolve();
  const refresh = async (): Promise<void> => {
    lastRefresh = lastRefresh.then(() => Promise.all(tables.map((each) => each.refresh())));
    await lastRefresh;
  };
  let hasStarted = false;
  return {
    onReport(report: LinkNamespaceReport) {
      // Start dumping only after the first report. Reports are buffered until all observers and probes have started,
      // and a dump must not be processed before the events that preceded it.
      if (!hasStarted) context.every(table.pollNs ?? NS_PER_S, refresh, context.linkNamespace.now());
      hasStarted = true;
      if (report.type === 'netlink') bySubscription.get(report.id)?.onEvents(report);
    },
    waitUntilKnown: refresh,
    stop() {
      for (const each of tables.splice(0)) each.stop();
      return Promise.resolve();
    },
  };
}

interface TableWatchContext<E extends TableEntry> {
  readonly table: KernelTable<E>;
  readonly reducer: TableReducer<E>;
  readonly context: WatchContext;
  readonly bySubscription: Map<string, NodeTableWatcher<E>>;
}

interface TableSubscription {
  readonly id: string;
  readonly fd: number;
  /** When the last dump began. Null before the first dump, while the table is unknown. */
  dumpedNs: number | null;
}

class NodeTableWatcher<E extends TableEntry> {
  readonly #node: string;
  readonly #shared: TableWatchContext<E>;
  readonly #mirror: TableMirror<E>;
  readonly #removeNetnsListener: (() => void) | undefined;
  #subscription: TableSubscription | null = null;
  #subscriptionCount = 0;
  /** No event was lost before this time. */
  #completeUntilNs = 0;
  #rateWindow = { fromNs: 0, events: 0 };

  constructor(node: string, shared: TableWatchContext<E>) {
    this.#node = node;
    this.#shared = shared;
    this.#mirror = new TableMirror(shared.table.hasChanged);
    this.#subscribe();
    // A restarted node gets a new network namespace. The old one was emptied and the new one is still empty, so no
    // change is missed.
    this.#removeNetnsListener = shared.context.lab.node(node).onNetnsReplaced?.(() => {
      this.#unsubscribe();
      this.#subscribe();
    });
  }

  onEvents({ bytes, isComplete, tNs }: NetlinkReport): void {
    const { table, reducer } = this.#shared;
    const events = [...decodeMessages(Buffer.from(bytes), bytes.length)];
    if (tNs >= this.#rateWindow.fromNs + NS_PER_S) this.#rateWindow = { fromNs: tNs, events: 0 };
    this.#rateWindow.events += events.length;
    if (!isComplete || this.#rateWindow.events > table.maxEventsPerSecond) {
      this.#unsubscribe();
      if (isComplete) this.#reportFlood(tNs);
      else this.#reportGap(1, this.#completeUntilNs, tNs);
      reducer.onOutOfSync(this.#node, tNs);
      return;
    }
    this.#completeUntilNs = tNs;
    for (const entry of events.flatMap((event) => table.decode(event))) {
      this.#mirror.apply(entry);
      reducer.onEntry(this.#node, entry, tNs);
    }
  }

  /** Dumps the table if it is polled or unknown. */
  async refresh(): Promise<void> {
    const { table, reducer, context } = this.#shared;
    const subscription = this.#subscription ?? this.#subscribe();
    const { dumpedNs } = subscription;
    if (dumpedNs !== null && table.pollNs === undefined) return;
    const beganNs = context.linkNamespace.now();
    this.#mirror.beginDump();
    const dump = context.lab.node(this.#node).inNet(() => table.dump());
    const endedNs = context.linkNamespace.now();
    await context.linkNamespace.drainNetlink(subscription.fd);
    if (this.#subscription !== subscription) return;
    const tNs = Math.max(this.#completeUntilNs, endedNs);
    this.#completeUntilNs = tNs;
    subscription.dumpedNs = beganNs;
    const { entries, missed } = this.#mirror.endDump(dump);
    if (dumpedNs !== null && missed > 0) this.#reportGap(missed, dumpedNs, tNs);
    for (const entry of entries) reducer.onEntry(this.#node, entry, tNs);
    reducer.onSynced(this.#node, tNs);
  }

  stop(): void {
    this.#removeNetnsListener?.();
    this.#unsubscribe();
  }

  #reportFlood(tNs: number): void {
    const { table, context } = this.#shared;
    const message = `${context.id}: the table of ${this.#node} is unknown while it changes more than ${table.maxEventsPerSecond} times per second`;
    context.emit(tNs, { type: 'notice', message });
  }

  /**
   * Reports a period in which events were lost. Checks treat all of the observer's signals as unknown during that
   * period.
   */
  #reportGap(lostCount: number, sinceNs: number, tNs: number): void {
    const { context } = this.#shared;
    context.emit(tNs, { type: 'gap', source: context.id, lost: lostCount, since: sinceNs });
  }

  #subscribe(): TableSubscription {
    const { table, context, bySubscription } = this.#shared;
    // Use a new ID, because reports from the previous socket may still arrive, and file descriptors are reused.
    const id = `${context.id} ${this.#node} ${++this.#subscriptionCount}`;
    const fd = context.lab.node(this.#node).inNet(() => table.subscribe());
    bySubscription.set(id, this);
    context.linkNamespace.watchNetlink(id, fd);
    this.#subscription = { id, fd, dumpedNs: null };
    return this.#subscription;
  }

  #unsubscribe(): void {
    if (this.#subscription === null) return;
    this.#shared.bySubscription.delete(this.#subscription.id);
    this.#shared.context.linkNamespace.closeNetlink(this.#subscription.fd);
    this.#subscription = null;
  }
}
