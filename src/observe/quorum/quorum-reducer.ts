import type { SignalValue } from '../../scenario/expression/ast.ts';
import { hasResponseData, type DaemonResponse } from '../clients/daemon-session.ts';
import type { MemberRole } from './quorum.ts';
import { describeClusterMismatch, type ClusterMembership } from '../clients/cluster-membership.ts';
import { withMonotonicTime, type SetSignal } from '../observations.ts';
import { instancePath } from '../signal-path.ts';

/** A membership, as one of its members knows it. */
export interface MemberView {
  /** what no other membership is called */
  readonly name: string;
  /** by what they call themselves (MemberSeen.id, or `self` here) */
  readonly members: readonly string[];
  /** what this member is called in the list, if not by its id */
  readonly self?: string;
}

/** What a member says of itself and its cluster. */
export interface QuorumMemberStatus {
  /** what its cluster calls it */
  readonly id: string;
  /** what its cluster calls the leader that it follows, itself perhaps; null: it knows none */
  readonly leader: string | null;
  /** of one that is no member itself (the master that sentinels watch): where it is */
  readonly leaderAddress?: string;
  readonly term: number;
  /** the membership that it believes to be in; absent: the leader in its term is what identifies it */
  readonly view?: MemberView;
  /** what tells its cluster from others (see one-cluster.ts); absent: nothing */
  readonly marks?: readonly string[];
}

export interface QuorumContext {
  /** the node that has an address, for leaders that are no members */
  readonly nodeAt?: (address: string) => string | undefined;
  /** false: the cluster has majorities, and no leaders */
  readonly hasLeader?: boolean;
  /** marks of a member that are known before it says anything */
  readonly getClusterKeys?: (node: string) => readonly string[];
}

/** Answers of members in, the signals of quorum.ts out. */
export class QuorumReducer {
  readonly #id: string;
  readonly #set: SetSignal;
  readonly #context: QuorumContext;
  readonly #responses: Map<string, DaemonResponse<QuorumMemberStatus>>;
  /** node names by what the cluster calls them */
  readonly #names = new Map<string, string>();
  readonly #hasLeader: boolean;
  /** by its own last word: one that is down belongs where it did */
  readonly #memberships = new Map<string, ClusterMembership>();
  #groupingProblem: string | undefined;
  #unobservedReason: string | undefined;
  #term = 0;
  /** the last leader that a majority followed, with its term */
  #elected: string | undefined;
  #changes = 0;

  constructor(id: string, members: readonly string[], set: SetSignal, context: QuorumContext = {}) {
    this.#context = context;
    this.#hasLeader = context.hasLeader ?? true;
    this.#id = id;
    this.#set = withMonotonicTime(set);
    this.#responses = new Map(members.map((node) => [node, null]));
  }

  /** @param sinceNs of no answer: since when there is none */
  onAnswer(
    node: string,
    response: DaemonResponse<QuorumMemberStatus>,
    tNs: number,
    sinceNs: number = tNs,
  ): void {
    this.#responses.set(node, response);
    if (hasResponseData(response)) this.#recordMember(node, response);
    const role = response === null ? null : getRole(response);
    this.#set(instancePath(`${this.#id}.role`, node), role, tNs, sinceNs);
  }

  #recordMember(node: string, { id, leader, leaderAddress, marks = [] }: QuorumMemberStatus): void {
    const { nodeAt, getClusterKeys } = this.#context;
    this.#memberships.set(node, {
      node,
      marks: [...(getClusterKeys?.(node) ?? []), ...marks],
      self: id,
    });
    this.#names.set(id, node);
    const found = leaderAddress === undefined ? undefined : nodeAt?.(leaderAddress);
    if (leader !== null && found !== undefined) this.#names.set(leader, found);
  }

  /** Another node runs the same daemon and is not observed. */
  onUnwatched(reason: string, tNs: number): void {
    this.#unobservedReason = reason;
    this.onRound(tNs);
  }

  /** What keeps signals of the whole from being known: the members that are watched are of several clusters. */
  get several(): string | undefined {
    return this.#groupingProblem;
  }

  /**
   * All have answered: what one said a poll ago and another says now would make two leaders of an election.
   *
   * @param sinceNs when they were asked: what they leave open is not known from then on
   */
  onRound(tNs: number, sinceNs: number = tNs): void {
    const publish = (name: string, value: SignalValue): void => {
      this.#set(`${this.#id}.${name}`, value, tNs, value === null ? sinceNs : tNs);
    };
    this.#groupingProblem =
      this.#unobservedReason ?? describeClusterMismatch([...this.#memberships.values()]);
    if (this.#groupingProblem !== undefined) {
      const leaderSignals = this.#hasLeader ? ['leaders', 'leader', 'changes'] : [];
      for (const name of ['quorate', 'majorities', 'term', ...leaderSignals]) publish(name, null);
      return;
    }
    this.#publishCounts(publish);
    this.#publishTerm(publish);
    if (this.#hasLeader) this.#publishLeader(publish);
  }

  /** Nobody knows what a silent member believes. */
  #publishCounts(publish: PublishQuorumSignal): void {
    const responses = [...this.#responses.values()];
    const isKnown = !responses.includes(null);
    const statuses = responses.filter(hasResponseData);
    const following = statuses.filter(({ leader }) => leader !== null);
    const majorities = countGroups(following);
    const areSentinels = following.some(({ leaderAddress }) => leaderAddress !== undefined);
    const leaders = areSentinels
      ? new Set(following.map(({ leader }) => leader)).size
      : statuses.filter(({ id, leader }) => id === leader).length;
    const counts = { quorate: following.length, majorities, ...(this.#hasLeader && { leaders }) };
    for (const [name, count] of Object.entries(counts)) {
      publish(name, isKnown ? count : null);
    }
  }

  /** One that is silent may have got further. */
  #publishTerm(publish: PublishQuorumSignal): void {
    const responses = [...this.#responses.values()];
    const terms = responses.filter(hasResponseData).map(({ term }) => term);
    this.#term = Math.max(this.#term, ...terms);
    publish('term', responses.includes(null) || this.#term === 0 ? null : this.#term);
  }

  /** What a majority says is so, whatever the others may say. */
  #publishLeader(publish: PublishQuorumSignal): void {
    const responses = [...this.#responses.values()];
    const needed = Math.floor(responses.length / 2) + 1;
    const unknownCount = responses.filter((response) => response === null).length;
    const votes = new Map<string, { count: number; term: number }>();
    for (const { leader, term } of responses.filter(hasResponseData)) {
      if (leader === null) continue;
      const before = votes.get(leader) ?? { count: 0, term: 0 };
      votes.set(leader, { count: before.count + 1, term: Math.max(before.term, term) });
    }
    const found = [...votes].find(([, { count }]) => count >= needed);
    if (found === undefined) {
      const maxVotes = Math.max(0, ...[...votes.values()].map(({ count }) => count));
      const isUndecided = maxVotes + unknownCount >= needed;
      publish('leader', isUndecided ? null : 'none');
      if (isUndecided) publish('changes', null);
      return;
    }
    const [leader, { term }] = found;
    publish('leader', this.#names.get(leader) ?? null);
    const elected = `${leader} ${String(term)}`;
    if (this.#elected !== undefined && this.#elected !== elected) this.#changes += 1;
    this.#elected = elected;
    publish('changes', this.#changes);
  }
}

/**
 * Who is called in by a later membership than his own is on the way into it, and no group of his own. Who is left out by it
 * and goes on believing in his own is one.
 */
function countGroups(members: readonly QuorumMemberStatus[]): number {
  const groups = members.map((member) => {
    const self = member.view?.self ?? member.id;
    const later = members.filter(
      ({ term, view }) => term > member.term && view?.members.includes(self) === true,
    );
    return getGroupKey(
      later.reduce((latest, each) => (each.term > latest.term ? each : latest), member),
    );
  });
  return new Set(groups).size;
}

function getGroupKey({ leader, term, view }: QuorumMemberStatus): string {
  return view?.name ?? `${leader ?? ''} ${String(term)}`;
}

type PublishQuorumSignal = (name: string, value: SignalValue) => void;

function getRole(response: QuorumMemberStatus | 'down'): MemberRole {
  if (response === 'down') return 'down';
  if (response.leader === null) return 'no-leader';
  return response.leader === response.id ? 'leader' : 'follower';
}
