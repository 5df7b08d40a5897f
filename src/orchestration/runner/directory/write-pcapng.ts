import { closeSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { increment } from '../../../base/collections/maps.ts';
import { FrameOutcomes } from '../../../results/capture/frame-outcomes.ts';
import {
  encodeFrameBlock,
  encodeInterfaceBlock,
  encodeNameResolutionBlock,
  encodeSectionBlock,
} from '../../../results/capture/pcapng.ts';
import { WireFaultTimeline } from '../../../results/capture/fault-timeline.ts';
import { MoveHistory } from '../../../results/check/log/move-history.ts';
import { errorCode, ChaosError } from '../../../base/errors/chaos-error.ts';
import type { ImpairParams } from '../../../plugins/fault/impair/impair-schema.ts';
import { toFileError } from '../../../base/linux/fs/file-error.ts';
import { FRAMES_FILE, readFrameFile, type StoredFrame } from '../../../base/linux/packet/frame-file.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { PlannedStep } from '../../../experiment/plan/plan.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { readStartedNs } from './daemon-logs.ts';

const CHUNK_BYTES = 2 ** 20;

export interface PcapRequest {
  /** The link IDs. An empty list selects all links. */
  readonly links: readonly string[];
  /** Nanoseconds since ready. If undefined, starts at ready, or at the beginning of a run that never became ready. */
  readonly fromNs: number | undefined;
  readonly toNs: number;
}

export interface PcapSummary {
  readonly frameCount: number;
  /** The number of frames that faults affected, by the start of their comment, such as 'dropped by bursts'. */
  readonly countsByEffect: ReadonlyMap<string, number>;
  /** The number of frames that did not fit in the capture. */
  readonly lost: number;
  /** True if the capture lasted until the end of the run. */
  readonly isComplete: boolean;
}

/** A run with stored frames, and its events. */
export interface CapturedRun {
  readonly directory: string;
  readonly run: RunFile;
  readonly events: readonly RunEvent[];
}

/**
 * Writes a run's captured frames as pcapng. Reads the capture twice: the first pass finds out whether each frame was
 * delivered, and the second pass writes the frames. They may not all fit in memory.
 * @param path the output file, or `-` for standard output
 */
export function writePcapng(capturedRun: CapturedRun, request: PcapRequest, path: string): PcapSummary {
  const { run, directory, events } = capturedRun;
  const { topology } = run.plan;
  const originNs = findOriginNs(directory, events);
  const linksById = new Map(topology.links.map((link) => [link.id, link]));
  const outcomes = new FrameOutcomes(
    new WireFaultTimeline(events, listCorruptingSteps(run.plan.steps)),
    (id) => linksById.get(id)?.mtu ?? Infinity,
    topology.links,
  );
  const moves = new MoveHistory(run.plan.steps, events);
  const names = new AddressNames(topology);
  const fromNs = request.fromNs ?? (events.some(({ type }) => type === 'ready') ? 0 : -Infinity);
  const source = join(directory, FRAMES_FILE);
  let lost = 0;
  let endNs: number | undefined;
  for (const record of readFrameFile(source)) {
    const tNs = record.tNs - originNs;
    if (record.type === 'end') endNs = tNs;
    else if (record.type === 'lost') {
      lost += record.frames;
      outcomes.addGap(tNs);
    } else {
      const { wireNumber, direction, isLeaving, bytes } = record;
      const link = topology.links[wireNumber - 1]?.id;
      if (link !== undefined) {
        const entry = isLeaving ? moves.findEntry({ link, direction }, tNs) : { link, direction };
        outcomes.add({ tNs, ...entry, isLeaving, bytes });
      }
      names.learn(record);
    }
  }
  outcomes.end(endNs);

  const file = new BufferedFileWriter(path);
  try {
    const comment = `${run.id}: timestamps are seconds since ready, as in the report`;
    file.add(encodeSectionBlock({ program: `chaos ${run.build.chaos}`, comment }));
    const selectedLinks = topology.links.filter(({ id }) => request.links.length === 0 || request.links.includes(id));
    for (const { id, a, b } of selectedLinks) {
      for (const end of [a, b]) {
        const description = `${id}: ${a.node}:${a.interface} - ${b.node}:${b.interface}`;
        file.add(encodeInterfaceBlock({ name: `${end.node}:${end.interface}`, description }));
      }
    }
    if (names.nodesByAddress.size > 0) file.add(encodeNameResolutionBlock(names.nodesByAddress));
    const firstInterfaceByLink = new Map(selectedLinks.map(({ id }, index) => [id, 2 * index]));
    const countsByEffect = new Map<string, number>();
    let frameIndex = 0;
    let frameCount = 0;
    for (const record of readFrameFile(source)) {
      if (record.type !== 'frame') continue;
      const link = topology.links[record.wireNumber - 1]?.id;
      if (link === undefined) continue;
      const comment = outcomes.getComment(frameIndex++);
      const tNs = record.tNs - originNs;
      const firstInterface = firstInterfaceByLink.get(link);
      if (firstInterface === undefined || tNs < fromNs || tNs > request.toNs) continue;
      frameCount++;
      const [effect = ''] = (comment ?? '').split(':');
      if (effect !== '') increment(countsByEffect, effect);
      // Each frame is recorded when it enters the link and again if it leaves it. A frame from a to b enters at a and
      // leaves at b.
      const isAtB = (record.direction === 'a>b') === record.isLeaving;
      const direction = record.isLeaving ? 'received' : 'sent';
      file.add(
        encodeFrameBlock({ interface: firstInterface + (isAtB ? 1 : 0), tNs, direction, comment }, record.bytes),
      );
    }
    return { frameCount, countsByEffect, lost, isComplete: endNs !== undefined };
  } catch (cause) {
    throw toFileError(cause, { operation: 'write', path }) ?? cause;
  } finally {
    file.close();
  }
}

/**
 * Returns the moment when the lab became ready, on the engine's clock. Frame timestamps use that clock, but event times
 * count from ready. The `run-started` event is known on both scales.
 */
export function findOriginNs(directory: string, events: readonly RunEvent[]): number {
  const started = events.find(({ type }) => type === 'run-started');
  const startedNs = readStartedNs(directory);
  if (started === undefined || startedNs === undefined) {
    throw new ChaosError('not-found', `${directory} does not record its start time`);
  }
  return startedNs - started.t;
}

/** Byte offsets in an Ethernet frame that carries an ARP packet for IPv4 (RFC 826). */
const ARP_OFFSET = { etherType: 12, senderMac: 22, senderAddress: 28, targetMac: 32, end: 42 } as const;

/** Learns the node of each IPv4 address from ARP senders. An address that moves between nodes gets no name. */
class AddressNames {
  readonly nodesByAddress = new Map<string, string>();
  readonly #nodesByMac = new Map<string, string>();
  readonly #ambiguousAddresses = new Set<string>();

  constructor(topology: Topology) {
    for (const { a, b } of topology.links) {
      for (const { mac, node } of [a, b]) this.#nodesByMac.set(mac.replaceAll(':', ''), node);
    }
  }

  learn({ isLeaving, bytes }: StoredFrame): void {
    const { etherType, senderMac, senderAddress, targetMac, end } = ARP_OFFSET;
    const isArp = bytes.length >= end && bytes[etherType] === 0x08 && bytes[etherType + 1] === 0x06;
    if (isLeaving || !isArp) return;
    const node = this.#nodesByMac.get(Buffer.from(bytes.subarray(senderMac, senderAddress)).toString('hex'));
    const address = bytes.subarray(senderAddress, targetMac).join('.');
    if (node === undefined || address === '0.0.0.0' || this.#ambiguousAddresses.has(address)) return;
    const knownNode = this.nodesByAddress.get(address);
    if (knownNode === undefined) this.nodesByAddress.set(address, node);
    else if (knownNode !== node) {
      this.nodesByAddress.delete(address);
      this.#ambiguousAddresses.add(address);
    }
  }
}

class BufferedFileWriter {
  readonly #fd: number;
  readonly #ownsFile: boolean;
  #blocks: Buffer[] = [];
  #bufferedBytes = 0;

  constructor(path: string) {
    this.#ownsFile = path !== '-';
    this.#fd = this.#ownsFile ? openSync(path, 'w', 0o600) : 1;
  }

  add(block: Buffer): void {
    this.#blocks.push(block);
    this.#bufferedBytes += block.length;
    if (this.#bufferedBytes >= CHUNK_BYTES) this.#flush();
  }

  #flush(): void {
    const chunk = Buffer.concat(this.#blocks);
    this.#blocks = [];
    this.#bufferedBytes = 0;
    for (let offset = 0; offset < chunk.length;) offset += this.#write(chunk, offset);
  }

  /** A pipe with a slow reader is sometimes full. If the reader has exited (`tshark -c 10`), the data is discarded. */
  #write(chunk: Buffer, offset: number): number {
    try {
      return writeSync(this.#fd, chunk, offset);
    } catch (error) {
      const code = errorCode(error);
      if (code === 'EPIPE') return chunk.length - offset;
      if (code !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
      return 0;
    }
  }

  close(): void {
    this.#flush();
    if (this.#ownsFile) closeSync(this.#fd);
  }
}

function listCorruptingSteps(steps: readonly PlannedStep[]): readonly string[] {
  const isCorrupting = ({ kind, params }: PlannedStep['faults'][number]): boolean =>
    kind === 'impair' && (params as ImpairParams).impairment.corruptRatio !== undefined;
  return steps.filter(({ faults }) => faults.some(isCorrupting)).map(({ id }) => id);
}
