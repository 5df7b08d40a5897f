import type { TimelineBoundary } from './boundaries.ts';
import type { BoundaryReport, LinkNamespace, ScheduledBoundary } from '../../../lab/wire/link-namespace.ts';

/**
 * The maximum number of future boundaries that are queued in the link namespace. The limit keeps rescheduling cheap,
 * and ensures that their precompiled rules stay in the cache until they are due.
 */
const MAX_SCHEDULED_AHEAD = 200;

interface KeyedBoundary {
  readonly boundary: TimelineBoundary;
  readonly key: string;
}

/**
 * Sends timeline boundaries (scheduled link state changes) to the link namespace ahead of time, and tracks which ones
 * have been applied. The list can be replaced at any time. Applied changes are not repeated.
 */
export class BoundarySender {
  readonly #linkNamespace: LinkNamespace;
  readonly #originNs: number;
  readonly #appliedKeys = new Set<string>();
  /** A step that is triggered at the time of an applied boundary gives it a new key, so its changes are tracked too. */
  readonly #appliedChanges = new Set<string>();
  /** All boundaries that the link namespace may report, by ID. */
  readonly #sentById = new Map<string, KeyedBoundary>();
  /** The keys of the current list that have not been applied. */
  #pendingKeys = new Set<string>();
  /** The pending keys whose boundaries have step changes. */
  #pendingStepKeys = new Set<string>();
  #unsent: readonly KeyedBoundary[] = [];
  #lastId = 0;

  constructor(linkNamespace: LinkNamespace, originNs: number) {
    this.#linkNamespace = linkNamespace;
    this.#originNs = originNs;
  }

  /**
   * Whether all step changes of the current list have been applied. A fault with `keep` may still change after that,
   * for example at the end of a move's downtime.
   */
  get isDone(): boolean {
    return this.#pendingStepKeys.size === 0;
  }

  /** Replaces the list of boundaries, which must be sorted by time. */
  replace(boundaries: readonly TimelineBoundary[]): void {
    const keyed = boundaries.map((boundary) => ({ boundary, key: getBoundaryKey(boundary) }));
    const lastAppliedIndex = keyed.findLastIndex(({ key }) => this.#appliedKeys.has(key));
    const pending = keyed.filter(({ key }) => !this.#appliedKeys.has(key));
    this.#pendingKeys = new Set(pending.map(({ key }) => key));
    this.#pendingStepKeys = new Set(
      pending.filter(({ boundary }) => boundary.stepChanges.length > 0).map(({ key }) => key),
    );
    // Resend the last applied boundary as it appears in the new list. It defines the current desired state, which may
    // now include new faults.
    const last = lastAppliedIndex < 0 ? [] : keyed.slice(lastAppliedIndex, lastAppliedIndex + 1);
    const inOrder = [...last, ...pending].sort((a, b) => a.boundary.atNs - b.boundary.atNs);
    this.#unsent = inOrder.slice(MAX_SCHEDULED_AHEAD);
    this.#linkNamespace.replaceBoundaries(
      inOrder.slice(0, MAX_SCHEDULED_AHEAD).map((each) => this.#toScheduledBoundary(each)),
    );
  }

  /**
   * Records that the link namespace has applied a boundary. Returns the boundary with its new changes, and whether it is
   * in the current list. Returns undefined if it was already reported.
   */
  markApplied(
    report: BoundaryReport,
  ): { readonly boundary: TimelineBoundary; readonly isExpected: boolean } | undefined {
    const found = this.#sentById.get(report.id);
    if (found === undefined || this.#appliedKeys.has(found.key)) return undefined;
    this.#sentById.delete(report.id);
    this.#appliedKeys.add(found.key);
    const isExpected = this.#pendingKeys.delete(found.key);
    this.#pendingStepKeys.delete(found.key);
    const boundary = filterChanges(found.boundary, (change) => {
      const isNew = !this.#appliedChanges.has(change);
      this.#appliedChanges.add(change);
      return isNew;
    });
    this.#sendMore();
    return { boundary, isExpected };
  }

  #sendMore(): void {
    const scheduledCount = this.#pendingKeys.size - this.#unsent.length;
    if (this.#unsent.length === 0 || scheduledCount > MAX_SCHEDULED_AHEAD / 2) return;
    for (const each of this.#unsent.slice(0, MAX_SCHEDULED_AHEAD / 2))
      this.#linkNamespace.schedule(this.#toScheduledBoundary(each));
    this.#unsent = this.#unsent.slice(MAX_SCHEDULED_AHEAD / 2);
  }

  #toScheduledBoundary({ boundary, key }: KeyedBoundary): ScheduledBoundary {
    const id = String(++this.#lastId);
    this.#sentById.set(id, { boundary, key });
    const { atNs, effects, keptFaults } = filterChanges(boundary, (change) => !this.#appliedChanges.has(change));
    return { id, key, atNs: this.#originNs + atNs, effects, ...(keptFaults && { keptFaults }) };
  }
}

/** Identifies a boundary by its time and its step changes. */
function getBoundaryKey({ atNs, stepChanges }: TimelineBoundary): string {
  return `${atNs} ${stepChanges.map(({ step, edge }) => `${step} ${edge}`).join(', ')}`;
}

/** Returns the boundary with only the changes whose keys satisfy the predicate. */
function filterChanges(boundary: TimelineBoundary, isWanted: (changeKey: string) => boolean): TimelineBoundary {
  const { atNs, stepChanges, nodeChanges, keptFaults } = boundary;
  return {
    ...boundary,
    stepChanges: stepChanges.filter(({ step, edge, fault }) => isWanted(`${atNs} step ${step} ${edge} ${fault ?? ''}`)),
    nodeChanges: nodeChanges.filter(({ faultName, isInjection }) =>
      isWanted(`${atNs} node ${faultName} ${isInjection}`),
    ),
    ...(keptFaults && { keptFaults: keptFaults.filter((name) => isWanted(`${atNs} kept ${name}`)) }),
  };
}

/**
 * Prepares desired states in advance. A delay distribution table takes up to 50 ms to build, and rules take 0.5 ms,
 * which is too slow at a boundary.
 */
export function warmUpDesiredStates(linkNamespace: LinkNamespace, boundaries: readonly TimelineBoundary[]): void {
  const distinct = new Map(boundaries.map(({ effects }) => [JSON.stringify(effects), effects]));
  // A trace can have more states than this limit. The remaining states are prepared when their boundaries are sent.
  for (const each of [...distinct.values()].slice(0, MAX_SCHEDULED_AHEAD))
    if (each.length > 0) linkNamespace.warmUp(each);
}
