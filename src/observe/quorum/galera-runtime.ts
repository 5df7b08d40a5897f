import { createConnection, type Connection } from 'mysql2/promise';
import { isListening } from '../../linux/process/processes.ts';
import type { StartedNode } from '../../lab/lab.ts';
import { parseGaleraStatus } from './galera-status.ts';
import { ReconnectingSession } from '../clients/reconnecting-session-runtime.ts';
import { findListeningSocket } from '../clients/listening-sockets-runtime.ts';
import type { DaemonResponse, DaemonSession } from '../clients/daemon-session.ts';
import type { QuorumMemberStatus } from './quorum-reducer.ts';

/** Of the setting `socket`, as distributions and images call it. */
const SOCKET = /\/(mysqld?|mariadbd?)\.sock$/;
const PORT = 3306;
/** Nobody listens; ER_SERVER_SHUTDOWN */
const DOWN_ERROR_CODES = ['ENOENT', 'ECONNREFUSED', 'ER_SERVER_SHUTDOWN'];

/** A member of a Galera cluster, asked through its own socket: it answers without a majority too. */
export function openGalera(node: StartedNode): DaemonSession<QuorumMemberStatus> {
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
      // it may serve others, and nobody here
      if (connection === null) return isListening(this.node.initPid, PORT) ? null : 'down';
      const [rows] = await connection.query({
        sql: "show status like 'wsrep%'",
        rowsAsArray: true,
      });
      return parseGaleraStatus(new Map(rows as unknown as readonly (readonly [string, string])[]));
    } catch (error) {
      this.disconnect();
      return DOWN_ERROR_CODES.includes((error as { readonly code?: string }).code ?? '')
        ? 'down'
        : null;
    }
  }

  /** null: there is no socket */
  async #connect(): Promise<Connection | null> {
    const socketPath = findListeningSocket(this.node, SOCKET);
    if (socketPath === null) return null;
    const connection = await createConnection({ socketPath, user: 'root' });
    // whoever asks next finds out
    connection.on('error', () => undefined);
    return connection;
  }

  protected disconnect(): void {
    this.#connection?.destroy();
    this.#connection = null;
  }
}
