import { groupBySharedKeys } from '../../../base/collections/union-find.ts';
import type { ReplicationStatus } from './replication-status.ts';

/**
 * The replication offset of a Redis replica that has not synchronized yet. No other server shares its replication ID.
 */
const UNSYNCED_OFFSET = 1;

/**
 * Groups servers by the database that they replicate. PostgreSQL servers report a database ID. Redis servers are
 * grouped by replication ID: a replica has its master's ID, a promoted replica remembers its previous ID, and a master
 * that starts a new ID stays in its group.
 */
export class DatabaseGroups {
  /** The database of each server, as of its last response. */
  readonly #databaseByServer = new Map<string, string>();
  readonly #databaseByHistoryId = new Map<string, string>();
  /**
   * The databases for which a primary has been seen. Any other database may still turn out to be the same as one of
   * these.
   */
  readonly #databasesWithPrimary = new Set<string>();
  readonly #hasExplicitServerList: boolean;

  /** @param hasExplicitServerList true if the scenario lists the servers. Redis replication IDs are then ignored. */
  constructor(hasExplicitServerList: boolean) {
    this.#hasExplicitServerList = hasExplicitServerList;
  }

  record(server: string, status: ReplicationStatus): void {
    const { databaseId, historyId, role, position } = status;
    if (databaseId !== undefined) {
      this.#databaseByServer.set(server, databaseId);
      this.#databasesWithPrimary.add(databaseId);
      return;
    }
    if (this.#hasExplicitServerList || (role === 'replica' && position <= UNSYNCED_OFFSET)) return;
    const histories = [historyId, ...status.branchPositions.keys()];
    const knownDatabases = new Set(histories.flatMap((each) => this.#databaseByHistoryId.get(each) ?? []));
    const [ownDatabase = this.#databaseByServer.get(server) ?? historyId, ...aliases] = knownDatabases;
    for (const other of aliases) this.#merge(ownDatabase, other);
    for (const each of histories) this.#databaseByHistoryId.set(each, ownDatabase);
    this.#databaseByServer.set(server, ownDatabase);
    if (role === 'primary') this.#databasesWithPrimary.add(ownDatabase);
  }

  /** The servers of each known database. */
  get serverGroups(): readonly (readonly string[])[] {
    const assigned = [...this.#databaseByServer].filter(([, database]) => this.#databasesWithPrimary.has(database));
    const groups = groupBySharedKeys(assigned, ([, database]) => [database]);
    return groups.map((group) => group.map(([server]) => server));
  }

  has(server: string): boolean {
    return this.#databaseByServer.has(server);
  }

  #merge(into: string, from: string): void {
    for (const map of [this.#databaseByServer, this.#databaseByHistoryId]) {
      for (const [key, database] of map) if (database === from) map.set(key, into);
    }
    if (this.#databasesWithPrimary.delete(from)) this.#databasesWithPrimary.add(into);
  }
}
