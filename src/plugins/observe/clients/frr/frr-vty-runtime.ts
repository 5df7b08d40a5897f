import type { Socket } from 'node:net';
import { ChaosError } from '../../../../base/errors/chaos-error.ts';
import type { StartedNode } from '../../../../lab/drivers/lab.ts';
import { runDaemonQuery, type DaemonSession, type DaemonQuery } from '../daemon-session.ts';
import { toNodePath } from '../../../../base/linux/fs/node-path.ts';
import type { ConfinedPath } from '../../../../base/linux/fs/confined-path.ts';
import { ConfinedSocket } from '../../../../base/linux/socket/confined-socket.ts';

/** A daemon's output and its return code (0 is CMD_SUCCESS, see FRR's lib/command.h). */
export interface VtyResponse {
  readonly code: number;
  readonly text: string;
}

/** A response ends with three NUL bytes and the return code. */
const TRAILER_BYTES = 4;
const readBuffer = Buffer.alloc(65536);

/** Returns the directory of the vty sockets (the CLI sockets of the FRR daemons). */
export function getVtyDirectory({ initPid }: StartedNode): ConfinedPath {
  return toNodePath(initPid, '/run/frr');
}

export function getVtyPath({ initPid }: StartedNode, daemon: string): ConfinedPath {
  return toNodePath(initPid, `/run/frr/${daemon}.vty`);
}

/** Opens a session that queries one FRR daemon in a node, and reconnects after the daemon restarts. */
export function openFrrSession<T>(node: StartedNode, daemon: string, query: DaemonQuery<T>): DaemonSession<T> {
  if (node.initPid === null)
    throw new ChaosError(
      'lab-failed',
      `cannot query ${daemon} on node '${node.name}', because the node has no running processes`,
    );
  const vty = new FrrVty(() => getVtyPath(node, daemon));
  return {
    query: () => runDaemonQuery(query, async (command) => (await vty.query(command))?.text),
    close: () => vty.close(),
  };
}

/**
 * A client for a daemon's vty socket. As with vtysh, each command ends with NUL. The connection stays open (0.03-0.23
 * ms per query, compared with 24 ms for vtysh) and is reopened after a failure. It supports one query at a time.
 */
export class FrrVty {
  readonly #getSocketPath: () => ConfinedPath;
  #socket: Socket | null = null;
  #receivedChunks: Buffer[] = [];
  #resolvePendingQuery: ((response: VtyResponse | null) => void) | null = null;

  /** @param getSocketPath called for each connection, because a restarted node has a new file system */
  constructor(getSocketPath: () => ConfinedPath) {
    this.#getSocketPath = getSocketPath;
  }

  /** Sends a command. Resolves to null if the daemon is not running, or exits before it responds. */
  query(command: string): Promise<VtyResponse | null> {
    if (this.#resolvePendingQuery !== null)
      throw new Error(`a query is already in progress on ${this.#getSocketPath().path}`);
    return new Promise((resolve) => {
      this.#resolvePendingQuery = resolve;
      this.#socket ??= this.#open();
      this.#socket.write(`${command}\0`);
    });
  }

  close(): void {
    this.#socket?.destroy();
    this.#onClosed(this.#socket);
  }

  #open(): Socket {
    const callback = (length: number): boolean => {
      if (socket === this.#socket) this.#onData(Buffer.from(readBuffer.subarray(0, length)));
      return true;
    };
    const socket: Socket = new ConfinedSocket(this.#getSocketPath(), { buffer: readBuffer, callback }).connect();
    // The 'close' event follows and handles the failure.
    socket.on('error', () => undefined);
    socket.on('close', () => this.#onClosed(socket));
    return socket;
  }

  #onData(data: Buffer): void {
    this.#receivedChunks.push(data);
    const response = parseVtyResponse(this.#receivedChunks);
    if (response === null) return;
    this.#receivedChunks = [];
    this.#finish(response);
  }

  #onClosed(socket: Socket | null): void {
    if (socket !== this.#socket) return;
    this.#socket = null;
    this.#receivedChunks = [];
    this.#finish(null);
  }

  #finish(response: VtyResponse | null): void {
    this.#resolvePendingQuery?.(response);
    this.#resolvePendingQuery = null;
  }
}

/** Returns the response, or null if it is not complete yet. */
export function parseVtyResponse(received: readonly Buffer[]): VtyResponse | null {
  const bytes = received.length === 1 ? received[0]! : Buffer.concat(received);
  const end = bytes.length - TRAILER_BYTES;
  if (end < 0 || bytes[end] !== 0 || bytes[end + 1] !== 0 || bytes[end + 2] !== 0) return null;
  return { code: bytes[end + 3] ?? 0, text: bytes.toString('utf8', 0, end) };
}
