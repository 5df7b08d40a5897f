import {
  connectDatagramSocket,
  disconnectDatagramSocket,
  openUdpSender,
  readLocalEndpoint,
  type NodeSocket,
} from '../../../base/linux/socket/datagram-socket.ts';
import type { SocketEndpoints } from '../../../base/linux/socket/socket-address.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';

/**
 * Corrects the source address of connected sockets. They keep the address of the first route that they find. In a node
 * that boots, that can be the default route of the management network, or a route whose IPv6 address is still tentative.
 */
export class RouteSource {
  readonly #node: StartedNode;
  readonly #path: SocketEndpoints;
  readonly #senders: readonly NodeSocket[];
  /** A separate socket looks at the route, because a disconnected sender loses packets. */
  #tester: NodeSocket | undefined;
  #lastSeen: string | undefined;
  #original: string | undefined;

  constructor(node: StartedNode, path: SocketEndpoints, senders: readonly NodeSocket[]) {
    this.#node = node;
    this.#path = path;
    this.#senders = senders;
  }

  /** Whether the senders have the address that `remember` has saved, if there is one. */
  get isOriginal(): boolean {
    return this.#original === undefined || this.#original === this.#address;
  }

  get #address(): string {
    return readLocalEndpoint(this.#senders[0]!.fd).address;
  }

  /** Call it while the senders are connected. */
  remember(): void {
    this.#original = this.#address;
  }

  /** Disconnects the senders if the route now selects another address. Connect them again at once. */
  followRoute(): void {
    const { fd } = (this.#tester ??= openUdpSender(this.#node, this.#path.target.family));
    disconnectDatagramSocket(fd);
    const hasRoute = connectDatagramSocket(fd, this.#path) === 'connected';
    const seen = hasRoute ? readLocalEndpoint(fd).address : undefined;
    // With equal-cost routes, the senders can select another address than the tester for good.
    if (seen !== undefined && seen !== this.#lastSeen && seen !== this.#address)
      for (const sender of this.#senders) disconnectDatagramSocket(sender.fd);
    this.#lastSeen = seen;
  }

  close(): void {
    this.#tester?.close();
  }
}
