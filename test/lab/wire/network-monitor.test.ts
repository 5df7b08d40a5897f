import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { NetlinkSocket } from '../../../src/base/linux/netlink/socket.ts';
import {
  closeNamespaces,
  inNetns,
  createNamespaces,
  type NamespaceFds,
} from '../../../src/base/linux/syscall/namespaces.ts';
import { NetworkMonitor } from '../../../src/lab/wire/links/network-monitor.ts';
import type { LinkNamespaceReport } from '../../../src/lab/wire/link-namespace.ts';

/** Tests recovery from an overflow of the rtnetlink socket. Requires root. */

const createEmptyNamespace = (): NamespaceFds => createNamespaces({ files: false, pid: false }, () => undefined);

describe('NetworkMonitor', function () {
  this.timeout(600_000);
  let linkNamespace: NamespaceFds;
  let node: NamespaceFds | undefined;
  let socket: NetlinkSocket;
  let monitor: NetworkMonitor;
  let reports: LinkNamespaceReport[];
  let now = 0;

  before(function () {
    if (process.getuid?.() !== 0) this.skip();
  });

  beforeEach(() => {
    reports = [];
    linkNamespace = createEmptyNamespace();
    node = createEmptyNamespace();
    inNetns(linkNamespace.net, () => {
      socket = new NetlinkSocket();
      monitor = new NetworkMonitor({
        socket,
        now: () => ++now,
        report: (report) => reports.push(report),
        onInterfaceChange: () => undefined,
        // This holds about a dozen messages.
        bufferBytes: 8192,
      });
    });
    ip('link', 'add', 'eth1', 'type', 'veth', 'peer', 'name', 'eth2');
    ip('addr', 'add', '10.0.0.1/24', 'dev', 'eth1');
    ip('addr', 'add', '10.0.1.1/24', 'dev', 'eth1');
    monitor.watch('n1', node.net, () => undefined);
    monitor.drain();
    assert.deepEqual(addressChanges('10.0.'), ['+eth1 10.0.0.1/24', '+eth1 10.0.1.1/24']);
    reports.length = 0;
  });

  afterEach(() => {
    monitor.close();
    socket.close();
    closeNamespaces(linkNamespace);
    if (node !== undefined) closeNamespaces(node);
  });

  function ip(...args: string[]): void {
    if (node !== undefined) inNetns(node.net, () => execFileSync('ip', args));
  }

  /** Overflows the socket buffer by adding and deleting 200 addresses. */
  function flood(): void {
    const lines = Array.from({ length: 200 }, (_, k) => {
      const address = `dev eth2 172.16.${String(k)}.1/24`;
      return `addr add ${address}\naddr del ${address}\n`;
    });
    const input = lines.join('');
    if (node !== undefined) inNetns(node.net, () => execFileSync('ip', ['-batch', '-'], { input }));
  }

  /** Returns the reported changes of addresses with this prefix, such as '+eth1 10.0.0.1/24'. */
  function addressChanges(prefix: string): string[] {
    return reports.flatMap((report) => {
      if (report.type !== 'address' || !report.address.startsWith(prefix)) return [];
      return [`${report.present ? '+' : '-'}${report.interface} ${report.address}`];
    });
  }

  it('reports the addresses that were added or removed during an overflow', () => {
    flood();
    ip('addr', 'del', '10.0.0.1/24', 'dev', 'eth1');
    ip('addr', 'add', '10.0.2.1/24', 'dev', 'eth1');
    monitor.drain();
    assert.ok(reports.some((report) => report.type === 'gap' && report.source === 'netlink'));
    assert.deepEqual(addressChanges('10.0.').sort(), ['+eth1 10.0.2.1/24', '-eth1 10.0.0.1/24']);
    assert.deepEqual(
      addressChanges('172.').filter((line) => line.startsWith('+')).length,
      addressChanges('172.').length / 2,
    );
  });

  it('reports an interface that was deleted during an overflow, and its addresses under its name', () => {
    flood();
    ip('link', 'del', 'eth1');
    monitor.drain();
    const gone = reports.flatMap((report) => (report.type === 'link' && report.gone ? [report.interface] : []));
    assert.deepEqual(gone.sort(), ['eth1', 'eth2']);
    assert.deepEqual(addressChanges('10.0.'), ['-eth1 10.0.0.1/24', '-eth1 10.0.1.1/24']);
  });

  it('recovers from an overflow even if a node has disappeared', async () => {
    const other = createEmptyNamespace();
    monitor.watch('n2', other.net, () => undefined);
    monitor.drain();
    reports.length = 0;
    closeNamespaces(other);
    // The kernel releases the namespace ID asynchronously.
    while (inNetns(linkNamespace.net, () => execFileSync('ip', ['netns', 'list-id'])).includes('nsid 2')) {
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    flood();
    ip('addr', 'del', '10.0.0.1/24', 'dev', 'eth1');
    monitor.drain();
    assert.ok(reports.some((report) => report.type === 'gap'));
    assert.deepEqual(addressChanges('10.0.'), ['-eth1 10.0.0.1/24']);
    flood();
    monitor.drain();
  });
});
