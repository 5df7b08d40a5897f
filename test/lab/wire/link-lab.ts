import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { libc } from '../../../src/base/linux/syscall/libc.ts';
import {
  closeNamespaces,
  inNetns,
  createNamespaces,
  type NamespaceFds,
} from '../../../src/base/linux/syscall/namespaces.ts';
import { openPacketSender } from '../../../src/base/linux/packet/packet-sender.ts';
// With the sources, each lab would spend over a second compiling the modules of its worker thread.
import { startLinkNamespace } from '../../../dist/lab/wire/namespace/client.js';
import type {
  LinkNamespace,
  LinkNamespaceOptions,
  LinkNamespaceReport,
  WireSpec,
} from '../../../src/lab/wire/link-namespace.ts';

type StreamReport = Extract<LinkNamespaceReport, { type: 'stream' }>;
export type LinkReport = Extract<LinkNamespaceReport, { type: 'link' }>;
export type BoundaryReport = Extract<LinkNamespaceReport, { type: 'boundary' }>;
export type VerificationReport = Extract<LinkNamespaceReport, { type: 'verification' }>;

/** Generous, so that it catches hangs but not a busy machine. */
const REPORT_TIMEOUT_MS = 60_000;
const AF_INET = 2;
const SOCK_DGRAM = 2;
const SOCK_NONBLOCK = 0o4000;
const SOCK_CLOEXEC = 0o2000000;
const SOL_SOCKET = 1;
const SO_TIMESTAMPNS = 35;
const SO_RCVBUFFORCE = 33;

/** Creates a network namespace without IPv6, so that the kernel sends no frames of its own. */
function newNamespace(): NamespaceFds {
  return createNamespaces({ files: false, pid: false }, () => {
    for (const scope of ['all', 'default']) {
      writeFileSync(`/proc/sys/net/ipv6/conf/${scope}/disable_ipv6`, '1');
    }
    return undefined;
  });
}

/** A test lab with a link namespace and nodes. Requires root. */
export class LinkLab {
  readonly linkNamespace: LinkNamespace;
  readonly reports: LinkNamespaceReport[] = [];
  readonly #linkNamespaceFds: NamespaceFds;
  readonly #nodes = new Map<string, NamespaceFds>();
  readonly #sockets: number[] = [];
  #wakeWaiter: () => void = () => undefined;

  static async start(options: LinkNamespaceOptions = { sendAhead: false }): Promise<LinkLab> {
    const fds = newNamespace();
    // The worker thread inherits this thread's namespace.
    const linkNamespace: LinkNamespace = inNetns(fds.net, () => startLinkNamespace(process.hrtime.bigint(), options));
    await linkNamespace.started;
    return new LinkLab(linkNamespace, fds);
  }

  private constructor(linkNamespace: LinkNamespace, fds: NamespaceFds) {
    this.linkNamespace = linkNamespace;
    this.#linkNamespaceFds = fds;
    linkNamespace.onReport((reports) => {
      this.reports.push(...reports);
      this.#wakeWaiter();
    });
  }

  getNodeNetnsFd(name: string): number {
    const fds = this.#nodes.get(name) ?? newNamespace();
    this.#nodes.set(name, fds);
    return fds.net;
  }

  /** Releases a node's namespace. The kernel removes it when the last reference is gone. */
  releaseNode(name: string): void {
    const fds = this.#nodes.get(name);
    this.#nodes.delete(name);
    if (fds !== undefined) closeNamespaces(fds);
  }

  /** Runs `body` in a node's network namespace. */
  in<T>(name: string, body: () => T): T {
    return inNetns(this.getNodeNetnsFd(name), body);
  }

  ip(node: string, ...args: string[]): string {
    return this.in(node, () => execFileSync('ip', args, { encoding: 'utf8' }));
  }

  runInLinkNamespace(command: string, ...args: string[]): string {
    return inNetns(this.#linkNamespaceFds.net, () => execFileSync(command, args, { encoding: 'utf8' }));
  }

  /** Builds a link between two endpoints, such as 'n1' and 'n2:eth2'. The default interface is eth1. */
  buildWireSpec(link: string, a: string, b: string): WireSpec {
    const end = (node: string, octet: string): WireSpec['a'] => {
      const [name = '', iface = 'eth1'] = node.split(':');
      const mac = `aa:c1:ab:00:${octet}:0${link.slice(-1)}`;
      return { node: name, interface: iface, mac, mtu: 1500, netnsFd: this.getNodeNetnsFd(name) };
    };
    return {
      link,
      rateBitPerSec: 100e6,
      queueLimitPackets: 1000,
      a: end(a, '0a'),
      b: end(b, '0b'),
    };
  }

  /** Waits for the first past or future report for which `select` returns a value. */
  async waitForReport<T>(
    description: string,
    select: (report: LinkNamespaceReport) => T | undefined,
    from = 0,
  ): Promise<T> {
    const deadline = Date.now() + REPORT_TIMEOUT_MS;
    for (let index = from; ;) {
      for (; index < this.reports.length; index++) {
        const report = this.reports[index];
        if (report?.type === 'error') throw new Error(report.message);
        const found = report === undefined ? undefined : select(report);
        if (found !== undefined) return found;
      }
      if (Date.now() > deadline) throw new Error(`no report: ${description}`);
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, 100);
        this.#wakeWaiter = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
  }

  /** Returns the latest report for an interface. */
  link(node: string, iface = 'eth1'): LinkReport | undefined {
    return this.reports.findLast(
      (report): report is LinkReport => report.type === 'link' && report.node === node && report.interface === iface,
    );
  }

  /** Waits until the node's interface is reported with or without carrier. */
  async waitForCarrier(node: string, expected: boolean, iface = 'eth1'): Promise<void> {
    const deadline = Date.now() + REPORT_TIMEOUT_MS;
    while (this.link(node, iface)?.carrier !== expected) {
      if (Date.now() > deadline) throw new Error(`${node}:${iface}: carrier is not ${String(expected)}`);
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
  }

  /** Applies these effects immediately. */
  async applyBoundary(
    id: string,
    effects: Parameters<LinkNamespace['schedule']>[0]['effects'],
  ): Promise<BoundaryReport> {
    const from = this.reports.length;
    this.linkNamespace.schedule({ id, atNs: 0, effects });
    return this.waitForReport(
      `boundary ${id}`,
      (report) => (report.type === 'boundary' && report.id === id ? report : undefined),
      from,
    );
  }

  /** Opens the two sockets for a UDP stream between two nodes. */
  udp(from: string, to: string, address: string, port: number): { send: number; receive: number } {
    const receive = this.in(to, () => {
      const fd = libc.socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
      libc.setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, int32(8 << 20), 4);
      libc.setsockopt(fd, SOL_SOCKET, SO_TIMESTAMPNS, int32(1), 4);
      libc.bind(fd, encodeSockaddrIn(address, port), 16);
      return fd;
    });
    const send = this.in(from, () => {
      const fd = libc.socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
      libc.connect(fd, encodeSockaddrIn(address, port), 16);
      return fd;
    });
    this.#sockets.push(receive, send);
    return { send, receive };
  }

  /** Stops a stream and waits for its final report. Packets still in flight are missing from it, but are not lost. */
  async stopStream(id: string): Promise<void> {
    this.linkNamespace.stopStream(id);
    await this.waitForReport(`the end of ${id}`, (report) =>
      report.type === 'stream' && report.id === id && report.isLast ? true : undefined,
    );
  }

  /** Sends one frame from a node's interface. */
  sendFrame(node: string, iface: string, frame: Buffer): void {
    const [link] = JSON.parse(this.ip(node, '-j', 'link', 'show', iface)) as { ifindex: number }[];
    const fd = this.in(node, () => openPacketSender(link?.ifindex ?? -1));
    libc.send(fd, frame, frame.length, 0);
    libc.close(fd);
  }

  /** Collects a stream's send times and receptions from all reports. */
  stream(id: string): { sent: number[]; received: Map<number, number>; order: number[] } {
    const streamReports = this.reports.filter(
      (report): report is StreamReport => report.type === 'stream' && report.id === id,
    );
    const order = streamReports.flatMap((report) => [...report.receivedSequence]);
    const received = new Map(
      streamReports.flatMap((report) =>
        [...report.receivedSequence].map((sequence, k) => [sequence, report.receivedNs[k] ?? 0] as const),
      ),
    );
    return { sent: streamReports.flatMap((report) => [...report.sentNs]), received, order };
  }

  async close(): Promise<void> {
    await this.linkNamespace.close();
    for (const fd of this.#sockets) libc.close(fd);
    for (const name of [...this.#nodes.keys()]) this.releaseNode(name);
    closeNamespaces(this.#linkNamespaceFds);
  }
}

function int32(value: number): Buffer {
  const buffer = Buffer.alloc(4);
  buffer.writeInt32LE(value);
  return buffer;
}

function encodeSockaddrIn(address: string, port: number): Buffer {
  const buffer = Buffer.alloc(16);
  buffer.writeUInt16LE(AF_INET, 0);
  buffer.writeUInt16BE(port, 2);
  buffer.set(address.split('.').map(Number), 4);
  return buffer;
}
