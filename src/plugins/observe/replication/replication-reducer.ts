import { minOf } from '../../../base/collections/lists.ts';
import { partitionPoint } from '../../../base/collections/partition-point.ts';
import { DatabaseGroups } from './database-groups.ts';
import { ReplicationHistories, findSharedPosition } from './histories.ts';
import { hasResponseData, type DaemonResponse } from '../clients/daemon-session.ts';
import { withMonotonicTime, type SetSignal } from '../observations.ts';
import type { ReplicationStatus } from './replication-status.ts';
import { ClusterTotals } from '../cluster-totals.ts';
import { instancePath, splitSignalPath } from '../signal-path.ts';
import type { ReportUnknown } from '../unknown-reasons.ts';
import { WrittenRangeTracker } from './written-data.ts';

interface PositionSample {
  readonly tNs: number;
  readonly position: number;
}

/**
 * Turns the servers' responses into the signals of the `replication` observer. A position is a byte offset in the
 * replication log. A history is a PostgreSQL timeline or a Redis replication ID.
 */
export class ReplicationReducer {
  readonly #id: string;
  readonly #setSignal: SetSignal;
  readonly #responses: Map<string, DaemonResponse<ReplicationStatus>>;
  /**
   * Each server's position at each poll, oldest first. Samples before the position that all servers have reached are
   * discarded. Replicas are sampled too: after a promotion, the lag of a server that was down depends on when the new
   * primary received the data as a replica.
   */
  readonly #positionSamples: ReadonlyMap<string, PositionSample[]>;
  /** The last status of each server. A server that is down is assumed to restart with this status. */
  readonly #lastStatus = new Map<string, ReplicationStatus>();
  readonly #writtenRanges: ReadonlyMap<string, WrittenRangeTracker>;
  /** The primary in the previous round. */
  #previousPrimary: NamedReplicationStatus | undefined;
  /** Whether two primaries write different data under the same history ID. */
  #hasDuplicateHistory = false;
  #hadPrimary = false;
  readonly #histories = new ReplicationHistories();
  /** The replicas that wrote data while they were writable. No position shows whether it came from a client. */
  readonly #mayHaveOwnWrites = new Set<string>();
  readonly #reportUnknown: ReportUnknown;
  readonly #nodesWithTimeline = new Set<string>();
  readonly #databases: DatabaseGroups;
  readonly #totals: ClusterTotals;
  #groupingProblem: string | undefined;
  #unobservedReason: string | undefined;

  /** @param hasExplicitServerList true if the scenario lists the servers of one database */
  constructor(
    id: string,
    servers: readonly string[],
    set: SetSignal,
    hasExplicitServerList = false,
    reportUnknown: ReportUnknown = () => undefined,
  ) {
    this.#reportUnknown = reportUnknown;
    this.#id = id;
    this.#databases = new DatabaseGroups(hasExplicitServerList);
    this.#setSignal = withMonotonicTime(set);
    this.#responses = new Map(servers.map((node) => [node, null]));
    this.#totals = new ClusterTotals(id, this.#setSignal, this.#responses);
    this.#positionSamples = new Map(servers.map((node) => [node, []]));
    this.#writtenRanges = new Map(servers.map((node) => [node, new WrittenRangeTracker()]));
  }

  /**
   * Handles a server's response.
   * @param sinceNs if there is no response, the time since which it has been missing
   */
  onResponse(node: string, rawResponse: DaemonResponse<ReplicationStatus>, tNs: number, sinceNs: number = tNs): void {
    const response = hasResponseData(rawResponse) ? this.#histories.addKnownAncestors(rawResponse) : rawResponse;
    this.#responses.set(node, response);
    if (hasResponseData(response)) {
      this.#databases.record(node, response);
      this.#writtenRanges.get(node)?.record(response);
      this.#detectOwnWrites(node, response);
      this.#lastStatus.set(node, response);
      this.#hadPrimary ||= response.role === 'primary';
    }
    const role = hasResponseData(response) ? response.role : response;
    this.#setSignal(instancePath(`${this.#id}.role`, node), role, tNs, sinceNs);
    const timeline = hasResponseData(response) ? response.timeline : null;
    if (timeline === undefined) return;
    // Databases without numbered timelines do not have this signal.
    if (timeline !== null) this.#nodesWithTimeline.add(node);
    if (this.#nodesWithTimeline.has(node)) {
      this.#setSignal(instancePath(`${this.#id}.timeline`, node), timeline, tNs, sinceNs);
    }
  }

  /**
   * Publishes the totals after all servers have responded.
   * @param sinceNs the time of the queries. A signal that cannot be determined is unknown from this time on.
   */
  onRound(tNs: number, sinceNs: number = tNs): void {
    this.#totals.startRound(tNs, sinceNs);
    this.#groupingProblem = this.#unobservedReason ?? this.#describeDatabaseMismatch();
    if (this.#groupingProblem !== undefined) {
      for (const name of ['primaries', 'primary', 'in-sync', 'diverged']) this.#totals.publish(name, null);
      for (const node of this.#responses.keys()) this.#publishGap(node, null, undefined, tNs);
      return;
    }
    const responses = [...this.#responses];
    const { silent } = this.#totals;
    const isKnown = silent.length === 0;
    const primaries = responses.flatMap(([node, response]) =>
      hasResponseData(response) && response.role === 'primary' ? [{ node, ...response }] : [],
    );
    const [primary, ...otherPrimaries] = primaries.sort(compareLatestFirst);
    this.#hasDuplicateHistory = otherPrimaries.some(({ historyId }) => historyId === primary?.historyId);
    this.#totals.publishHolderCount('primaries', primaries.length + this.#countWritableReplicas());
    const isLatest = otherPrimaries.every(({ historyId }) => primary?.branchPositions.has(historyId) === true);
    const latest = primary?.node ?? 'none';
    // A silent server may have been promoted in the meantime.
    const possiblePrimary = isKnown ? latest : { silent, candidates: [latest, ...silent] };
    this.#totals.publish('primary', isLatest ? possiblePrimary : null);
    const before = isSameWriter(this.#previousPrimary, primary) ? this.#previousPrimary : undefined;
    this.#previousPrimary = primary;
    this.#recordPositions(primary, tNs);
    const gaps = responses.map(([node, response]) => {
      const gap =
        primary === undefined || !hasResponseData(response) ? null : this.#computeGap({ node, ...response }, primary);
      this.#publishGap(node, gap, primary, tNs);
      return gap;
    });
    const divergedCount = gaps.filter((gap) => (gap?.divergedBytes ?? 0) > 0).length;
    const areAllKnown = primary !== undefined && gaps.every((gap) => gap?.divergedBytes != null);
    this.#totals.publish('diverged', areAllKnown ? divergedCount : null);
    const isInSync =
      primaries.length === 1 &&
      before !== undefined &&
      responses.every(
        ([node, response]) =>
          node === primary?.node ||
          (hasResponseData(response) &&
            response.historyId === primary?.historyId &&
            this.#bytesWritten(primary, response.position, before.position) === 0),
      );
    this.#totals.publish('in-sync', isKnown ? isInSync : null);
  }

  /** Records that an unobserved node runs the same daemon, so the totals are unknown. */
  onUnobserved(reason: string, tNs: number): void {
    this.#unobservedReason = reason;
    this.onRound(tNs);
  }

  /** `primary` and `role` can show that no server is promoted. */
  explainAbsence(path: string): string | undefined {
    if (this.#lastStatus.size === 0) return 'no server ever responded';
    const [name] = splitSignalPath(path);
    if (['primary', 'role', 'timeline'].includes(name)) return undefined;
    if (!this.#hadPrimary) return 'no observed server was ever a primary';
    return name === 'primaries' || this.#responses.size > 1
      ? undefined
      : 'only one server is observed, so it has no replica';
  }

  /** Set if the observed servers have several databases. It explains why the totals are unknown. */
  get groupingProblem(): string | undefined {
    return this.#groupingProblem;
  }

  /**
   * Whether the database of every responding server is known. It is not known for a new replica that has copied nothing
   * yet.
   */
  get isGroupingKnown(): boolean {
    return [...this.#responses].every(([node, response]) => !hasResponseData(response) || this.#databases.has(node));
  }

  #countWritableReplicas(): number {
    return [...this.#responses.values()].filter((each) => hasResponseData(each) && each.isWritableReplica).length;
  }

  #detectOwnWrites(node: string, { isWritableReplica, writeVersion }: ReplicationStatus): void {
    const before = this.#lastStatus.get(node);
    const mayHaveWritten = writeVersion === undefined || writeVersion !== before?.writeVersion;
    if (!mayHaveWritten || (isWritableReplica ?? before?.isWritableReplica) !== true) return;
    this.#mayHaveOwnWrites.add(node);
    this.#reportUnknown(node, `${node} has been a writable replica, so it may have writes that the primary lacks`);
  }

  #describeDatabaseMismatch(): string | undefined {
    // Sort the servers, because the order of the responses is random.
    const [first = [], ...others] = this.#databases.serverGroups.map((nodes) => [...nodes].sort()).sort();
    if (others.length === 0) return undefined;
    const groupNames = [first, ...others].map((nodes) => nodes.join(', ')).join(' and ');
    return `${groupNames} have different databases; list the servers of one database: nodes: [${first.join(', ')}]`;
  }

  #recordPositions(primary: NamedReplicationStatus | undefined, tNs: number): void {
    for (const [node, samples] of this.#positionSamples) {
      const response = this.#responses.get(node) ?? null;
      if (!hasResponseData(response)) continue;
      const { position } = response;
      // Drop later samples if the position went back, which means that the server was rewound or cloned again.
      while ((samples.at(-1)?.position ?? -1) > position) samples.pop();
      if (samples.at(-1)?.position !== position) samples.push({ tNs, position });
    }
    if (primary === undefined || this.#lastStatus.size < this.#positionSamples.size) return;
    // For a diverged server, use the position where it left the primary's history, not its current position.
    const shared = [...this.#lastStatus].map(
      ([node, status]) => this.#computeGap({ node, ...status }, primary)?.sharedPosition ?? -1,
    );
    const minShared = minOf(shared);
    // Keep the last sample that all servers have reached. Without it, the age of the next sample's data would be
    // unknown.
    for (const samples of this.#positionSamples.values()) {
      samples.splice(0, findFirstAfter(samples, minShared) - 1);
    }
    for (const written of this.#writtenRanges.values()) written.forgetUntil(minShared);
  }

  #publishGap(
    node: string,
    gap: ReplicationGap | null,
    primary: NamedReplicationStatus | undefined,
    tNs: number,
  ): void {
    const lagNs = gap === null || primary === undefined ? null : this.#computeLagNs(gap, primary, tNs);
    this.#totals.publish(instancePath('lag', node), lagNs);
    this.#totals.publish(instancePath('behind', node), gap && gap.behindBytes);
    this.#totals.publish(instancePath('parted', node), gap && gap.divergedBytes);
  }

  /**
   * Returns the age of the oldest data that a server lacks. Returns null if the primary wrote that data before the
   * first poll.
   */
  #computeLagNs(
    { sharedPosition, behindBytes }: ReplicationGap,
    primary: NamedReplicationStatus,
    tNs: number,
  ): number | null {
    if (behindBytes === 0) return 0;
    const samples = this.#positionSamples.get(primary.node) ?? [];
    let firstMissingIndex = findFirstAfter(samples, sharedPosition);
    const isWritten = ({ position }: PositionSample): boolean =>
      this.#bytesWritten(primary, sharedPosition, position) > 0;
    while (firstMissingIndex < samples.length && !isWritten(samples[firstMissingIndex]!)) firstMissingIndex += 1;
    const first = samples[firstMissingIndex];
    return firstMissingIndex === 0 || first === undefined ? null : tNs - first.tNs;
  }

  /** Compares a server with the primary. Returns null if it is unknown how much data they share. */
  #computeGap(server: NamedReplicationStatus, primary: NamedReplicationStatus): ReplicationGap | null {
    const isPrimary = server.node === primary.node;
    const sharedPosition = isPrimary ? server.position : findSharedPosition(server, primary);
    if (sharedPosition === null) return null;
    const isOnSameHistory = server.historyId === primary.historyId && (isPrimary || server.role === 'replica');
    // The replica may follow either primary.
    if (isOnSameHistory && !isPrimary && this.#hasDuplicateHistory) return null;
    const divergedBytes = isOnSameHistory ? 0 : this.#bytesWritten(server, sharedPosition, server.position);
    return {
      sharedPosition,
      behindBytes: this.#bytesWritten(primary, sharedPosition, primary.position),
      divergedBytes:
        divergedBytes === 0 && !isPrimary && this.#mayHaveOwnWrites.has(server.node) ? null : divergedBytes,
    };
  }

  #bytesWritten({ node }: NamedReplicationStatus, from: number, to: number): number {
    return this.#writtenRanges.get(node)?.bytesBetween(from, to) ?? 0;
  }
}

type NamedReplicationStatus = ReplicationStatus & { readonly node: string };

function isSameWriter(a: NamedReplicationStatus | undefined, b: NamedReplicationStatus | undefined): boolean {
  return a?.node === b?.node && a?.historyId === b?.historyId;
}

/** Returns the index of the first sample after a position. The samples are in ascending order. */
function findFirstAfter(samples: readonly PositionSample[], position: number): number {
  return partitionPoint(samples, (each) => each.position > position);
}

/** Sorts primaries so that the newest history comes first. A history that branched from another is the newer one. */
function compareLatestFirst(a: ReplicationStatus, b: ReplicationStatus): number {
  if (a.branchPositions.has(b.historyId)) return -1;
  return b.branchPositions.has(a.historyId) ? 1 : b.position - a.position;
}

interface ReplicationGap {
  /** The position up to which both servers have the same data. */
  readonly sharedPosition: number;
  readonly behindBytes: number;
  readonly divergedBytes: number | null;
}
