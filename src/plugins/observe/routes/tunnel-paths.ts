import { toHostAddress, toNetworkPrefix } from '../../../base/net/ip-prefix.ts';
import type { NodeNetwork, Vxlan } from '../../../base/net/node-network.ts';
import { ROUTE_TABLE } from '../../../base/net/route.ts';
import { parseVertexKey, PATH_PROBLEM, type Forwarding } from './forwarding-graph.ts';
import { toTraceDestination, type RouteTables, type TraceDestination } from './route-tables.ts';

/** The outcome for the outer packets of a tunnel. */
export interface TunnelPath {
  /** The nodes that receive at least some of the packets. */
  readonly ends: readonly string[];
  readonly hasLoss: boolean;
  readonly unsupportedFeature?: string;
}

interface TunnelSender {
  readonly name: string;
  readonly routes: RouteTables;
  readonly network: NodeNetwork | undefined;
}

interface CachedPath {
  readonly destination: TraceDestination;
  readonly trace: () => TunnelPath;
  path: TunnelPath;
}

/** Returns how a vertex of the forwarding graph forwards packets. */
type GetForwarding = (vertex: string, destination: TraceDestination) => Forwarding;

/** No node name starts with this text. */
const KEY_PREFIX = '(tunnel) ';

export function dependsOnTunnel(dependencies: ReadonlySet<string>): boolean {
  return [...dependencies].some((key) => key.startsWith(KEY_PREFIX));
}

/** Traces the outer packets of VXLAN tunnels through the underlay network. Many next hops share each result. */
export class TunnelPaths {
  readonly #getForwarding: GetForwarding;
  readonly #paths = new Map<string, CachedPath>();

  constructor(getForwarding: GetForwarding) {
    this.#getForwarding = getForwarding;
  }

  /** Returns the path to a remote tunnel endpoint, and adds its key to `dependencies`. */
  get(node: TunnelSender, vxlan: Vxlan, remote: string, dependencies: Set<string>): TunnelPath {
    const key = `${KEY_PREFIX}${node.name} ${vxlan.local} ${vxlan.lower} ${remote}`;
    dependencies.add(key);
    const known = this.#paths.get(key);
    if (known !== undefined) return known.path;
    const destination = toTraceDestination(toNetworkPrefix(remote));
    const trace = (): TunnelPath => findSenderProblem(node, vxlan, destination) ?? this.#trace(node.name, destination);
    // The path may lead into the tunnel itself.
    const cached = { destination, trace, path: createUnknownPath(`a tunnel inside a tunnel of ${node.name}`) };
    this.#paths.set(key, cached);
    cached.path = trace();
    return cached.path;
  }

  /**
   * Traces paths again, and returns the keys of those that have changed.
   * @param prefixes if set, only the routes for these prefixes have changed
   */
  refresh(prefixes?: ReadonlySet<string>): readonly string[] {
    return [...this.#paths].flatMap(([key, cached]) => {
      if (prefixes !== undefined && !cached.destination.covering.some((prefix) => prefixes.has(prefix))) return [];
      const before = JSON.stringify(cached.path);
      cached.path = cached.trace();
      return JSON.stringify(cached.path) === before ? [] : key;
    });
  }

  #trace(sender: string, destination: TraceDestination): TunnelPath {
    const ends: string[] = [];
    let hasLoss = false;
    let unsupportedFeature: string | undefined;
    const isFinished = new Map<string, boolean>();
    const visit = (vertex: string): void => {
      // A vertex that is still being visited closes a loop.
      hasLoss ||= isFinished.get(vertex) === false;
      if (isFinished.has(vertex)) return;
      isFinished.set(vertex, false);
      const { next, problems, via, unsupported, isTunneled } = this.#getForwarding(vertex, destination);
      hasLoss ||= (problems & PATH_PROBLEM.DROP) !== 0;
      unsupportedFeature ??= isTunneled ? `a tunnel inside a tunnel of ${sender}` : unsupported;
      if (via === 'local' && next.length === 0 && problems === 0) {
        const { node, table } = parseVertexKey(vertex);
        if (table !== ROUTE_TABLE.MAIN) unsupportedFeature ??= `a tunnel endpoint in a VRF (${node})`;
        ends.push(node);
      }
      if (!isTunneled) next.forEach(visit);
      isFinished.set(vertex, true);
    };
    visit(sender);
    return { ends, hasLoss, ...(unsupportedFeature !== undefined && { unsupportedFeature }) };
  }
}

/** The tunnel's source address and interface restrict its route lookup, which the forwarding graph does not model. */
function findSenderProblem(
  { name, routes, network }: TunnelSender,
  { local, lower }: Vxlan,
  destination: TraceDestination,
): TunnelPath | undefined {
  const { devices = [], rules = [] } = network ?? {};
  if (local !== null && !devices.some(({ addresses }) => addresses.map(toHostAddress).includes(local))) {
    return createUnknownPath(`a VXLAN source address that no interface has (${name})`);
  }
  if (lower === 0) return undefined;
  const device = devices.find(({ index }) => index === lower);
  if (device?.master !== 0) return createUnknownPath(`a VXLAN that is bound to a VRF or a bridge port (${name})`);
  if (!device.isUp) return { ends: [], hasLoss: true };
  const hops = routes.lookUp(rules, ROUTE_TABLE.MAIN, destination)?.route.hops ?? [];
  return hops.length > 0 && hops.every(({ ifindex }) => ifindex === lower)
    ? undefined
    : createUnknownPath(`a VXLAN that is bound to an interface that its route does not use (${name})`);
}

function createUnknownPath(unsupportedFeature: string): TunnelPath {
  return { ends: [], hasLoss: false, unsupportedFeature };
}
