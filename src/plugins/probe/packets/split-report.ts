import { appendTo } from '../../../base/collections/maps.ts';
import type { StreamReport } from '../../../lab/wire/link-namespace.ts';
import type { PacketBatch } from './packet-tracker.ts';

/**
 * Returns a report for each of `count` receivers. `findReceivers` returns the receivers that a packet may belong to. If
 * there are several, its result is unknown for them.
 */
export function splitReport(
  report: StreamReport,
  count: number,
  findReceivers: (socketIndex: number, source: string | undefined) => readonly number[],
): readonly (StreamReport & Pick<PacketBatch, 'unknown'>)[] {
  const { receivedSequence, receivedNs, receiverIndexes, sources, reassembled = [] } = report;
  const [positions, unknown] = [new Map<number, number[]>(), new Map<number, number[]>()];
  for (const [k, sequence] of receivedSequence.entries()) {
    const receivers = findReceivers(receiverIndexes[k] ?? 0, sources?.[k]);
    if (receivers.length === 1) appendTo(positions, receivers[0]!, k);
    else for (const receiver of receivers) appendTo(unknown, receiver, sequence);
  }
  return Array.from({ length: count }, (_, i) => ({
    ...report,
    receivedSequence: Uint32Array.from(positions.get(i) ?? [], (k) => receivedSequence[k] ?? 0),
    receivedNs: Float64Array.from(positions.get(i) ?? [], (k) => receivedNs[k] ?? 0),
    reassembled: reassembled.filter(({ receiverIndex, source }) => findReceivers(receiverIndex, source).includes(i)),
    unknown: unknown.get(i) ?? [],
  }));
}
