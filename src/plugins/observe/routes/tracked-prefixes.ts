import { appendTo } from '../../../base/collections/maps.ts';
import { toNetworkPrefix } from '../../../base/net/ip-prefix.ts';
import type { Route } from '../../../base/net/route.ts';
import { setMembership } from '../set-membership.ts';
import { ForwardingGraph } from './forwarding-graph.ts';
import { toTraceDestination, type TraceDestination } from './route-tables.ts';

/**
 * A prefix that has a forwarding graph. It is either a tracked prefix or a more specific prefix inside one. All of its
 * addresses are routed in the same way, except where a more specific route applies.
 */
export interface TracedPrefix extends TraceDestination {
  readonly graph: ForwardingGraph;
  /**
   * The routing tables that send exactly this prefix to a gateway or discard it. Each is named by its node and table
   * number.
   */
  readonly routingTables: Set<string>;
  /** The tracked prefixes that contain this prefix, and whose outcome therefore depends on it. */
  readonly parents: TrackedPrefix[];
}

/**
 * A prefix that is reported in signals. Its outcome is the worst outcome of the prefix itself and of the more specific
 * routed prefixes inside it.
 */
export interface TrackedPrefix {
  readonly base: TracedPrefix;
  readonly subprefixes: TracedPrefix[];
  /** The prefix as written in the scenario. Undefined if it was discovered in a routing table. */
  readonly listedAs: string | undefined;
}

/** Keeps the set of tracked prefixes, and finds those that a route affects. */
export class TrackedPrefixes {
  readonly tracked: Map<string, TrackedPrefix> = new Map();
  /** The tracked prefixes and their subprefixes. */
  readonly traced: Set<TracedPrefix> = new Set();
  readonly #hasExplicitPrefixList: boolean;
  readonly #knownPrefixes = new Map<string, TracedPrefix>();
  /** The prefixes that a route can match, by the route's prefix. */
  readonly #coveredByPrefix = new Map<string, TracedPrefix[]>();
  readonly #untraced: TracedPrefix[] = [];

  constructor(listed: readonly string[] | undefined) {
    this.#hasExplicitPrefixList = listed !== undefined;
    for (const listedAs of listed ?? []) this.#track(this.#getOrCreate(toNetworkPrefix(listedAs)), listedAs);
  }

  /**
   * Handles a route change.
   * @param isSourceTable whether traced packets start in this table. New prefixes are discovered only in such tables.
   */
  onRoute(table: string, prefix: string, route: Route | null, isSourceTable: boolean): void {
    const isRouted = route?.hops.some(({ gateway }) => gateway !== null) === true;
    const hasExplicitRoute = isRouted || (route !== null && route.action !== 'forward');
    const known = hasExplicitRoute ? this.#getOrCreate(prefix) : this.#knownPrefixes.get(prefix);
    if (known === undefined) return;
    const wasInAnyTable = known.routingTables.size > 0;
    setMembership(known.routingTables, table, hasExplicitRoute);
    const isDiscovered = isRouted && isSourceTable && !this.#hasExplicitPrefixList;
    if (isDiscovered && !this.tracked.has(prefix) && !prefix.endsWith('/0')) this.#track(known, undefined);
    const isInAnyTable = known.routingTables.size > 0;
    if (wasInAnyTable !== isInAnyTable && this.traced.has(known)) this.#untraced.push(known);
  }

  findMatchedBy(prefix: string): readonly TracedPrefix[] {
    return (this.#coveredByPrefix.get(prefix) ?? []).filter((each) => this.traced.has(each));
  }

  /** Returns the prefixes that are new, or have become routed or unrouted, since the last call. */
  takeUntraced(): ReadonlySet<TracedPrefix> {
    return new Set(this.#untraced.splice(0));
  }

  #getOrCreate(prefix: string): TracedPrefix {
    const known = this.#knownPrefixes.get(prefix);
    if (known !== undefined) return known;
    const created: TracedPrefix = {
      ...toTraceDestination(prefix),
      graph: new ForwardingGraph(),
      routingTables: new Set(),
      parents: [],
    };
    this.#knownPrefixes.set(prefix, created);
    for (const cover of created.covering) {
      appendTo(this.#coveredByPrefix, cover, created);
      const tracked = this.tracked.get(cover);
      if (tracked !== undefined) this.#attachToTracked(created, tracked);
    }
    return created;
  }

  #track(base: TracedPrefix, listedAs: string | undefined): void {
    const tracked: TrackedPrefix = { base, subprefixes: [], listedAs };
    this.tracked.set(base.prefix, tracked);
    for (const subprefix of this.#coveredByPrefix.get(base.prefix) ?? []) this.#attachToTracked(subprefix, tracked);
  }

  #attachToTracked(subprefix: TracedPrefix, tracked: TrackedPrefix): void {
    if (subprefix !== tracked.base) tracked.subprefixes.push(subprefix);
    subprefix.parents.push(tracked);
    this.traced.add(subprefix);
    this.#untraced.push(subprefix);
  }
}
