import { groupBy } from '../collections/group-by.ts';
import type { RegisterOperation, RegisterValue } from './register-operation.ts';

/**
 * The smallest set of operations that no order explains; undefined where there is none. Each value must be written once at
 * most, so that it says which write was read.
 *
 * A register holds each value once, from its write on until the next one. So there is a contradiction where something with
 * value A was over before something with value B began, and something with B was over before something with A began; and
 * where there is none, there is an order.
 */
export function findSmallestProof(
  operations: readonly RegisterOperation[],
): readonly RegisterOperation[] | undefined {
  let smallest: readonly RegisterOperation[] | undefined;
  for (const registerOperations of groupBy(operations, ({ register }) => register).values()) {
    const proof = findRegisterProof(registerOperations, smallest?.length ?? Infinity);
    if (proof !== undefined) smallest = proof;
  }
  return smallest?.toSorted((a, b) => a.invokedNs - b.invokedNs || a.completedNs - b.completedNs);
}

/** Everything that was done with one value. */
interface ValueCluster {
  readonly value: RegisterValue;
  readonly write: RegisterOperation | undefined;
  readonly reads: readonly RegisterOperation[];
}

/** When the first operation with one value was over, and when the last one began. */
interface ClusterBounds {
  readonly firstEndNs: number;
  readonly lastStartNs: number;
}

interface ClusterEvidence extends ClusterBounds {
  /** with one value, its write among them */
  readonly operations: readonly RegisterOperation[];
}

function findRegisterProof(
  operations: readonly RegisterOperation[],
  sizeLimit: number,
): readonly RegisterOperation[] | undefined {
  const clusters = groupByValue(operations);
  for (const { value, write, reads } of clusters) {
    const [first] = reads;
    if (value !== null && write === undefined && first !== undefined) return [first];
  }
  let smallest: readonly RegisterOperation[] | undefined;
  const isSmaller = (size: number): boolean => size < (smallest?.length ?? sizeLimit);
  for (const { write, reads } of clusters) {
    const early = write && reads.find((read) => read.completedNs < write.invokedNs);
    if (early !== undefined && isSmaller(2)) smallest = [early, write!];
  }
  const spans = clusters
    .map((cluster) => ({ cluster, ...computeBounds(cluster, cluster.reads) }))
    .sort((a, b) => (a.firstEndNs === b.firstEndNs ? 0 : a.firstEndNs < b.firstEndNs ? -1 : 1));
  const evidenceCache = new Map<ValueCluster, readonly ClusterEvidence[]>();
  const getCachedEvidence = (cluster: ValueCluster): readonly ClusterEvidence[] => {
    const found = evidenceCache.get(cluster) ?? listEvidence(cluster);
    evidenceCache.set(cluster, found);
    return found;
  };
  for (const [i, a] of spans.entries()) {
    // few values are in use at one time: who looked at every pair would take minutes for a long run
    for (let j = i + 1; j < spans.length && spans[j]!.firstEndNs < a.lastStartNs; j += 1) {
      const b = spans[j]!;
      // writes alone never contradict each other
      const minSize = [a, b].filter(({ cluster }) => cluster.write !== undefined).length + 1;
      if (!isSmaller(minSize) || !contradicts(a, b)) continue;
      const evidenceB = getCachedEvidence(b.cluster);
      for (const itemA of getCachedEvidence(a.cluster)) {
        // the smallest are first
        if (!isSmaller(itemA.operations.length + evidenceB[0]!.operations.length)) break;
        for (const itemB of evidenceB) {
          if (!isSmaller(itemA.operations.length + itemB.operations.length)) break;
          if (contradicts(itemA, itemB)) smallest = [...itemA.operations, ...itemB.operations];
        }
      }
    }
  }
  return smallest;
}

function contradicts(a: ClusterBounds, b: ClusterBounds): boolean {
  return a.firstEndNs < b.lastStartNs && b.firstEndNs < a.lastStartNs;
}

function groupByValue(operations: readonly RegisterOperation[]): readonly ValueCluster[] {
  const clusters = new Map<
    RegisterValue,
    { write?: RegisterOperation; reads: RegisterOperation[] }
  >();
  for (const operation of operations) {
    const { type, value } = operation.act;
    let cluster = clusters.get(value);
    if (cluster === undefined) clusters.set(value, (cluster = { reads: [] }));
    if (type === 'read') cluster.reads.push(operation);
    else cluster.write = operation;
  }
  return [...clusters].map(([value, { write, reads }]) => ({ value, write, reads }));
}

/** What of a cluster can be evidence: its write alone, with one read, or with the two reads that say most. */
function listEvidence(cluster: ValueCluster): readonly ClusterEvidence[] {
  const { write, reads } = cluster;
  const writes = write === undefined ? [] : [write];
  const first = reads.reduce<RegisterOperation | undefined>(
    (earliest, read) =>
      earliest !== undefined && earliest.completedNs <= read.completedNs ? earliest : read,
    undefined,
  );
  const last = reads.reduce<RegisterOperation | undefined>(
    (latest, read) => (latest !== undefined && latest.invokedNs >= read.invokedNs ? latest : read),
    undefined,
  );
  const withReads = (...more: readonly RegisterOperation[]): ClusterEvidence => ({
    operations: [...writes, ...more],
    ...computeBounds(cluster, more),
  });
  const simple = [withReads(), ...reads.map((read) => withReads(read))];
  if (first === undefined || last === undefined || first === last) return simple;
  return [...simple, withReads(first, last)];
}

/** Of its write and some of its reads. */
function computeBounds(
  { value, write }: ValueCluster,
  reads: readonly RegisterOperation[],
): ClusterBounds {
  // what nobody has written was there before everything
  let firstEndNs = value === null ? -Infinity : (write?.completedNs ?? Infinity);
  let lastStartNs = write?.invokedNs ?? -Infinity;
  for (const { invokedNs, completedNs } of reads) {
    firstEndNs = Math.min(firstEndNs, completedNs);
    lastStartNs = Math.max(lastStartNs, invokedNs);
  }
  return { firstEndNs, lastStartNs };
}
