/** A switch whose nodes find each other by name. */
export interface ContainerNetwork {
  /** The name of the switch. */
  readonly node: string;
  /** The node from which probes reach the members of this network by their names. */
  readonly client?: string;
  readonly publishedPorts: readonly PublishedPort[];
}

/** A port of the node that stands for the Docker host. It forwards to a port of another node. */
export interface PublishedPort {
  readonly host: string;
  readonly hostPort: number;
  readonly node: string;
  readonly port: number;
  readonly protocol: 'tcp' | 'udp';
}
