import type { StartedNode } from '../../lab/lab.ts';
import type { DaemonResponse, DaemonSession } from './daemon-session.ts';
import { UnknownReasons, UnsupportedStateError } from '../unknown-reasons.ts';
import type { Watch, WatchContext } from '../watch.ts';

/** What makes signals of answers. */
export interface ResponseReducer<T> {
  /** `sinceNs`: of one that gives no answer, when it was asked; its last word was before that */
  onAnswer(node: string, response: DaemonResponse<T>, tNs: number, sinceNs: number): void;
  /**
   * All have answered: what one said a poll ago and another says now make no picture. `sinceNs`: when they were asked.
   * Without this, each is asked for itself, whoever else owes an answer.
   */
  onRound?(tNs: number, sinceNs: number): void;
  /** What keeps signals of the whole from being known: those that are asked do not belong together. */
  readonly several?: string | undefined;
  /** false: of some it is not known yet where they belong */
  readonly arePlaced?: boolean;
}

export interface PollingOptions<T> {
  readonly nodes: readonly string[];
  readonly pollNs: number;
  readonly open: (node: StartedNode) => DaemonSession<T>;
  readonly reducer: ResponseReducer<T>;
}

/** A daemon that owes an answer for so many polls (stopped, starved) is no longer known. */
export const TIMEOUT_POLLS = 3;

/** Ask the daemons of several nodes again and again, at the same moments, each in its own node. */
export function startPolling<T>(
  { nodes, pollNs, open, reducer }: PollingOptions<T>,
  context: WatchContext,
): Watch {
  const { id, lab, linkNamespace } = context;
  const unknowns = new UnknownReasons(context);
  const daemons = nodes.map((name) => new PolledDaemon(name, open(lab.node(name))));
  /** whom this round waits for */
  const pending = new Set<PolledDaemon<T>>();
  let isStopped = false;
  let hasWarned = false;
  let queriedNs = linkNamespace.now();
  const endRound = (tNs: number): void => {
    reducer.onRound?.(tNs, queriedNs);
    if (reducer.several === undefined || reducer.arePlaced === false || hasWarned) return;
    hasWarned = true;
    context.emit(tNs, { type: 'notice', message: `${id}: ${reducer.several}` });
  };
  const deliver = (daemon: PolledDaemon<T>, response: DaemonResponse<T>): void => {
    const nowNs = linkNamespace.now();
    reducer.onAnswer(daemon.node, response, nowNs, response === null ? daemon.queriedNs : nowNs);
    if (pending.delete(daemon) && pending.size === 0) endRound(nowNs);
  };
  const pollDaemon = async (daemon: PolledDaemon<T>): Promise<void> => {
    const response = await daemon.query(linkNamespace.now());
    if (isStopped) return;
    unknowns.report(daemon.node, daemon.unsupported && `${daemon.node} ${daemon.unsupported}`);
    deliver(daemon, response);
  };
  context.every(pollNs, () => {
    if (isStopped) return;
    for (const daemon of daemons) if (daemon.checkTimeout()) deliver(daemon, null);
    if (pending.size > 0) return;
    queriedNs = linkNamespace.now();
    const idle = daemons.filter(({ isPending: isAsked }) => !isAsked);
    // nobody waits for one that did not answer before
    const isRound = reducer.onRound !== undefined;
    for (const daemon of idle) if (isRound && daemon.isKnown) pending.add(daemon);
    // not awaited: `every` waits for its body, and a daemon that hangs would never be missed
    for (const daemon of idle) void pollDaemon(daemon);
    if (pending.size === 0) endRound(queriedNs);
  });
  return {
    explain() {
      if (reducer.several !== undefined) return [reducer.several];
      const silent = daemons.filter(
        ({ isKnown, unsupported }) => !isKnown && unsupported === undefined,
      );
      return [...unknowns.all, ...silent.map(({ node }) => `${node} does not respond`)];
    },
    stop() {
      isStopped = true;
      const nowNs = linkNamespace.now();
      const late = daemons.filter(({ isLate }) => isLate);
      for (const daemon of late) reducer.onAnswer(daemon.node, null, nowNs, daemon.queriedNs);
      if (late.length > 0) endRound(nowNs);
      for (const daemon of daemons) daemon.close();
      return Promise.resolve();
    },
  };
}

class PolledDaemon<T> {
  readonly node: string;
  readonly #session: DaemonSession<T>;
  #silentPolls = 0;
  isPending = false;
  /** It gave an answer when it was asked last. */
  isKnown = true;
  /** when it was asked last */
  queriedNs = 0;
  /** Why its last answer was not understood. */
  unsupported: string | undefined;

  constructor(node: string, session: DaemonSession<T>) {
    this.node = node;
    this.#session = session;
  }

  /** It should have answered by now. */
  get isLate(): boolean {
    return this.isPending && this.#silentPolls > 0;
  }

  async query(nowNs: number): Promise<DaemonResponse<T>> {
    this.queriedNs = nowNs;
    this.isPending = true;
    this.#silentPolls = 0;
    this.unsupported = undefined;
    const response = await this.#session.query().catch((error: unknown) => {
      if (!(error instanceof UnsupportedStateError)) throw error;
      this.unsupported = error.message;
      return null;
    });
    this.isPending = false;
    this.isKnown = response !== null;
    return response;
  }

  /** An answer that is owed for too long is taken for none. True: the question stays, and nobody says so but the caller. */
  checkTimeout(): boolean {
    if (!this.isPending) return false;
    this.#silentPolls += 1;
    if (this.#silentPolls !== TIMEOUT_POLLS) return false;
    this.#session.drop?.();
    if (this.#session.drop !== undefined) return false;
    this.isKnown = false;
    return true;
  }

  close(): void {
    this.#session.close();
  }
}
