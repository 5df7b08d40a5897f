import type { TopologyNode } from '../lab/topology.ts';
import { isDefaultCommand } from './public-images.ts';

const REDIS_SERVER = /\bredis-server\b/;
const INSTALLED_REDIS_SERVER = /^(?:\/usr\/bin\/)?redis-server$/;
/** The built-in image writes its variables and `protected-mode no` to these files. */
const GENERATED_REDIS_FILES = ['/etc/redis/redis.conf', '/etc/redis/sentinel.conf'];

/** How a Redis server that a node's `cmd` starts differs from the server that the built-in image starts. */
export interface RedisCommand {
  /** The server reads a configuration file that the built-in image generates from its variables. */
  readonly readsVariables: boolean;
  /** The server rejects remote clients, which is Debian's default without a password. */
  readonly isProtected: boolean;
}

/**
 * Returns undefined unless the node has a `cmd` and starts Redis directly.
 * @param texts The node's commands, and the bound files that they name.
 * @param bound The node's bound files, by path.
 */
export function analyzeRedisCommand(
  { settings }: TopologyNode,
  texts: readonly string[],
  bound: ReadonlyMap<string, string>,
): RedisCommand | undefined {
  const { command = [] } = settings ?? {};
  const [program] = command;
  if (program === undefined || !texts.some((text) => REDIS_SERVER.test(text))) return undefined;
  // The built-in image starts as usual when the program of a default command is missing.
  if (isDefaultCommand('redis', command) && !INSTALLED_REDIS_SERVER.test(program)) return undefined;
  const readsVariables = GENERATED_REDIS_FILES.some(
    (path) => !bound.has(path) && texts.some((text) => text.includes(path)),
  );
  const isConfigured = texts.some((text) =>
    /(?:^\s*|--)(?:protected-mode|requirepass)\s|--sentinel\b/m.test(text),
  );
  return { readsVariables, isProtected: !readsVariables && !isConfigured };
}
