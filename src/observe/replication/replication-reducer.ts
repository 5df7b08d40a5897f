import { firstWhere } from '../../first-where.ts';
import type { SignalValue } from '../../scenario/expression/ast.ts';
import { Databases } from './databases.ts';
import { Histories, sharedUntil } from './histories.ts';
import { isSeen, type Answer } from '../ask/daemon-session.ts';
import { inOrder, type SetSignal } from '../seen.ts';
import type { ServerSeen } from './server-seen.ts';
import { instance } from '../signal-path.ts';
import { WrittenData } from './written-data.ts';

interface Reached {
  readonly tNs: number;
  readonly position: number;
}

/** Answers of servers in, the signals of replication.ts out. */
export class ReplicationReducer {
  readonly #id: string;
  readonly #set: SetSignal;
  readonly #answers: Map<string, Answer<ServerSeen>>;
  /**
   * How far each server was at which round, oldest first, from what everybody has on: one that is away for a while lacks what
   * was written meanwhile, and a new primary had it before it was one.
   */
  readonly #reached: ReadonlyMap<string, Reached[]>;
  /** the last word of each: one that is away comes back with it */
  readonly #last = new Map<string, ServerSeen>();
  readonly #written: ReadonlyMap<string, WrittenData>;
  /** the primary of the round before */
  #before: Server | undefined;
  /** two primaries write the same history, each in its own way */
  #areTwins = false;
  readonly #histories = new Histories();
  readonly #numbered = new Set<string>();
  readonly #databases: Databases;
  #several: string | undefined;
  #unwatched: string | undefined;
  /** the round that is told began then */
  #askedNs = 0;

  /** @param areNamed the scenario names the servers, as those of one database */
  constructor(id: string, servers: readonly string[], set: SetSignal, areNamed = false) {
    this.#id = id;
    this.#databases = new Databases(areNamed);
    this.#set = inOrder(set);
    this.#answers = new Map(servers.map((node) => [node, null]));
    this.#reached = new Map(servers.map((node) => [node, []]));
    this.#written = new Map(servers.map((node) => [node, new WrittenData()]));
  }

  /** @param sinceNs of no answer: since when there is none */
  onAnswer(node: string, told: Answer<ServerSeen>, tNs: number, sinceNs: number = tNs): void {
    const answer = isSeen(told) ? this.#histories.complete(told) : told;
    this.#answers.set(node, answer);
    if (isSeen(answer)) {
      this.#databases.learn(node, answer);
      this.#written.get(node)?.see(answer);
      this.#last.set(node, answer);
    }
    const role = isSeen(answer) ? answer.role : answer;
    this.#set(instance(`${this.#id}.role`, node), role, tNs, sinceNs);
    const timeline = isSeen(answer) ? answer.timeline : null;
    if (timeline === undefined) return;
    // databases without numbers have no such signal
    if (timeline !== null) this.#numbered.add(node);
    if (this.#numbered.has(node)) {
      this.#set(instance(`${this.#id}.timeline`, node), timeline, tNs, sinceNs);
    }
  }

  /** @param sinceNs when they were asked: what they leave open is not known from then on */
  onRound(tNs: number, sinceNs: number = tNs): void {
    this.#askedNs = sinceNs;
    this.#several = this.#unwatched ?? this.#severalDatabases();
    if (this.#several !== undefined) {
      for (const name of ['primaries', 'primary', 'in-sync', 'diverged'])
        this.#tell(name, null, tNs);
      for (const node of this.#answers.keys())
        this.#tellGap(node, null, { primary: undefined, tNs });
      return;
    }
    const answers = [...this.#answers];
    const isKnown = !answers.some(([, answer]) => answer === null);
    const primaries = answers.flatMap(([node, answer]) =>
      isSeen(answer) && answer.role === 'primary' ? [{ node, ...answer }] : [],
    );
    const [primary, ...rivals] = primaries.sort(laterFirst);
    this.#areTwins = rivals.some(({ history }) => history === primary?.history);
    this.#tell('primaries', isKnown ? primaries.length : null, tNs);
    // one that is silent may have been promoted since
    const isLatest = rivals.every(({ history }) => primary?.branches.has(history) === true);
    this.#tell('primary', isKnown && isLatest ? (primary?.node ?? 'none') : null, tNs);
    const before = isSameWriter(this.#before, primary) ? this.#before : undefined;
    this.#before = primary;
    this.#remember(primary, tNs);
    const others = answers.map(([node, answer]) => {
      const gap =
        primary === undefined || !isSeen(answer) ? null : this.#gapOf({ node, ...answer }, primary);
      this.#tellGap(node, gap, { primary, tNs });
      return { node, gap };
    });
    const isAnyParted = others.filter(({ gap }) => gap !== null && gap.partedBytes > 0).length;
    const areAll = primary !== undefined && others.every(({ gap }) => gap !== null);
    this.#tell('diverged', areAll ? isAnyParted : null, tNs);
    const isInSync =
      primaries.length === 1 &&
      before !== undefined &&
      answers.every(
        ([node, answer]) =>
          node === primary?.node ||
          (isSeen(answer) &&
            answer.history === primary?.history &&
            this.#writtenBy(primary, answer.position, before.position) === 0),
      );
    this.#tell('in-sync', isKnown ? isInSync : null, tNs);
  }

  /** Another node runs the same daemon and is not observed. */
  onUnwatched(reason: string, tNs: number): void {
    this.#unwatched = reason;
    this.onRound(tNs);
  }

  /** What keeps signals of the whole from being known: the servers that are watched have several databases. */
  get several(): string | undefined {
    return this.#several;
  }

  /** Of every server that answers it is known which database it has: a replica has copied nothing at first. */
  get arePlaced(): boolean {
    return [...this.#answers].every(
      ([node, answer]) => !isSeen(answer) || this.#databases.has(node),
    );
  }

  #severalDatabases(): string | undefined {
    // whoever answers first is chance
    const [first = [], ...others] = this.#databases.all.map((nodes) => [...nodes].sort()).sort();
    if (others.length === 0) return undefined;
    const each = [first, ...others].map((nodes) => nodes.join(', ')).join(' and ');
    return `${each} have different databases; list the servers of one database: nodes: [${first.join(', ')}]`;
  }

  #tell(name: string, value: SignalValue, tNs: number): void {
    this.#set(`${this.#id}.${name}`, value, tNs, value === null ? this.#askedNs : tNs);
  }

  #remember(primary: Server | undefined, tNs: number): void {
    for (const [node, reached] of this.#reached) {
      const answer = this.#answers.get(node) ?? null;
      if (!isSeen(answer)) continue;
      const { position } = answer;
      // it was rewound, or copied anew
      while ((reached.at(-1)?.position ?? -1) > position) reached.pop();
      if (reached.at(-1)?.position !== position) reached.push({ tNs, position });
    }
    if (primary === undefined || this.#last.size < this.#reached.size) return;
    // where one has left the primary's history, not how far it got on its own
    const shared = [...this.#last].map(
      ([node, seen]) => this.#gapOf({ node, ...seen }, primary)?.sharedPosition ?? -1,
    );
    const least = Math.min(...shared);
    // of those that nobody lacks anything of, the last one says since when
    for (const reached of this.#reached.values()) {
      reached.splice(0, firstAfter(reached, least) - 1);
    }
    for (const written of this.#written.values()) written.forgetUntil(least);
  }

  #tellGap(
    node: string,
    gap: Gap | null,
    { primary, tNs }: { readonly primary: Server | undefined; readonly tNs: number },
  ): void {
    const lagNs = gap === null || primary === undefined ? null : this.#lagNs(gap, primary, tNs);
    this.#tell(instance('lag', node), lagNs, tNs);
    this.#tell(instance('behind', node), gap && gap.behindBytes, tNs);
    this.#tell(instance('parted', node), gap && gap.partedBytes, tNs);
  }

  /** null: the primary had it before anybody looked. */
  #lagNs({ sharedPosition, behindBytes }: Gap, primary: Server, tNs: number): number | null {
    if (behindBytes === 0) return 0;
    const reached = this.#reached.get(primary.node) ?? [];
    let missing = firstAfter(reached, sharedPosition);
    const isWritten = ({ position }: Reached): boolean =>
      this.#writtenBy(primary, sharedPosition, position) > 0;
    while (missing < reached.length && !isWritten(reached[missing]!)) missing += 1;
    const first = reached[missing];
    return missing === 0 || first === undefined ? null : tNs - first.tNs;
  }

  /** null: up to where they have the same is not known. */
  #gapOf(server: Server, primary: Server): Gap | null {
    const isPrimary = server.node === primary.node;
    const sharedPosition = isPrimary ? server.position : sharedUntil(server, primary);
    if (sharedPosition === null) return null;
    const isSame = server.history === primary.history && (isPrimary || server.role === 'replica');
    // it may follow either
    if (isSame && !isPrimary && this.#areTwins) return null;
    return {
      sharedPosition,
      behindBytes: this.#writtenBy(primary, sharedPosition, primary.position),
      partedBytes: isSame ? 0 : this.#writtenBy(server, sharedPosition, server.position),
    };
  }

  #writtenBy({ node }: Server, from: number, to: number): number {
    return this.#written.get(node)?.bytesBetween(from, to) ?? 0;
  }
}

type Server = ServerSeen & { readonly node: string };

function isSameWriter(a: Server | undefined, b: Server | undefined): boolean {
  return a?.node === b?.node && a?.history === b?.history;
}

/** The place of the first one beyond a position; positions only grow. */
function firstAfter(reached: readonly Reached[], position: number): number {
  return firstWhere(reached, (each) => each.position > position);
}

/** Of two histories the one that has left the other is the later one. */
function laterFirst(a: ServerSeen, b: ServerSeen): number {
  if (a.branches.has(b.history)) return -1;
  return b.branches.has(a.history) ? 1 : b.position - a.position;
}

interface Gap {
  /** up to where both have the same */
  readonly sharedPosition: number;
  readonly behindBytes: number;
  readonly partedBytes: number;
}
