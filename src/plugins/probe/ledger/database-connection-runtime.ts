import type { Socket } from 'node:net';
import type { SocketEndpoints } from '../../../base/linux/socket/socket-address.ts';
import {
  waitUntilConnected,
  connectTcpFrom,
  hasErrorCode,
  classifyConnectionError,
} from '../../../base/linux/socket/tcp-socket.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import type { DatabaseAdapter, DatabaseErrorInfo, DatabaseSession } from '../../../lab/database/database.ts';

/** A client's single connection to a database. It is opened on demand. */
export class DatabaseConnection {
  readonly #node: StartedNode;
  readonly #adapter: DatabaseAdapter;
  readonly #ledgerKey: string;
  #socket: Socket | null = null;
  #session: DatabaseSession | null = null;
  #closeCount = 0;

  constructor(node: StartedNode, adapter: DatabaseAdapter, ledgerKey: string) {
    this.#node = node;
    this.#adapter = adapter;
    this.#ledgerKey = ledgerKey;
  }

  /** Returns the current session, or connects over the first of `paths` that works. */
  async session(paths: readonly SocketEndpoints[]): Promise<DatabaseSession> {
    if (this.#session !== null && this.#socket?.destroyed === false) return this.#session;
    this.close();
    const socket = await this.#connect(paths);
    const session = await this.#adapter.open(socket, this.#ledgerKey);
    if (this.#socket === socket) this.#session = session;
    return session;
  }

  async #connect([path, ...remainingPaths]: readonly SocketEndpoints[]): Promise<Socket> {
    const closeCount = this.#closeCount;
    try {
      const socket = connectTcpFrom(this.#node, path!);
      this.#socket = socket;
      await waitUntilConnected(socket);
      return socket;
    } catch (error) {
      const wasClosed = this.#closeCount !== closeCount;
      if (wasClosed || remainingPaths.length === 0) throw error;
      this.#socket?.destroy();
      return this.#connect(remainingPaths);
    }
  }

  close(): void {
    this.#closeCount += 1;
    this.#session?.close();
    this.#socket?.destroy();
    [this.#session, this.#socket] = [null, null];
  }

  /**
   * Classifies an error. The result includes whether the database itself sent the error, in which case the connection
   * is still usable.
   */
  classifyError(error: unknown): DatabaseErrorInfo & { readonly isAnswer: boolean } {
    const databaseError = this.#adapter.classifyError(error);
    if (databaseError !== undefined) return { ...databaseError, isAnswer: true };
    const problem = hasErrorCode(error) ? classifyConnectionError(error) : (error as Error).message;
    return { told: 'unknown', problem, isAnswer: false };
  }
}
