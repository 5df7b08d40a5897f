import { ChaosError } from '../../base/errors/chaos-error.ts';
import { SystemCallError } from '../../base/linux/syscall/libc.ts';

export interface PortRange {
  readonly first: number;
  readonly count: number;
}

/** The number of ports to try. Another probe or a program in the node may already use some of them. */
const MAX_ATTEMPTS = 100;

/** Returns the ports to try, starting at the port that `hash` selects. */
export function listCandidatePorts(hash: number, { first, count }: PortRange): readonly number[] {
  return Array.from({ length: MAX_ATTEMPTS }, (_, i) => first + ((hash + i) % count));
}

/** Calls `bind` with each port until one is free in `node`, and returns its result. */
export function bindFreePort<T>(node: string, ports: readonly number[], bind: (port: number) => T): T {
  for (const port of ports) {
    try {
      return bind(port);
    } catch (error) {
      if (!(error instanceof SystemCallError) || error.code !== 'EADDRINUSE') throw error;
    }
  }
  throw new ChaosError('lab-failed', `a probe needs port ${ports[0]!} on ${node}, but the port is in use`, {
    hint: 'set a different port in the probe',
  });
}
