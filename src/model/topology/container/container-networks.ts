/** The address of the name server in each node, as in Docker. */
export const RESOLVER_ADDRESS = '127.0.0.11';
/** The port on which that name server listens. Queries to port 53 are rewritten to it. */
export const RESOLVER_PORT = 61_053;

/** A switch whose nodes find each other by name. */
export interface ContainerNetwork {
  /** The name of the switch. */
  readonly node: string;
  /** The domain of the members' names, such as shop_default. */
  readonly domain: string;
  /** The node that has the gateway address and the published ports. All networks of a lab have the same host. */
  readonly host: string;
  /** The node from which probes reach the members of this network by their names. */
  readonly client?: string;
  readonly publishedPorts: readonly PublishedPort[];
}

/** A port of the node that stands for the Docker host. It forwards to a port of another node. */
export interface PublishedPort {
  readonly host: string;
  readonly hostPort: number;
  /** The only IPv4 address of the host that has the port. Default: all addresses. */
  readonly hostAddress?: string;
  readonly node: string;
  /** The addresses of `node` that receive the traffic, at most one per family. */
  readonly addresses: readonly string[];
  readonly port: number;
  readonly protocol: 'tcp' | 'udp';
}

/** The routes and names of a node on container networks. */
export interface ContainerNetworking {
  /** The node's networks, in the order in which its name server searches them. */
  readonly attachments: readonly NetworkAttachment[];
  /** The next hops of the default routes, at most one per family. */
  readonly gateways: readonly string[];
  /** The additional lines of /etc/hosts. */
  readonly extraHosts: readonly (readonly [address: string, name: string])[];
  /** Set if the node has a name server at `RESOLVER_ADDRESS`. */
  readonly resolver?: {
    /** The names that only this node knows, each with the name that it stands for. */
    readonly aliases: readonly (readonly [alias: string, name: string])[];
    /** The servers that get the queries for all other names. */
    readonly upstreams: readonly string[];
    /** Whether an unknown name without a dot gets an empty answer, so that the client tries its search domains. */
    readonly keepsShortNames: boolean;
  };
}

export interface NetworkAttachment {
  /** The name of the switch. */
  readonly network: string;
  /** The node's addresses, without prefix lengths. */
  readonly addresses: readonly string[];
  /** The node's names besides its hostname. Reverse lookups return the first. A node without names is not listed. */
  readonly names: readonly string[];
}

interface LabNetworks {
  readonly networks?: readonly ContainerNetwork[];
}

/** Returns the name of the node that has the published ports, if the lab has one. */
export function getHostNode({ networks }: LabNetworks): string | undefined {
  return networks?.[0]?.host;
}

export function listPublishedPorts({ networks = [] }: LabNetworks): readonly PublishedPort[] {
  return networks.flatMap(({ publishedPorts }) => publishedPorts);
}
