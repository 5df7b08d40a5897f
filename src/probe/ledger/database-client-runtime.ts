import type { SocketEndpoints } from '../../linux/socket/socket-address.ts';
import { isPoweredOff, type StartedLab, type StartedNode } from '../../lab/lab.ts';
import type { WatchContext } from '../../observe/watch.ts';
import type { DatabaseOperation, DatabaseRequestOutcome } from '../../events/ledger-events.ts';
import type { DatabaseAdapter, DatabaseSession } from '../../database/database.ts';
import { resolveSocketPath } from '../endpoints-runtime.ts';
import { scheduleAtRate } from '../requests/requests-runtime.ts';
import { isReadOnlyClient, getClientTargets, type LedgerParams } from './ledger.ts';
import { DatabaseConnection } from './database-connection-runtime.ts';
import { getMemberAddresses } from './read-members-runtime.ts';

export interface DatabaseClientOptions {
  readonly name: string;
  /** The index of this client in `params.from`. */
  readonly index: number;
  readonly port: number;
  readonly params: LedgerParams;
  readonly adapter: DatabaseAdapter;
  /** The key under which the records are stored. */
  readonly ledgerKey: string;
  readonly context: WatchContext;
  /** Called when a request begins. Returns a callback for its outcome. */
  readonly onRequestStart: () => (done: CompletedRequest) => void;
  /** Called when a request is due but the previous one is still pending. */
  readonly onStalled: () => void;
  /** Called when a request is due but the client's node is powered off. */
  readonly onPoweredOff: (client: string) => void;
}

export interface CompletedRequest extends ClientRequestOutcome {
  readonly client: string;
  readonly member: string;
  readonly invokedNs: number;
}

/** The result of one request. `told` is the outcome that the client saw: acknowledged, failed or unknown. */
interface ClientRequestOutcome {
  readonly told: DatabaseRequestOutcome;
  readonly problem?: string;
  /** For a read, this includes the value that was returned. */
  readonly operation: DatabaseOperation;
}

/** A database member (server), and the socket addresses to try for it, in order. */
interface MemberTarget {
  readonly member: string;
  readonly paths: readonly SocketEndpoints[];
}

/**
 * Simulates an application with one connection. It sends one request at a time at a fixed rate, and gives up on a
 * request after the timeout. After a failure it reconnects, to the next member if it has several.
 */
export class DatabaseClient {
  readonly #options: DatabaseClientOptions;
  readonly #node: StartedNode;
  readonly #connection: DatabaseConnection;
  readonly #targets: readonly MemberTarget[];
  #isStopped = false;
  #pendingRequest: Promise<void> | null = null;
  /** The current target is at this index, modulo the number of targets. */
  #targetIndex = 0;
  #operationCount = 0;
  #nextRecordNumber = 1;

  constructor(options: DatabaseClientOptions) {
    const { name, port, params, adapter, ledgerKey, context } = options;
    const { lab } = context;
    this.#options = options;
    this.#node = lab.node(name);
    this.#connection = new DatabaseConnection(this.#node, adapter, ledgerKey);
    this.#targets = getClientTargets(params, name).map((member) => ({
      member,
      paths: resolveMemberPaths(lab, name, member, port),
    }));
    scheduleAtRate(params.rate, context, () => {
      if (!this.#isStopped) this.#tick();
    });
  }

  /** Stops sending requests, and waits for the pending one. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#pendingRequest;
    this.#connection.close();
  }

  #tick(): void {
    if (isPoweredOff(this.#node)) {
      this.#connection.close();
      this.#options.onPoweredOff(this.#options.name);
    } else if (this.#pendingRequest === null) {
      this.#pendingRequest = this.#send(this.#nextOperation()).finally(() => {
        this.#pendingRequest = null;
      });
    } else this.#options.onStalled();
  }

  /**
   * Returns the next operation. With registers, each append is followed by a write and a read of one register. A
   * read-only client reads the registers in turn.
   */
  #nextOperation(): DatabaseOperation {
    const { name, index, params } = this.#options;
    const operationIndex = this.#operationCount++;
    if (isReadOnlyClient(params, name)) {
      return { does: 'read', register: `r${(operationIndex + index) % params.registers}`, value: null };
    }
    const round = Math.floor(operationIndex / 3);
    if (params.registers === 0 || operationIndex % 3 === 0) return { does: 'append', record: this.#nextRecordNumber };
    const register = `r${(round + index) % params.registers}`;
    return operationIndex % 3 === 1
      ? { does: 'write', register, value: `${name}/${round}` }
      : { does: 'read', register, value: null };
  }

  async #send(operation: DatabaseOperation): Promise<void> {
    const { name, params, context, onRequestStart } = this.#options;
    const target = this.#targets[this.#targetIndex % this.#targets.length]!;
    const reportOutcome = onRequestStart();
    const invokedNs = context.linkNamespace.now();
    const outcome = await this.#execute(operation, target);
    reportOutcome({ client: name, member: target.member, invokedNs, ...outcome });
    const isAcked = outcome.told === 'acked';
    if (operation.does === 'append' && (isAcked || !params.retry)) this.#nextRecordNumber += 1;
    const shouldSwitchTarget = !isAcked && this.#targets.length > 1;
    if (shouldSwitchTarget) this.#targetIndex += 1;
    if (shouldSwitchTarget || params.reconnect) this.#connection.close();
  }

  /** Executes an operation. If it was never sent because there was no connection, it was definitely not applied. */
  #execute(operation: DatabaseOperation, { paths }: MemberTarget): Promise<ClientRequestOutcome> {
    const { name, params } = this.#options;
    let isSent = false;
    let isFinished = false;
    const attempt = async (): Promise<ClientRequestOutcome> => {
      try {
        const session = await this.#connection.session(paths);
        if (isFinished) return { told: 'failed', operation };
        isSent = true;
        return { told: 'acked', operation: await performOperation(session, operation, name) };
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
      }, params.timeout / 1e6);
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
