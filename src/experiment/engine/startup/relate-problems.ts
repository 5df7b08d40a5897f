import type { Topology } from '../../../model/topology/topology.ts';
import type { ProblemSubject } from './logged-problems.ts';

/** A problem that a running daemon has with one of its peers. */
export interface PeerProblem {
  readonly node: string;
  readonly subject: ProblemSubject;
  /** The peer's node. Undefined if the daemon does not name the peer, and null if no node has the peer's address. */
  readonly peer?: string | null | undefined;
  readonly text: string;
  /** Set if the daemon has logged the problem. */
  readonly logLine?: string;
}

/** A signal of an unmet `ready` condition. */
export type UnmetSignal = ObserverSignal | ProbeSignal;

interface ObserverSignal {
  readonly type: 'observer';
  readonly kind: string;
  /** For example 'state', with the keys 'r1' and 'r2'. */
  readonly name: string;
  readonly keys: readonly string[];
  /** Undefined if the observer covers all nodes. */
  readonly nodes: readonly string[] | undefined;
}

interface ProbeSignal {
  readonly type: 'probe';
  readonly from: string;
  readonly to: string;
  /** Whether a proxy can serve the probe. */
  readonly sendsRequests: boolean;
  /** False if the target has responded, or is in the sender's subnet. */
  readonly mayLackRoute: boolean;
}

/** 'cause': the signal measures this problem directly. 'possible': the signal may depend on it. */
export type Relation = 'cause' | 'possible' | 'none';

const ROUTING: readonly ProblemSubject[] = ['bgp', 'bgp-routes', 'ospf'];
const BGP_SESSION_SIGNALS = ['established', 'sessions', 'state'];

/** Tells whether a problem explains a signal. A lab can have problems that do not matter, such as an unused neighbor. */
export function relateProblem(problem: PeerProblem, signal: UnmetSignal, topology: Pick<Topology, 'links'>): Relation {
  if (signal.type === 'observer') return relateToObserver(problem, signal);
  const { node, peer, subject } = problem;
  if (subject === 'upstream') return signal.sendsRequests && node === signal.to ? 'possible' : 'none';
  if (!ROUTING.includes(subject) || !signal.mayLackRoute || peer === null) return 'none';
  return [node, peer ?? node].every((each) => isBetween(each, signal, topology)) ? 'possible' : 'none';
}

function relateToObserver({ node, peer, subject }: PeerProblem, { kind, name, keys, nodes }: ObserverSignal): Relation {
  if (kind === 'routes') return ROUTING.includes(subject) && peer !== null ? 'possible' : 'none';
  if (kind === 'bgp' && !BGP_SESSION_SIGNALS.includes(name)) {
    if (subject !== 'bgp' && subject !== 'bgp-routes') return 'none';
    const isOtherPair = keys.length === 2 && !(keys.includes(node) && keys.includes(peer ?? node));
    return peer === null || isOtherPair ? 'none' : 'possible';
  }
  if (kind !== subject) return 'none';
  const involved = keys.length > 0 ? keys : nodes;
  if (involved === undefined) return 'cause';
  if (keys.length < 2) return involved.includes(node) || involved.includes(peer ?? node) ? 'cause' : 'none';
  if (!keys.includes(node)) return 'none';
  if (peer === undefined) return 'possible';
  return peer !== null && keys.includes(peer) ? 'cause' : 'none';
}

/** A node is on a loop-free path between two others unless the removal of one node cuts it off from both. */
function isBetween(node: string, { from, to }: ProbeSignal, { links }: Pick<Topology, 'links'>): boolean {
  const reachWithout = (removed: string | undefined): ReadonlySet<string> => {
    const reached = new Set([node]);
    // The loop also visits the nodes that it adds to the set.
    for (const each of reached) {
      for (const { a, b } of links) {
        const other = a.node === each ? b.node : b.node === each ? a.node : removed;
        if (other !== undefined && other !== removed) reached.add(other);
      }
    }
    return reached;
  };
  return [...reachWithout(undefined)].every((removed) => {
    const reached = reachWithout(removed);
    return reached.has(from) || reached.has(to);
  });
}
