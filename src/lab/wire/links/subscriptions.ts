import { EPOLL, type Epoll } from '../../../base/linux/syscall/epoll.ts';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { readNetlinkEvents } from '../../../base/linux/netlink/events.ts';
import type { ReportSink } from '../link-namespace.ts';

export interface SubscriptionsContext {
  readonly epoll: Epoll;
  readonly now: () => number;
  readonly report: ReportSink;
}

/**
 * Reads netlink sockets on behalf of observers. Netlink messages have no timestamps, so the time of the read is used.
 * The worker thread is never busy for long, which keeps that time accurate.
 */
export class NetlinkSubscriptions {
  readonly #context: SubscriptionsContext;
  /** The subscription IDs, by descriptor. */
  readonly #ids = new Map<number, string>();

  constructor(context: SubscriptionsContext) {
    this.#context = context;
  }

  add(id: string, fd: number): void {
    this.#ids.set(fd, id);
    this.#context.epoll.add(fd, EPOLL.IN);
  }

  ownsFd(fd: number): boolean {
    return this.#ids.has(fd);
  }

  /** Reports the messages queued in a socket. */
  drain(fd: number): void {
    const id = this.#ids.get(fd);
    if (id === undefined) return;
    const { now, report } = this.#context;
    const tNs = now();
    const { bytes, isComplete } = readNetlinkEvents(fd);
    if (bytes.length === 0 && isComplete) return;
    // Copy the bytes. A small Buffer is a view of Node's pool, and the whole pool would be sent to the main thread.
    report({ type: 'netlink', id, tNs, bytes: new Uint8Array(bytes), isComplete });
  }

  remove(fd: number): void {
    this.#ids.delete(fd);
    this.#context.epoll.remove(fd);
    libc.close(fd);
  }

  close(): void {
    for (const fd of this.#ids.keys()) this.remove(fd);
  }
}
