import { createConnection, type Connection } from 'mysql2/promise';
import { errorCode } from '../../../base/errors/chaos-error.ts';
import { isListening } from '../../../base/linux/process/processes.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { parseGaleraStatus } from './galera-status.ts';
import { ReconnectingSession } from '../clients/reconnecting-session-runtime.ts';
import { findListeningSocket } from '../clients/listening-sockets-runtime.ts';
import type { DaemonResponse, DaemonSession } from '../clients/daemon-session.ts';
import type { QuorumMemberStatus } from './quorum-reducer.ts';
import { ConfinedSocket } from '../../../base/linux/socket/confined-socket.ts';

/** Matches the values of the `socket` setting that distributions and images use. */
const SOCKET_PATTERN = /\/(mysqld?|mariadbd?)\.sock$/;
const MYSQL_PORT = 3306;
/** The errors that mean that the server is not listening or is shutting down. */
const DOWN_ERROR_CODES = ['ENOENT', 'ECONNREFUSED', 'ER_SERVER_SHUTDOWN'];

/** Opens a session that queries a Galera member through its Unix socket. A member responds even without quorum. */
export function openGaleraSession(node: StartedNode): DaemonSession<QuorumMemberStatus> {
  return new GaleraSession(node);
}

class GaleraSession extends ReconnectingSession<QuorumMemberStatus> {
  #connection: Connection | null = null;

  protected isOpen(): boolean {
    return this.#connection !== null;
  }

  protected async queryOnce(): Promise<DaemonResponse<QuorumMemberStatus>> {
    try {
      const connection = (this.#connection ??= await this.#connect());
      // Without a Unix socket, the server may still serve TCP clients.
      if (connection === null) return isListening(this.node.initPid, MYSQL_PORT) ? null : 'down';
      const [rows] = await connection.query({ sql: "show status like 'wsrep%'", rowsAsArray: true });
      return parseGaleraStatus(new Map(rows as unknown as readonly (readonly [string, string])[]));
    } catch (error) {
      this.disconnect();
      return DOWN_ERROR_CODES.includes(errorCode(error) ?? '') ? 'down' : null;
    }
  }

  /** Returns null if the server has no Unix socket. */
  async #connect(): Promise<Connection | null> {
    const socketPath = findListeningSocket(this.node, SOCKET_PATTERN);
    if (socketPath === null) return null;
    const connection = await createConnection({ stream: () => new ConfinedSocket(socketPath).connect(), user: 'root' });
    // The next query detects the error.
    connection.on('error', () => undefined);
    return connection;
  }

  protected disconnect(): void {
    this.#connection?.destroy();
    this.#connection = null;
  }
}
