import { unique } from '../../../base/collections/lists.ts';
import { toHostAddress, toNetworkPrefix } from '../../../base/net/ip-prefix.ts';
import { isPoweredOff, type StartedLab } from '../../../lab/drivers/lab.ts';
import { listPublishedPorts } from '../../../model/topology/container/container-networks.ts';
import { splitSignalPath } from '../../../plugins/observe/signal-path.ts';
import { listNodeAddresses } from '../../../plugins/probe/endpoints-runtime.ts';
import { getDefaultHttpPort } from '../../../plugins/probe/http/http-request.ts';
import type { HttpParams } from '../../../plugins/probe/http/http.ts';
import type { Plan } from '../../plan/plan.ts';
import type { SignalBoard } from '../signal-board.ts';
import type { LogMarks } from './log-marks.ts';
import { describeClosedPort, describeLocalServer, listPeerProblems, type FindNode } from './peer-problems.ts';
import { relateProblem, type Relation, type UnmetSignal } from './relate-problems.ts';

export interface StartupState {
  readonly plan: Pick<Plan, 'observers' | 'probes'>;
  readonly lab: StartedLab;
  readonly board: SignalBoard;
  readonly marks: LogMarks;
  /** The signals of the unmet conditions. */
  readonly unmetPaths: readonly string[];
}

/** The parameters that most probes share. */
interface ProbeTarget {
  readonly from?: unknown;
  readonly to?: unknown;
  readonly address?: string;
  readonly port?: number;
}

const MAX_CAUSES = 2;
const MAX_OTHER_PROBLEMS = 5;
/** The values of a probe's signal `problem` that do not show whether the target can be reached. */
const SILENT_PROBLEMS: readonly unknown[] = [undefined, null, 'timeout', 'unreachable'];

/** Collects the problems of the running daemons, and selects those that explain the unmet conditions. */
export async function findStartupCauses(
  state: StartupState,
): Promise<Readonly<Record<'causes' | 'logLines' | 'otherProblems', readonly string[]>>> {
  const { lab, marks } = state;
  const nodes = lab.topology.nodes
    .map(({ name }) => lab.node(name))
    .filter((node) => !isPoweredOff(node) && node.topology.vendor === undefined);
  const addresses = new Map(nodes.map(({ name }) => [name, listNodeAddresses(lab, name)]));
  const findNode: FindNode = (host) =>
    nodes.find(({ name }) => name === host || addresses.get(name)?.map(toHostAddress).includes(host));
  const signals = state.unmetPaths.flatMap((path) => toUnmetSignal(path, state, findNode, addresses) ?? []);
  const closedPorts = listClosedPorts(state, findNode);
  const problems = await listPeerProblems(nodes, marks, findNode);
  const select = (relation: Relation): readonly string[] =>
    problems
      .filter((problem) => signals.some((signal) => relateProblem(problem, signal, lab.topology) === relation))
      .map(({ text }) => text);
  const certain = unique([...closedPorts, ...select('cause')]).slice(0, MAX_CAUSES);
  const possible = certain.length > 0 ? [] : select('possible').slice(0, MAX_CAUSES);
  const { selected = [], others = [] } = Object.groupBy(problems, ({ text }) =>
    [...certain, ...possible].includes(text) ? 'selected' : 'others',
  );
  return {
    causes: [...certain, ...possible.map((text, i) => (i === 0 ? `possible cause: ${text}` : text))],
    logLines: unique(selected.flatMap(({ logLine }) => logLine ?? [])),
    otherProblems: others.slice(0, MAX_OTHER_PROBLEMS).map(({ text }) => text),
  };
}

function toUnmetSignal(
  path: string,
  { plan, board }: StartupState,
  findNode: FindNode,
  addresses: ReadonlyMap<string, readonly string[]>,
): UnmetSignal | undefined {
  const isOwner = ({ id }: { readonly id: string }): boolean => path.startsWith(`${id}.`);
  const observer = plan.observers.find(isOwner);
  if (observer !== undefined) {
    const { id, kind, params } = observer;
    // Routers that reject each other's advertisements both become master.
    if (kind === 'vrrp' && board.get(`${id}.masters`) === 1) return undefined;
    const [name, ...keys] = splitSignalPath(path);
    return { type: 'observer', kind, name, keys, nodes: (params as { readonly nodes?: readonly string[] }).nodes };
  }
  const probe = plan.probes.find(isOwner);
  const { from, to, address } = (probe?.params ?? {}) as ProbeTarget;
  if (probe === undefined || typeof from !== 'string' || typeof to !== 'string') return undefined;
  const target = findNode(to)?.name;
  if (target === undefined) return undefined;
  const networks = (addresses.get(from) ?? []).map((each) => toNetworkPrefix(each));
  const host = address ?? (to === target ? undefined : to);
  const isInSubnet = (addresses.get(target) ?? []).some(
    (each) => (host === undefined || host === toHostAddress(each)) && networks.includes(toNetworkPrefix(each)),
  );
  const sendsRequests = probe.kind === 'http' || probe.kind === 'tcp';
  const isSilent = !sendsRequests || SILENT_PROBLEMS.includes(board.get(`${probe.id}.problem`));
  return { type: 'probe', from, to: target, sendsRequests, mayLackRoute: isSilent && !isInSubnet };
}

/** Explains the probes whose connections are refused. */
function listClosedPorts({ plan, lab, board, unmetPaths }: StartupState, findNode: FindNode): readonly string[] {
  const dockerHosts = listPublishedPorts(lab.topology).map(({ host }) => host);
  return plan.probes.flatMap(({ id, kind, params }) => {
    if (!unmetPaths.some((path) => path.startsWith(`${id}.`))) return [];
    const { from, to, port = getDefaultHttpPort(params as HttpParams) } = params as ProbeTarget;
    const isRefused = (kind === 'http' || kind === 'tcp') && board.get(`${id}.problem`) === 'refused';
    return [to].flat().flatMap((host) => {
      const node = typeof host === 'string' ? findNode(host) : undefined;
      // A client in the same node can use the loopback address. A Docker host forwards ports without a listener.
      if (node === undefined || [from].flat().includes(node.name) || dockerHosts.includes(node.name)) return [];
      if (kind === 'ledger') return describeLocalServer(node) ?? [];
      return isRefused ? (describeClosedPort(node, port) ?? []) : [];
    });
  });
}
