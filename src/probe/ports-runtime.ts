import { ChaosError } from '../errors/chaos-error.ts';
import { SystemCallError } from '../linux/syscall/libc.ts';

export interface PortRange {
  readonly first: number;
  readonly count: number;
}

/** that another probe, or somebody in the node, may have already */
const MAX_ATTEMPTS = 100;

/** Ports to try in turn, from the one that `hash` falls on. */
export function listCandidatePorts(hash: number, { first, count }: PortRange): readonly number[] {
  return Array.from({ length: MAX_ATTEMPTS }, (_, i) => first + ((hash + i) % count));
}

/** What `bind` gives for the first of these ports that is free in `node`. */
export function bindFreePort<T>(
  node: string,
  ports: readonly number[],
  bind: (port: number) => T,
): T {
  for (const port of ports) {
    try {
      return bind(port);
    } catch (error) {
      if (!(error instanceof SystemCallError) || error.code !== 'EADDRINUSE') throw error;
    }
  }
  throw new ChaosError(
    'lab-failed',
    `a probe needs port ${ports[0]!} on ${node}, but the port is in use`,
    {
      hint: 'set a different port in the probe',
    },
  );
}
