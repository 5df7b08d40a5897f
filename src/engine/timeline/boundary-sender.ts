import type { TimelineBoundary } from './boundaries.ts';
import type {
  LinkNamespace,
  ScheduledBoundary,
  LinkNamespaceReport,
} from '../../wire/link-namespace.ts';

type BoundaryAppliedReport = Extract<LinkNamespaceReport, { type: 'edge' }>;

/**
 * So many edges are with the room at a time: what has to be taken back and sent anew stays small, and the rules of all of
 * them, made ahead (wire/rules/rules.ts), are still there when their time comes.
 */
const MAX_SCHEDULED_AHEAD = 200;

interface KeyedBoundary {
  readonly edge: TimelineBoundary;
  readonly key: string;
}

/**
 * Hands edges to the room ahead of their moments and knows which of them have been applied. The list may be replaced at
 * any time, by another that differs in what is still to come; what has been applied is not done again.
 */
export class BoundarySender {
  readonly #linkNamespace: LinkNamespace;
  readonly #originNs: number;
  readonly #appliedKeys = new Set<string>();
  /** everything that the room may report, by id */
  readonly #sent = new Map<string, KeyedBoundary>();
  /** keys of the list in force that have not been applied */
  #pendingKeys = new Set<string>();
  #unsent: readonly KeyedBoundary[] = [];
  #serial = 0;

  constructor(linkNamespace: LinkNamespace, originNs: number) {
    this.#linkNamespace = linkNamespace;
    this.#originNs = originNs;
  }

  /** All of the list in force has been applied. */
  get isDone(): boolean {
    return this.#pendingKeys.size === 0;
  }

  /** The edges of the timeline as they stand now, in order of time. */
  replace(boundaries: readonly TimelineBoundary[]): void {
    const keyed = boundaries.map((boundary) => ({ edge: boundary, key: getBoundaryKey(boundary) }));
    const lastDone = keyed.findLastIndex(({ key }) => this.#appliedKeys.has(key));
    const pending = keyed.filter(({ key }) => !this.#appliedKeys.has(key));
    this.#pendingKeys = new Set(pending.map(({ key }) => key));
    // the last one that was applied goes along: with the faults that are new it says what is wanted now
    const last = lastDone < 0 ? [] : keyed.slice(lastDone, lastDone + 1);
    const inOrder = [...last, ...pending].sort((a, b) => a.edge.atNs - b.edge.atNs);
    this.#unsent = inOrder.slice(MAX_SCHEDULED_AHEAD);
    this.#linkNamespace.replaceBoundaries(
      inOrder.slice(0, MAX_SCHEDULED_AHEAD).map((each) => this.#toScheduledBoundary(each)),
    );
  }

  /** The edge that was applied, and whether it is one of the list in force; undefined: it is known already. */
  report(
    report: BoundaryAppliedReport,
  ): { readonly edge: TimelineBoundary; readonly isExpected: boolean } | undefined {
    const found = this.#sent.get(report.id);
    if (found === undefined || this.#appliedKeys.has(found.key)) return undefined;
    this.#sent.delete(report.id);
    this.#appliedKeys.add(found.key);
    const isExpected = this.#pendingKeys.delete(found.key);
    this.#sendMore();
    return { edge: found.edge, isExpected };
  }

  #sendMore(): void {
    const ahead = this.#pendingKeys.size - this.#unsent.length;
    if (this.#unsent.length === 0 || ahead > MAX_SCHEDULED_AHEAD / 2) return;
    for (const each of this.#unsent.slice(0, MAX_SCHEDULED_AHEAD / 2))
      this.#linkNamespace.schedule(this.#toScheduledBoundary(each));
    this.#unsent = this.#unsent.slice(MAX_SCHEDULED_AHEAD / 2);
  }

  #toScheduledBoundary({ edge, key }: KeyedBoundary): ScheduledBoundary {
    const id = String(++this.#serial);
    this.#sent.set(id, { edge, key });
    return { id, key, atNs: this.#originNs + edge.atNs, wants: edge.wants };
  }
}

/** What an edge is for: its moment, and the steps that change there. */
function getBoundaryKey({ atNs, changes }: TimelineBoundary): string {
  return `${String(atNs)} ${changes.map(({ step, edge }) => `${step} ${edge}`).join(', ')}`;
}

/** Tables of delay distributions take up to 50 ms to make, rules half a millisecond: not at the moment of an edge. */
export function warmUpDesiredStates(
  linkNamespace: LinkNamespace,
  boundaries: readonly TimelineBoundary[],
): void {
  const distinct = new Map(boundaries.map(({ wants }) => [JSON.stringify(wants), wants]));
  // a trace has more of them: those are made as its edges are sent
  for (const each of [...distinct.values()].slice(0, MAX_SCHEDULED_AHEAD))
    if (each.length > 0) linkNamespace.warmUp(each);
}
