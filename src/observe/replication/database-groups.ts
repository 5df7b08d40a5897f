import { groupBySharedKeys } from '../union-find.ts';
import type { ReplicationStatus } from './replication-status.ts';

/** The position of a replica that has not copied anything yet. No other server shares its history ID. */
const UNSYNCED_OFFSET = 1;

/**
 * Groups servers by database. PostgreSQL servers report their database ID. For Redis, the groups follow from the
 * histories: a replica has its master's history, a promoted replica remembers its previous one, and a master that
 * starts a new history keeps its database.
 */
export class DatabaseGroups {
  /** The database of each server, as of its last response. */
  readonly #databaseByServer = new Map<string, string>();
  readonly #databaseByHistoryId = new Map<string, string>();
  /** The databases for which a primary has been seen. The others may still turn out to belong to one of these. */
  readonly #databasesWithPrimary = new Set<string>();
  readonly #hasExplicitServerList: boolean;

  /** @param areListed true if the scenario lists the servers of one database, in which case the histories are ignored */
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
    const knownDatabases = new Set(
      histories.flatMap((each) => this.#databaseByHistoryId.get(each) ?? []),
    );
    const [ownDatabase = this.#databaseByServer.get(server) ?? historyId, ...aliases] =
      knownDatabases;
    for (const other of aliases) this.#merge(ownDatabase, other);
    for (const each of histories) this.#databaseByHistoryId.set(each, ownDatabase);
    this.#databaseByServer.set(server, ownDatabase);
    if (role === 'primary') this.#databasesWithPrimary.add(ownDatabase);
  }

  /** The servers of each known database. */
  get serverGroups(): readonly (readonly string[])[] {
    const assigned = [...this.#databaseByServer].filter(([, database]) =>
      this.#databasesWithPrimary.has(database),
    );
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
