import pg from 'pg';
import { errorCode } from '../../../base/errors/chaos-error.ts';
import { isListening } from '../../../base/linux/process/processes.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { ReconnectingSession } from '../clients/reconnecting-session-runtime.ts';
import { findListeningSocket } from '../clients/listening-sockets-runtime.ts';
import type { DaemonResponse, DaemonSession } from '../clients/daemon-session.ts';
import type { ReplicationStatus } from './replication-status.ts';
import { ConfinedSocket } from '../../../base/linux/socket/confined-socket.ts';

/** The socket is in one of the unix_socket_directories, and is named after the port. */
const SOCKET_PATTERN = /\/\.s\.PGSQL\.\d+$/;
const POSTGRES_PORT = 5432;

/**
 * The errors that mean that the server is not listening, is starting or is shutting down (errcodes-appendix, 57P0x).
 */
const DOWN_ERROR_CODES = ['ENOENT', 'ECONNREFUSED', 'ECONNRESET', '57P01', '57P02', '57P03'];

/**
 * A replica's timeline has three sources: the WAL receiver while it runs, the replay position in the control file, and
 * the last restart point.
 */
const STATUS_QUERY = `
  select s.replica, (select system_identifier::text from pg_control_system()) as database,
    case when s.replica
      then greatest((select received_tli from pg_stat_wal_receiver), r.min_recovery_end_timeline, c.timeline_id)
      else ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int
    end as timeline,
    pg_wal_lsn_diff(case when s.replica
      then greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
      else pg_current_wal_lsn()
    end, '0/0')::float8 as position
  from (select pg_is_in_recovery() as replica) s, pg_control_checkpoint() c, pg_control_recovery() r`;

interface PostgresStatusRow {
  readonly replica: boolean;
  readonly database: string;
  readonly timeline: number;
  readonly position: number;
}

/**
 * Opens a session that queries a PostgreSQL server through its Unix socket. It needs no process per query, and no extra
 * network that would bypass a partition.
 */
export function openPostgresSession(node: StartedNode): DaemonSession<ReplicationStatus> {
  return new PostgresStatusSession(node);
}

class PostgresStatusSession extends ReconnectingSession<ReplicationStatus> {
  #client: pg.Client | null = null;
  /** The cached history of the primary's timeline. A history file never changes. */
  #cachedHistory: Pick<ReplicationStatus, 'timeline' | 'branchPositions'> = { timeline: 1, branchPositions: new Map() };

  protected isOpen(): boolean {
    return this.#client !== null;
  }

  protected async queryOnce(): Promise<DaemonResponse<ReplicationStatus>> {
    try {
      const client = (this.#client ??= await this.#connect());
      // Without a Unix socket, the server may still serve TCP clients.
      if (client === null) return isListening(this.node.initPid, POSTGRES_PORT) ? null : 'down';
      const { rows } = await client.query<PostgresStatusRow>(STATUS_QUERY);
      const [row] = rows;
      if (row === undefined) return null;
      const { database, timeline, position } = row;
      const branchPositions = row.replica ? new Map<string, number>() : await this.#readBranches(client, timeline);
      return {
        role: row.replica ? 'replica' : 'primary',
        databaseId: database,
        historyId: String(timeline),
        timeline,
        position,
        branchPositions,
      };
    } catch (error) {
      this.disconnect();
      return DOWN_ERROR_CODES.includes(errorCode(error) ?? '') ? 'down' : null;
    }
  }

  protected disconnect(): void {
    const client = this.#client;
    this.#client = null;
    // Destroy the stream, because a normal close would send a message to a server that is not responding.
    (client as unknown as { connection: pg.Connection } | null)?.connection.stream.destroy();
  }

  /** Returns null if the server has no Unix socket. */
  async #connect(): Promise<pg.Client | null> {
    const socket = findListeningSocket(this.node, SOCKET_PATTERN);
    if (socket === null) return null;
    const client = new pg.Client({
      stream: () => new ConfinedSocket(socket),
      user: 'postgres',
      database: 'postgres',
      application_name: 'chaos',
    });
    this.#client = client;
    // The next query detects the error.
    client.on('error', () => {
      if (this.#client === client) this.#client = null;
    });
    await client.connect();
    return client;
  }

  async #readBranches(client: pg.Client, timeline: number): Promise<ReadonlyMap<string, number>> {
    if (this.#cachedHistory.timeline === timeline) return this.#cachedHistory.branchPositions;
    const file = `pg_wal/${timeline.toString(16).toUpperCase().padStart(8, '0')}.history`;
    const { rows } = await client.query<{ readonly text: string }>('select pg_read_file($1) as text', [file]);
    this.#cachedHistory = { timeline, branchPositions: parseTimelineHistory(rows[0]?.text ?? '') };
    return this.#cachedHistory.branchPositions;
  }
}

/**
 * Parses a timeline history file. It lists each earlier timeline with the position at which it ended
 * ('1\t0/3000148\t...').
 */
export function parseTimelineHistory(text: string): ReadonlyMap<string, number> {
  const lines = text.matchAll(/^(\d+)\t([\dA-F]+)\/([\dA-F]+)/gim);
  return new Map(
    [...lines].map(([, timeline = '', high = '', low = '']) => [
      timeline,
      Number.parseInt(high, 16) * 2 ** 32 + Number.parseInt(low, 16),
    ]),
  );
}
