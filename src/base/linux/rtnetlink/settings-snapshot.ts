import { closeSync, openSync, readSync } from 'node:fs';
import { readOrDefault } from '../fs/read-or-default.ts';
import type { NetlinkRequest } from '../netlink/message.ts';
import type { NetlinkSocket } from '../netlink/socket.ts';
import { inNetns } from '../syscall/namespaces.ts';
import { decodeLinkStates } from './device.ts';
import { dumpLinks } from './link.ts';
import { toRawLink } from './raw-link.ts';

/**
 * The files that show changes without a netlink event, each with a function that selects the relevant text. This list
 * must cover every such setting that `readNetworkSettings` reads. A new cached redirect shows in the ICMP counters.
 */
const FILES: ReadonlyMap<string, (text: string) => string> = new Map([
  ['/proc/sys/net/ipv4/conf/all/arp_filter', String],
  ['/proc/sys/net/ipv4/conf/all/arp_ignore', String],
  ['/proc/sys/net/ipv4/fib_multipath_use_neigh', String],
  ['/proc/thread-self/net/ip_tables_names', String],
  ['/proc/thread-self/net/ip6_tables_names', String],
  ['/proc/thread-self/net/snmp', selectIpv4Redirects],
  ['/proc/thread-self/net/snmp6', (text: string) => /\nIcmp6InRedirects\s+(\d+)/.exec(text)?.[1] ?? text],
]);

/** The kernel returns each of these files in one read. The largest has about 4 kB. */
const readBuffer = Buffer.alloc(32 * 1024);

/**
 * Takes snapshots of the state of a network namespace that can change without a netlink event. System calls are
 * expensive in the embedded kernel, so the files stay open. They keep the namespace alive until `close`.
 */
export class SettingsSnapshotReader {
  readonly #netnsFd: number;
  readonly #linksRequest: NetlinkRequest;
  readonly #fdByPath = new Map<string, number>();
  #links: { readonly bytes: Buffer; readonly text: string } | undefined;

  /** @param nsid the ID that the namespace has in the namespace of the socket that is passed to `read` */
  constructor(netnsFd: number, nsid: number) {
    this.#netnsFd = netnsFd;
    this.#linksRequest = dumpLinks(nsid);
  }

  /** Returns a text that is only meant for comparison with an earlier snapshot. */
  read(socket: NetlinkSocket): string {
    // A missing file can appear later, when the kernel loads a module.
    if (this.#fdByPath.size < FILES.size) inNetns(this.#netnsFd, () => this.#openMissingFiles());
    const texts = [...FILES].map(([path, select]) => {
      const fd = this.#fdByPath.get(path);
      if (fd === undefined) return null;
      return select(readBuffer.toString('latin1', 0, readSync(fd, readBuffer, 0, readBuffer.length, 0)));
    });
    return JSON.stringify(texts) + this.#readLinks(socket);
  }

  close(): void {
    for (const fd of this.#fdByPath.values()) closeSync(fd);
    this.#fdByPath.clear();
  }

  #readLinks(socket: NetlinkSocket): string {
    const bodies = socket.dump(this.#linksRequest, ({ body }) => Buffer.from(body));
    const bytes = Buffer.concat(bodies);
    // Different bytes do not prove a change, because the messages also contain counters and timers.
    if (this.#links?.bytes.equals(bytes) !== true) {
      this.#links = { bytes, text: JSON.stringify(decodeLinkStates(bodies.map(toRawLink))) };
    }
    return this.#links.text;
  }

  #openMissingFiles(): void {
    for (const path of FILES.keys()) {
      if (this.#fdByPath.has(path)) continue;
      const fd = readOrDefault(undefined, () => openSync(path, 'r'));
      if (fd !== undefined) this.#fdByPath.set(path, fd);
    }
  }
}

/** /proc/net/snmp has a line of names and a line of values for each protocol. */
function selectIpv4Redirects(text: string): string {
  const [, names = '', values = ''] = /\nIcmp: (.*) InRedirects .*\nIcmp: (.*)/.exec(text) ?? [];
  return names === '' ? text : (values.split(' ')[names.split(' ').length] ?? text);
}
