import { unique } from '../../../../base/collections/lists.ts';
import type { StoredRecord } from '../../../../lab/database/database.ts';
import { errorMessage } from '../../../../base/errors/chaos-error.ts';
import type { DatabaseContentEvent, DatabaseOperation } from '../../../../model/events/ledger-events.ts';
import { isPoweredOff } from '../../../../lab/drivers/lab.ts';
import type { WatchContext } from '../../../observe/watch.ts';
import { resolveTargetAddress } from '../../endpoints-runtime.ts';
import { isAddress } from '../../endpoints.ts';
import type { ClientRequestOutcome, ClientTransport, LedgerStore } from '../ledger-store.ts';
import { getClientTargets, getLedgerMembers, type LedgerParams } from '../ledger.ts';
import { ClientLauncher } from './client-launcher-runtime.ts';
import { CommandClient } from './command-client-runtime.ts';
import {
  FINAL_TIMEOUT_NS,
  shorten,
  type ClientRequest,
  type CustomClient,
  type RequestTarget,
} from './custom-client.ts';
import type { CustomStore } from './custom-store.ts';
import { ElementNames } from './element-names.ts';
import { readFinalRecords, type RecordsReply } from './final-read-runtime.ts';
import { mayMissMember, MEMBER_READ_ADVICE, PROGRAM_READ_ADVICE } from './member-reads.ts';
import { ProgramClient } from './program-client-runtime.ts';

/** The empty label makes this an invalid host name, so a resolver rejects it without a query. */
const NO_MEMBER = 'no-member..invalid';

interface RunningClient {
  readonly launcher: ClientLauncher;
  readonly client: CustomClient;
  /** The members in the client's `to`. */
  readonly targets: ReadonlyMap<string, RequestTarget>;
  /** Why the last request was not acknowledged. */
  lastProblem?: string | undefined;
}

/** A store that chaos reaches only through the user's code, which runs in the client nodes. */
export class CustomLedgerStore implements LedgerStore {
  readonly #store: CustomStore;
  readonly #params: LedgerParams;
  readonly #ledgerKey: string;
  readonly #context: WatchContext;
  readonly #elements: ElementNames;
  readonly #clients: RunningClient[] = [];
  /** The client through which each member was last read. */
  readonly #readers = new Map<string, RunningClient>();

  constructor(store: CustomStore, params: LedgerParams, ledgerKey: string, context: WatchContext) {
    this.#store = store;
    this.#params = params;
    this.#ledgerKey = ledgerKey;
    this.#context = context;
    this.#elements = new ElementNames(context.id, ledgerKey);
  }

  get hasFailed(): boolean {
    return this.#clients.some(({ launcher }) => launcher.failure !== undefined);
  }

  createTransport(name: string): ClientTransport {
    const { from, port, timeout } = this.#params;
    const targets = new Map(
      getClientTargets(this.#params, name).map((member) => [member, this.#resolveTarget(name, member, port)]),
    );
    const launcher = new ClientLauncher(name, this.#context);
    const client =
      'run' in this.#store
        ? new ProgramClient(launcher, this.#store.run, {
            node_id: name,
            node_ids: from,
            ledger: this.#ledgerKey,
            members: [...targets.values()],
            timeout_ms: timeout / 1e6,
          })
        : new CommandClient(launcher, this.#store, this.#ledgerKey);
    const running: RunningClient = { launcher, client, targets };
    this.#clients.push(running);
    // The user's code manages its own connections.
    return { execute: (operation, member) => this.#execute(running, operation, member), close: () => undefined };
  }

  explain(): readonly string[] {
    return this.#clients.flatMap(({ launcher, client, lastProblem }) => {
      const state = client.describeStartup() ?? (lastProblem && `got no acknowledgment: ${lastProblem}`);
      return launcher.failure ?? (state ? `the client of ${this.#context.id} in ${launcher.name} ${state}` : []);
    });
  }

  async readRecords(acked: readonly StoredRecord[]): Promise<readonly DatabaseContentEvent[]> {
    const params = this.#params;
    const mode = this.#store['final-read'];
    const targets = unique(params.from.flatMap((name) => getClientTargets(params, name)));
    await this.#waitUntilIdle();
    const contents = await readFinalRecords(mode, {
      members: mode === 'each-member' ? getLedgerMembers(params) : (params.members ?? targets),
      read: (member) => this.#readMember(member),
      acked,
      settleNs: params.settle,
      context: this.#context,
      isAbandoned: () => this.hasFailed,
    });
    const problem = `'read' returns records whichever member it is given; ${'run' in this.#store ? PROGRAM_READ_ADVICE : MEMBER_READ_ADVICE}`;
    const verified: DatabaseContentEvent[] = [];
    for (const content of contents) {
      const isMissed = content.records !== null && (await this.#hasMissedMember(content.member));
      verified.push(isMissed ? { ...content, records: null, problem } : content);
    }
    for (const { client } of this.#clients) client.close();
    return verified;
  }

  /** A client that returns records even for a member that does not exist has not chosen its copy by the member. */
  async #hasMissedMember(member: string): Promise<boolean> {
    const { launcher, client } = this.#readers.get(member)!;
    if (!mayMissMember(this.#params, member, launcher.name)) return false;
    const { port, 'member-port': memberPort = port, timeout } = this.#params;
    launcher.allowFailure();
    const target = { member: NO_MEMBER, address: NO_MEMBER, ...(memberPort !== undefined && { port: memberPort }) };
    const reply = await client.request({ type: 'read' }, target, Math.max(timeout, FINAL_TIMEOUT_NS));
    const resolved = this.#elements.resolve(reply.told === 'acked' ? (reply.elements ?? []) : []);
    return 'records' in resolved && resolved.records.length > 0;
  }

  async #waitUntilIdle(): Promise<void> {
    await Promise.all(this.#clients.map(({ client }) => client.waitUntilIdle()));
  }

  async #execute(running: RunningClient, operation: DatabaseOperation, member: string): Promise<ClientRequestOutcome> {
    const { launcher, client, targets } = running;
    const request = this.#toRequest(launcher.name, operation);
    const reply = await client.request(request, targets.get(member)!, this.#params.timeout);
    running.lastProblem = reply.told === 'acked' ? undefined : reply.problem;
    if (reply.told !== 'acked') return { ...reply, operation };
    return {
      told: 'acked',
      operation: operation.does === 'read' ? { ...operation, value: reply.value ?? null } : operation,
    };
  }

  #toRequest(client: string, operation: DatabaseOperation): ClientRequest {
    if (operation.does === 'append') {
      return { type: 'add', element: this.#elements.register({ client, record: operation.record }) };
    }
    const key = `${this.#ledgerKey}-${operation.register}`;
    return operation.does === 'write' ? { type: 'write', key, value: operation.value } : { type: 'read', key };
  }

  /** Reads a member through the first client that answers. A drain does not go on after a read with unknown outcome. */
  async #readMember(member: string): Promise<RecordsReply> {
    if (!isAddress(member) && isPoweredOff(this.#context.lab.node(member))) {
      return { told: 'failed', problem: 'the node is powered off' };
    }
    // Link faults do not affect a client on the member's own node. Other clients that use the member come next.
    const rank = ({ launcher, targets }: RunningClient): number =>
      launcher.name === member ? 0 : targets.has(member) ? 1 : 2;
    let firstFailure: RecordsReply | undefined;
    for (const running of this.#clients.toSorted((a, b) => rank(a) - rank(b))) {
      if (this.hasFailed) break;
      const reply = await this.#readThrough(running, member);
      this.#readers.set(member, running);
      if (reply.told === 'acked' || (reply.told === 'unknown' && this.#store['final-read'] === 'drain')) return reply;
      firstFailure ??= reply;
    }
    return firstFailure ?? { told: 'unknown', problem: 'a client has failed' };
  }

  async #readThrough({ launcher, client }: RunningClient, member: string): Promise<RecordsReply> {
    const { port, 'member-port': memberPort = port, timeout } = this.#params;
    if (launcher.obstacle !== undefined) return { told: 'failed', problem: launcher.obstacle };
    let target: RequestTarget;
    try {
      target = this.#resolveTarget(launcher.name, member, memberPort);
    } catch (error) {
      // A fault may have removed the member's address.
      return { told: 'failed', problem: errorMessage(error) };
    }
    const reply = await client.request({ type: 'read' }, target, Math.max(timeout, FINAL_TIMEOUT_NS));
    if (reply.told !== 'acked') {
      await client.waitUntilIdle();
      return reply;
    }
    const { elements = [] } = reply;
    const resolved = this.#elements.resolve(elements);
    if ('records' in resolved) return { told: 'acked', records: resolved.records, isEmpty: elements.length === 0 };
    const quoted = `'${shorten(resolved.unexpected)}'`;
    launcher.fail(`read an unexpected record from ${member}, which chaos never sent: ${quoted}`);
    return { told: 'unknown', problem: `unexpected record ${quoted}` };
  }

  #resolveTarget(from: string, member: string, port: number | undefined): RequestTarget {
    const address = isAddress(member) ? member : resolveTargetAddress(this.#context.lab, { from, to: member }).address;
    return { member, address, ...(port !== undefined && { port }) };
  }
}
