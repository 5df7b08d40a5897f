import { groupBySharedKeys } from '../union-find.ts';
import type { ReplicationStatus } from './replication-status.ts';

/** The position of a replica that has copied nothing yet: the name of its history is its own, and nobody's. */
const NOTHING_COPIED = 1;

/**
 * Which server has which database. PostgreSQL's say it; of Redis' it follows from their histories: a replica has that of its
 * master, a promoted one knows which it had before, and a master that begins anew is still the one it was.
 */
export class DatabaseGroups {
  /** by server, with what it had when it was heard last */
  readonly #byServer = new Map<string, string>();
  readonly #byHistory = new Map<string, string>();
  /** those that a primary was seen of: of the others nobody has said yet whose they are */
  readonly #withPrimary = new Set<string>();
  readonly #areNamed: boolean;

  /** @param areNamed the user has said which servers have one database: histories do not gainsay that */
  constructor(areNamed: boolean) {
    this.#areNamed = areNamed;
  }

  record(server: string, status: ReplicationStatus): void {
    const { database, history, role, position } = status;
    if (database !== undefined) {
      this.#byServer.set(server, database);
      this.#withPrimary.add(database);
      return;
    }
    if (this.#areNamed || (role === 'replica' && position <= NOTHING_COPIED)) return;
    const histories = [history, ...status.branches.keys()];
    const known = new Set(histories.flatMap((each) => this.#byHistory.get(each) ?? []));
    const [ownDatabase = this.#byServer.get(server) ?? history, ...aliases] = known;
    for (const other of aliases) this.#merge(ownDatabase, other);
    for (const each of histories) this.#byHistory.set(each, ownDatabase);
    this.#byServer.set(server, ownDatabase);
    if (role === 'primary') this.#withPrimary.add(ownDatabase);
  }

  /** The servers of each database, as far as it is known. */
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
