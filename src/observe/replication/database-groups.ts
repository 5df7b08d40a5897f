import { groupBySharedKeys } from '../union-find.ts';
import type { ReplicationStatus } from './replication-status.ts';

/** The position of a replica that has not copied anything yet. No other server shares its history ID. */
const NOTHING_COPIED = 1;

/**
 * Groups servers by database. PostgreSQL servers report their database ID. For Redis, the groups follow from the
 * histories: a replica has its master's history, a promoted replica remembers its previous one, and a master that
 * starts a new history keeps its database.
 */
export class DatabaseGroups {
  /** The database of each server, as of its last response. */
  readonly #byServer = new Map<string, string>();
  readonly #byHistory = new Map<string, string>();
  /** The databases for which a primary has been seen. The others may still turn out to belong to one of these. */
  readonly #withPrimary = new Set<string>();
  readonly #areListed: boolean;

  /** @param areListed true if the scenario lists the servers of one database, in which case the histories are ignored */
  constructor(areListed: boolean) {
    this.#areListed = areListed;
  }

  record(server: string, status: ReplicationStatus): void {
    const { database, history, role, position } = status;
    if (database !== undefined) {
      this.#byServer.set(server, database);
      this.#withPrimary.add(database);
      return;
    }
    if (this.#areListed || (role === 'replica' && position <= NOTHING_COPIED)) return;
    const histories = [history, ...status.branches.keys()];
    const known = new Set(histories.flatMap((each) => this.#byHistory.get(each) ?? []));
    const [ownDatabase = this.#byServer.get(server) ?? history, ...aliases] = known;
    for (const other of aliases) this.#merge(ownDatabase, other);
    for (const each of histories) this.#byHistory.set(each, ownDatabase);
    this.#byServer.set(server, ownDatabase);
    if (role === 'primary') this.#withPrimary.add(ownDatabase);
  }

  /** The servers of each known database. */
  get all(): readonly (readonly string[])[] {
    const assigned = [...this.#byServer].filter(([, database]) => this.#withPrimary.has(database));
    const groups = groupBySharedKeys(assigned, ([, database]) => [database]);
    return groups.map((group) => group.map(([server]) => server));
  }

  has(server: string): boolean {
    return this.#byServer.has(server);
  }

  #merge(into: string, from: string): void {
    for (const map of [this.#byServer, this.#byHistory]) {
      for (const [key, database] of map) if (database === from) map.set(key, into);
    }
    if (this.#withPrimary.delete(from)) this.#withPrimary.add(into);
  }
}
