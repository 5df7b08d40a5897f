import type { StartedNode } from '../../lab/lab.ts';
import type { Answer, DaemonSession } from './daemon-session.ts';
import { UnknownReasons, Unsupported } from '../unknown-reasons.ts';
import type { Watch, WatchContext } from '../watch.ts';

/** What makes signals of answers. */
export interface AnswerReducer<Seen> {
  /** `sinceNs`: of one that gives no answer, when it was asked; its last word was before that */
  onAnswer(node: string, answer: Answer<Seen>, tNs: number, sinceNs: number): void;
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

export interface Polling<Seen> {
  readonly nodes: readonly string[];
  readonly pollNs: number;
  readonly open: (node: StartedNode) => DaemonSession<Seen>;
  readonly reducer: AnswerReducer<Seen>;
}

/** A daemon that owes an answer for so many polls (stopped, starved) is no longer known. */
export const PATIENCE_POLLS = 3;

/** Ask the daemons of several nodes again and again, at the same moments, each in its own node. */
export function startPolling<Seen>(
  { nodes, pollNs, open, reducer }: Polling<Seen>,
  context: WatchContext,
): Watch {
  const { id, lab, room } = context;
  const unknowns = new UnknownReasons(context);
  const daemons = nodes.map((name) => new Daemon(name, open(lab.node(name))));
  /** whom this round waits for */
  const awaited = new Set<Daemon<Seen>>();
  let isStopped = false;
  let isTold = false;
  let askedNs = room.now();
  const endRound = (tNs: number): void => {
    reducer.onRound?.(tNs, askedNs);
    if (reducer.several === undefined || reducer.arePlaced === false || isTold) return;
    isTold = true;
    context.emit(tNs, { type: 'notice', message: `${id}: ${reducer.several}` });
  };
  const tell = (daemon: Daemon<Seen>, answer: Answer<Seen>): void => {
    const nowNs = room.now();
    reducer.onAnswer(daemon.node, answer, nowNs, answer === null ? daemon.askedNs : nowNs);
    if (awaited.delete(daemon) && awaited.size === 0) endRound(nowNs);
  };
  const ask = async (daemon: Daemon<Seen>): Promise<void> => {
    const answer = await daemon.ask(room.now());
    if (isStopped) return;
    unknowns.report(daemon.node, daemon.unsupported && `${daemon.node} ${daemon.unsupported}`);
    tell(daemon, answer);
  };
  context.every(pollNs, () => {
    if (isStopped) return;
    for (const daemon of daemons) if (daemon.countSilence()) tell(daemon, null);
    if (awaited.size > 0) return;
    askedNs = room.now();
    const free = daemons.filter(({ isAsked }) => !isAsked);
    // nobody waits for one that did not answer before
    const isRound = reducer.onRound !== undefined;
    for (const daemon of free) if (isRound && daemon.isKnown) awaited.add(daemon);
    // not awaited: `every` waits for its body, and a daemon that hangs would never be missed
    for (const daemon of free) void ask(daemon);
    if (awaited.size === 0) endRound(askedNs);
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
      const nowNs = room.now();
      const late = daemons.filter(({ isLate }) => isLate);
      for (const daemon of late) reducer.onAnswer(daemon.node, null, nowNs, daemon.askedNs);
      if (late.length > 0) endRound(nowNs);
      for (const daemon of daemons) daemon.close();
      return Promise.resolve();
    },
  };
}

class Daemon<Seen> {
  readonly node: string;
  readonly #session: DaemonSession<Seen>;
  #silentPolls = 0;
  isAsked = false;
  /** It gave an answer when it was asked last. */
  isKnown = true;
  /** when it was asked last */
  askedNs = 0;
  /** Why its last answer was not understood. */
  unsupported: string | undefined;

  constructor(node: string, session: DaemonSession<Seen>) {
    this.node = node;
    this.#session = session;
  }

  /** It should have answered by now. */
  get isLate(): boolean {
    return this.isAsked && this.#silentPolls > 0;
  }

  async ask(nowNs: number): Promise<Answer<Seen>> {
    this.askedNs = nowNs;
    this.isAsked = true;
    this.#silentPolls = 0;
    this.unsupported = undefined;
    const answer = await this.#session.ask().catch((error: unknown) => {
      if (!(error instanceof Unsupported)) throw error;
      this.unsupported = error.message;
      return null;
    });
    this.isAsked = false;
    this.isKnown = answer !== null;
    return answer;
  }

  /** An answer that is owed for too long is taken for none. True: the question stays, and nobody says so but the caller. */
  countSilence(): boolean {
    if (!this.isAsked) return false;
    this.#silentPolls += 1;
    if (this.#silentPolls !== PATIENCE_POLLS) return false;
    this.#session.drop?.();
    if (this.#session.drop !== undefined) return false;
    this.isKnown = false;
    return true;
  }

  close(): void {
    this.#session.close();
  }
}
