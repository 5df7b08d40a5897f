import type { TimestampConverter } from '../../../base/linux/syscall/clock.ts';
import { NflogSocket } from '../../../base/linux/nftables/nflog-socket.ts';
import { CONTROL_TRAFFIC_FILTER, PacketCapture } from '../../../base/linux/packet/packet-capture.ts';
import { CONTROL_LOG_GROUP } from '../rules/node-ruleset.ts';
import type { LinkNamespaceReport, ReportSink } from '../link-namespace.ts';
import { oppositeDirection, type Direction, type WireDirection } from '../../../model/desired-state/desired-effect.ts';

const BUFFER_BYTES = 4 << 20;
const COPY_BYTES = 256;

/**
 * Captures control protocol frames inside one node of an existing lab, whose links bypass the link namespace. nftables
 * copies outgoing frames through NFLOG before any fault, and a packet socket captures incoming frames. Create it in the
 * node's network namespace.
 */
export class NodeCapture {
  readonly #nflogSocket: NflogSocket;
  readonly #capture: PacketCapture;
  /** The link and the outgoing direction of each interface. */
  readonly #pointsByIfindex = new Map<number, WireDirection>();
  #lastDrainNs = 0;

  constructor(clock: TimestampConverter) {
    this.#nflogSocket = new NflogSocket(clock, CONTROL_LOG_GROUP, COPY_BYTES);
    this.#capture = new PacketCapture(clock, CONTROL_TRAFFIC_FILTER, BUFFER_BYTES);
  }

  get fds(): readonly number[] {
    return [this.#nflogSocket.fd, this.#capture.fd];
  }

  registerInterface(ifindex: number, link: string, direction: Direction): void {
    this.#pointsByIfindex.set(ifindex, { link, direction });
  }

  /** Reports received frames first, so that a forwarded frame has arrived before it is sent. */
  drain(nowNs: number, report: ReportSink): void {
    const sent: LinkNamespaceReport[] = [];
    this.#nflogSocket.drain(nowNs, ({ tNs, ifindex, bytes }) => {
      const point = this.#pointsByIfindex.get(ifindex);
      if (point !== undefined) sent.push({ type: 'frame', tNs, ...point, stage: 'in', bytes });
    });
    this.#capture.drain(({ tNs, ifindex, isOutgoing, bytes }) => {
      const point = this.#pointsByIfindex.get(ifindex);
      if (isOutgoing || point === undefined) return;
      const direction = oppositeDirection(point.direction);
      report({ type: 'frame', tNs, link: point.link, direction, stage: 'out', bytes });
    });
    for (const each of sent) report(each);
    const lost = this.#capture.takeDropCount() + this.#nflogSocket.takeOverflowCount();
    if (lost > 0) report({ type: 'gap', source: 'capture', lost, sinceNs: this.#lastDrainNs, tNs: nowNs });
    this.#lastDrainNs = nowNs;
  }

  close(): void {
    this.#nflogSocket.close();
    this.#capture.close();
  }
}
