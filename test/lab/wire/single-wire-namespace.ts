import { execFileSync } from 'node:child_process';
import {
  closeNamespaces,
  inNetns,
  createNamespaces,
  type NamespaceFds,
} from '../../../src/base/linux/syscall/namespaces.ts';
import { libc } from '../../../src/base/linux/syscall/libc.ts';
import { baseRuleset } from '../../../src/lab/wire/rules/nft-commands.ts';

const AF_PACKET = 17;
const SOCK_RAW = 3;

/**
 * A test namespace that holds one link and both of its node interfaces. It has the veth pairs n1/w1a and w1b/n2, and
 * nftables forwards between w1a and w1b. Requires root.
 */
export class SingleWireNamespace {
  readonly #fds: NamespaceFds;
  readonly #sockets = new Map<string, number>();

  constructor() {
    this.#fds = createNamespaces({ files: false, pid: false }, () => undefined);
    this.run('sysctl', ['-qw', 'net.ipv6.conf.all.disable_ipv6=1']);
    const commands = [
      'link add n1 type veth peer name w1a',
      'link add n2 type veth peer name w1b',
      ...['n1', 'n2', 'w1a', 'w1b'].map((device) => `link set ${device} mtu 9000 up`),
    ];
    this.run('ip', ['-batch', '-'], `${commands.join('\n')}\n`);
    this.nft(baseRuleset([{ name: 'w1' }]).join(''));
    this.nft(
      ['n1', 'n2']
        .map(
          (device) =>
            `add table netdev nodes\nadd counter netdev nodes ${device}\nadd chain netdev nodes ${device} { type filter hook ingress device "${device}" priority 0 ; }\nadd rule netdev nodes ${device} counter name "${device}"\n`,
        )
        .join(''),
    );
  }

  get netnsFd(): number {
    return this.#fds.net;
  }

  /** Calls must not be nested, because leaving always returns to the original namespace. */
  runInside<T>(body: () => T): T {
    return inNetns(this.#fds.net, body);
  }

  run(command: string, args: readonly string[], input = ''): string {
    return this.runInside(() => execFileSync(command, args, { encoding: 'utf8', input }));
  }

  nft(text: string): void {
    this.run('nft', ['-f', '-'], text);
  }

  /** Returns the packet count of each named counter. */
  counters(): Map<string, number> {
    const listed = JSON.parse(this.run('nft', ['-j', 'list', 'counters'])) as {
      nftables: { counter?: { name: string; packets: number } }[];
    };
    return new Map(
      listed.nftables.flatMap(({ counter }) =>
        counter === undefined ? [] : [[counter.name, counter.packets] as const],
      ),
    );
  }

  /** Sends frames from a node end. The veth pair delivers them before the call returns, or soon after. */
  send(device: 'n1' | 'n2', frames: readonly Buffer[]): void {
    const fd = this.#sockets.get(device) ?? this.#openSocket(device);
    for (const frame of frames) libc.send(fd, frame, frame.length, 0);
  }

  #openSocket(device: string): number {
    const listed = this.run('ip', ['-j', 'link', 'show', device]);
    const [link] = JSON.parse(listed) as { ifindex: number }[];
    const address = Buffer.alloc(20);
    address.writeUInt16LE(AF_PACKET, 0);
    address.writeInt32LE(link?.ifindex ?? -1, 4);
    const fd = this.runInside(() => libc.socket(AF_PACKET, SOCK_RAW, 0));
    libc.bind(fd, address, address.length);
    this.#sockets.set(device, fd);
    return fd;
  }

  close(): void {
    for (const fd of this.#sockets.values()) libc.close(fd);
    closeNamespaces(this.#fds);
  }
}
