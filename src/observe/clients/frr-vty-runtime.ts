import { connect, type Socket } from 'node:net';
import { ChaosError } from '../../errors/chaos-error.ts';
import { readOrDefault } from '../../linux/fs/read-or-default.ts';
import { resolveInRoot } from '../../linux/fs/resolve-in-root.ts';
import type { StartedNode } from '../../lab/lab.ts';
import { runDaemonQuery, type DaemonSession, type DaemonQuery } from './daemon-session.ts';

/** What a daemon said, and its return code (0: CMD_SUCCESS, lib/command.h of FRR). */
export interface VtyResponse {
  readonly code: number;
  readonly text: string;
}

/** After its text a daemon sends three NULs and the return code. */
const TRAILER_BYTES = 4;

/** For listing only: the kernel follows its links, also out of the node. */
export function vtyDirectory({ initPid }: StartedNode): string {
  return `/proc/${String(initPid)}/root/run/frr`;
}

/** Where we see the socket of a daemon. Links stay within its node. */
export function vtyPath({ initPid }: StartedNode, daemon: string): string {
  const root = `/proc/${String(initPid)}/root`;
  // of a node that is going away: no socket
  return readOrDefault(root, () => resolveInRoot(root, `/run/frr/${daemon}.vty`));
}

/** Queries one FRR daemon of a node, through its restarts. */
export function openFrrSession<T>(
  node: StartedNode,
  daemon: string,
  query: DaemonQuery<T>,
): DaemonSession<T> {
  if (node.initPid === null)
    throw new ChaosError('lab-failed', `node '${node.name}' runs no services`);
  const vty = new FrrVty(() => vtyPath(node, daemon));
  return {
    query: () => runDaemonQuery(query, async (command) => (await vty.query(command))?.text),
    close: () => vty.close(),
  };
}

/**
 * A daemon's vty socket, as vtysh uses it: a command ends with NUL. The connection stays open (0.03-0.23 ms a query,
 * against 24 ms for vtysh) and is made anew after it broke. One query at a time.
 */
export class FrrVty {
  readonly #path: () => string;
  #socket: Socket | null = null;
  #received: Buffer[] = [];
  #waiting: { resolve(response: VtyResponse | null): void } | null = null;

  /** @param path asked at each connection: a node that starts again has another file system */
  constructor(path: () => string) {
    this.#path = path;
  }

  /** Null when there is no daemon, or it went away before it had answered. */
  query(command: string): Promise<VtyResponse | null> {
    if (this.#waiting !== null)
      throw new Error(`a query is already in progress on ${this.#path()}`);
    return new Promise((resolve) => {
      this.#waiting = { resolve };
      this.#socket ??= this.#open();
      this.#socket.write(`${command}\0`);
    });
  }

  close(): void {
    this.#socket?.destroy();
    this.#onClosed(this.#socket);
  }

  #open(): Socket {
    const socket = connect(this.#path());
    socket.on('data', (data) => {
      if (socket === this.#socket) this.#onData(data);
    });
    // 'close' follows, and says all that matters
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.#onClosed(socket);
    });
    return socket;
  }

  #onData(data: Buffer): void {
    this.#received.push(data);
    const response = parseVtyResponse(this.#received);
    if (response === null) return;
    this.#received = [];
    this.#finish(response);
  }

  #onClosed(socket: Socket | null): void {
    if (socket !== this.#socket) return;
    this.#socket = null;
    this.#received = [];
    this.#finish(null);
  }

  #finish(response: VtyResponse | null): void {
    const waiting = this.#waiting;
    this.#waiting = null;
    waiting?.resolve(response);
  }
}

/** Null while its end is still to come. */
export function parseVtyResponse(received: readonly Buffer[]): VtyResponse | null {
  const bytes = received.length === 1 ? received[0]! : Buffer.concat(received);
  const end = bytes.length - TRAILER_BYTES;
  if (end < 0 || bytes[end] !== 0 || bytes[end + 1] !== 0 || bytes[end + 2] !== 0) return null;
  return { code: bytes[end + 3] ?? 0, text: bytes.toString('utf8', 0, end) };
}
