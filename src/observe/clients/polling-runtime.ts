import type { StartedNode } from '../../lab/lab.ts';
import type { DaemonResponse, DaemonSession } from './daemon-session.ts';
import { UnknownReasons, UnsupportedStateError } from '../unknown-reasons.ts';
import type { Watch, WatchContext } from '../watch.ts';

/** Turns daemon responses into signals. */
export interface ResponseReducer<T> {
  /** Handles one daemon's response. If the daemon did not respond, `sinceNs` is the time of the unanswered query. */
  onResponse(node: string, response: DaemonResponse<T>, tNs: number, sinceNs: number): void;
  /**
   * Called at the end of a round, which is one poll of all daemons. Totals are computed here, because responses from
   * different rounds may contradict each other. `sinceNs` is the time of the queries. Without this method, each daemon
   * is polled independently of the others.
   */
  onRound?(tNs: number, sinceNs: number): void;
  /** Set if the polled daemons are not one complete cluster. It explains why the totals are unknown. */
  readonly groupingProblem?: string | undefined;
  /** False while it is unknown which cluster some daemons belong to. */
  readonly isGroupingKnown?: boolean;
}

export interface PollingOptions<T> {
  readonly nodes: readonly string[];
  readonly pollNs: number;
  readonly openSession: (node: StartedNode) => DaemonSession<T>;
  readonly reducer: ResponseReducer<T>;
}

/**
 * After this many polls without a response, a daemon's state becomes unknown. The daemon may be suspended or starved of
 * CPU.
 */
export const TIMEOUT_POLLS = 3;

export interface Polling extends Watch {
  /** Polls each daemon one last time, unless a query is already in progress. Every query must time out by itself. */
  finish(): Promise<void>;
}

/** Polls the daemons of several nodes at the same times, each from inside its node. */
export function startPolling<T>(
  { nodes, pollNs, openSession, reducer }: PollingOptions<T>,
  context: WatchContext,
): Polling {
  const { id, lab, linkNamespace } = context;
  const unknownReasons = new UnknownReasons(context);
  const daemons = nodes.map((name) => new PolledDaemon(name, openSession(lab.node(name))));
  /** The daemons that the current round waits for. */
  const pending = new Set<PolledDaemon<T>>();
  const queries = new Map<PolledDaemon<T>, Promise<void>>();
  let isFinishing = false;
  let isStopped = false;
  let hasWarned = false;
  let queriedNs = linkNamespace.now();
  const endRound = (tNs: number): void => {
    reducer.onRound?.(tNs, queriedNs);
    if (reducer.groupingProblem === undefined || reducer.isGroupingKnown === false || hasWarned) return;
    hasWarned = true;
    context.emit(tNs, { type: 'notice', message: `${id}: ${reducer.groupingProblem}` });
  };
  const deliver = (daemon: PolledDaemon<T>, response: DaemonResponse<T>): void => {
    const nowNs = linkNamespace.now();
    reducer.onResponse(daemon.node, response, nowNs, response === null ? daemon.queriedNs : nowNs);
    if (pending.delete(daemon) && pending.size === 0) endRound(nowNs);
  };
  const pollDaemon = async (daemon: PolledDaemon<T>): Promise<void> => {
    const response = await daemon.query(linkNamespace.now()).catch((error: unknown) => {
      // A run that ends early tears down its lab without stopping the observers, so a pending query can fail in any way.
      if (!context.signal.aborted) throw error;
      isStopped = true;
      return null;
    });
    if (isStopped) return;
    unknownReasons.report(daemon.node, daemon.unsupportedReason && `${daemon.node} ${daemon.unsupportedReason}`);
    deliver(daemon, response);
  };
  const startRound = (): void => {
    queriedNs = linkNamespace.now();
    const idle = daemons.filter(({ isPending }) => !isPending);
    // A round does not wait for a daemon that failed to respond last time.
    const usesRounds = reducer.onRound !== undefined;
    for (const daemon of idle) if (usesRounds && daemon.isResponsive) pending.add(daemon);
    // Do not await the queries. `every` waits for its callback, so a hanging daemon would never time out.
    for (const daemon of idle) queries.set(daemon, pollDaemon(daemon));
    if (pending.size === 0) endRound(queriedNs);
  };
  context.every(pollNs, () => {
    if (isStopped || isFinishing) return;
    for (const daemon of daemons) if (daemon.checkTimeout()) deliver(daemon, null);
    if (pending.size === 0) startRound();
  });
  return {
    async finish() {
      isFinishing = true;
      startRound();
      await Promise.all(queries.values());
    },
    explain() {
      if (reducer.groupingProblem !== undefined) return [reducer.groupingProblem];
      const unresponsive = daemons.filter(
        ({ isResponsive, unsupportedReason }) => !isResponsive && unsupportedReason === undefined,
      );
      return [...unknownReasons.all, ...unresponsive.map(({ node }) => `${node} does not respond`)];
    },
    stop() {
      isStopped = true;
      const nowNs = linkNamespace.now();
      const overdue = daemons.filter(({ isOverdue }) => isOverdue);
      for (const daemon of overdue) reducer.onResponse(daemon.node, null, nowNs, daemon.queriedNs);
      if (overdue.length > 0) endRound(nowNs);
      for (const daemon of daemons) daemon.close();
      return Promise.resolve();
    },
  };
}

class PolledDaemon<T> {
  readonly node: string;
  readonly #session: DaemonSession<T>;
  #unansweredPollCount = 0;
  isPending = false;
  /** Whether the daemon responded to the last query. */
  isResponsive = true;
  /** The time of the last query. */
  queriedNs = 0;
  /** Why the last response could not be parsed. */
  unsupportedReason: string | undefined;

  constructor(node: string, session: DaemonSession<T>) {
    this.node = node;
    this.#session = session;
  }

  get isOverdue(): boolean {
    return this.isPending && this.#unansweredPollCount > 0;
  }

  async query(nowNs: number): Promise<DaemonResponse<T>> {
    this.queriedNs = nowNs;
    this.isPending = true;
    this.#unansweredPollCount = 0;
    this.unsupportedReason = undefined;
    const response = await this.#session.query().catch((error: unknown) => {
      if (!(error instanceof UnsupportedStateError)) throw error;
      this.unsupportedReason = error.message;
      return null;
    });
    this.isPending = false;
    this.isResponsive = response !== null && this.#session.hasTimedOut?.() !== true;
    return response;
  }

  /**
   * Counts a poll without a response, and cancels the query on timeout. Returns true if the query has timed out but
   * cannot be canceled, so the caller must report the timeout.
   */
  checkTimeout(): boolean {
    if (!this.isPending) return false;
    this.#unansweredPollCount += 1;
    if (this.#unansweredPollCount !== TIMEOUT_POLLS) return false;
    this.#session.cancelQuery?.();
    if (this.#session.cancelQuery !== undefined) return false;
    this.isResponsive = false;
    return true;
  }

  close(): void {
    this.#session.close();
  }
}
