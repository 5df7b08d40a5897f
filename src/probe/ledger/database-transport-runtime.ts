import type { SocketEndpoints } from '../../linux/socket/socket-address.ts';
import type { StartedLab } from '../../lab/lab.ts';
import type { DatabaseOperation } from '../../events/ledger-events.ts';
import type { DatabaseAdapter, DatabaseSession } from '../../database/database.ts';
import { resolveSocketPath } from '../endpoints-runtime.ts';
import { getClientTargets, type LedgerParams } from './ledger.ts';
import { DatabaseConnection } from './database-connection-runtime.ts';
import type { ClientRequestOutcome, ClientTransport } from './ledger-store.ts';
import { getMemberAddresses } from './read-members-runtime.ts';

interface DatabaseTransportOptions {
  /** The client's node. */
  readonly name: string;
  readonly port: number;
  readonly params: LedgerParams;
  readonly adapter: DatabaseAdapter;
  /** The key under which the records are stored. */
  readonly ledgerKey: string;
  readonly lab: StartedLab;
}

/** Sends a client's requests with a built-in database client, over a single connection. */
export class DatabaseTransport implements ClientTransport {
  readonly #name: string;
  readonly #timeoutNs: number;
  readonly #connection: DatabaseConnection;
  /** The socket addresses to try for each member, in order. */
  readonly #pathsByMember: ReadonlyMap<string, readonly SocketEndpoints[]>;

  constructor({ name, port, params, adapter, ledgerKey, lab }: DatabaseTransportOptions) {
    this.#name = name;
    this.#timeoutNs = params.timeout;
    this.#connection = new DatabaseConnection(lab.node(name), adapter, ledgerKey);
    this.#pathsByMember = new Map(
      getClientTargets(params, name).map((member) => [member, resolveMemberPaths(lab, name, member, port)]),
    );
  }

  close(): void {
    this.#connection.close();
  }

  /** Executes an operation. If it was never sent because there was no connection, it was definitely not applied. */
  execute(operation: DatabaseOperation, member: string): Promise<ClientRequestOutcome> {
    const paths = this.#pathsByMember.get(member)!;
    let isSent = false;
    let isFinished = false;
    const attempt = async (): Promise<ClientRequestOutcome> => {
      try {
        const session = await this.#connection.session(paths);
        if (isFinished) return { told: 'failed', operation };
        isSent = true;
        return { told: 'acked', operation: await performOperation(session, operation, this.#name) };
      } catch (error) {
        const { isAnswer, told, problem } = this.#connection.classifyError(error);
        if (!isAnswer && !isFinished) this.#connection.close();
        return { told: isSent ? told : 'failed', problem, operation };
      }
    };
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        isFinished = true;
        this.#connection.close();
        resolve({ told: isSent ? 'unknown' : 'failed', problem: 'timeout', operation });
      }, this.#timeoutNs / 1e6);
      void attempt().then((outcome) => {
        clearTimeout(timer);
        isFinished = true;
        resolve(outcome);
      });
    });
  }
}

/** A client on the member's node tries the loopback addresses first, because no network fault affects them. */
function resolveMemberPaths(lab: StartedLab, client: string, member: string, port: number): readonly SocketEndpoints[] {
  return client === member
    ? getMemberAddresses(lab, member)
        .toReversed()
        .map((target) => ({ target, port }))
    : [resolveSocketPath(lab, { from: client, to: member }, port)];
}

/** Performs the operation, and returns it with the value that was read. */
async function performOperation(
  session: DatabaseSession,
  operation: DatabaseOperation,
  client: string,
): Promise<DatabaseOperation> {
  switch (operation.does) {
    case 'append':
      await session.append({ client, record: operation.record });
      return operation;
    case 'write':
      await session.write(operation.register, operation.value);
      return { ...operation, ...getRevision(session) };
    case 'read':
      return { ...operation, value: await session.read(operation.register), ...getRevision(session) };
    default:
      return operation satisfies never;
  }
}

function getRevision(session: DatabaseSession): { readonly revision?: number } {
  return session.getLastRevision === undefined ? {} : { revision: session.getLastRevision() };
}
