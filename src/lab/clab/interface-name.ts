import { createHash } from 'node:crypto';
import type { TopologyEndpoint } from '../topology.ts';
import type { LabFileProblem } from './lab-file.ts';

/** IFNAMSIZ without the NUL at its end; the kernel counts bytes */
const MAX_NAME_BYTES = 15;
/** ALTIFNAMSIZ, likewise */
const MAX_ALT_NAME_BYTES = 127;

/**
 * Why nothing can be called so: neither an interface (dev_valid_name in net/core/dev.c) nor, where a name is too long for
 * one or has a blank or a slash, an alternative name.
 */
export function validateInterfaceName(name: string): LabFileProblem | undefined {
  const bytes = Buffer.byteLength(name);
  const isAscii = /^[ -~]*$/u.test(name);
  if (/[\p{Cc}\u2028\u2029]/u.test(name)) {
    return { message: 'an interface name cannot contain control characters' };
  }
  if (name.includes('%')) {
    const message = `'${name}' is not a valid interface name: the kernel replaces %d with a number`;
    return { message, expected: "a name without '%'" };
  }
  // a byte of it is a blank to the kernel
  if (name.includes(':') || name === '.' || name === '..' || hasNonBreakingSpaceByte(name)) {
    const message = `'${name}' is not a valid interface name`;
    return { message, expected: "a name without spaces or ':'" };
  }
  if (!isAscii && bytes > MAX_NAME_BYTES) {
    const message = `the interface name '${name}' is too long: ${String(bytes)} bytes`;
    return { message, expected: `at most ${String(MAX_NAME_BYTES)} (IFNAMSIZ)` };
  }
  if (bytes > MAX_ALT_NAME_BYTES) {
    const message = `the interface name '${name}' is too long: ${String(bytes)} characters`;
    return { message, expected: `at most ${String(MAX_ALT_NAME_BYTES)} (ALTIFNAMSIZ)` };
  }
  return undefined;
}

function hasNonBreakingSpaceByte(name: string): boolean {
  return !/^[ -~]*$/u.test(name) && Buffer.from(name).includes(0xa0);
}

/**
 * What an interface is called. One with too long a name, a blank or a slash gets another, and its own as an alternative
 * name with hyphens, as under containerlab: `ip` finds it by both.
 */
export function resolveInterfaceName(
  node: string,
  name: string,
): Pick<TopologyEndpoint, 'interface' | 'altName'> {
  if (Buffer.byteLength(name) <= MAX_NAME_BYTES && !/[ /]/u.test(name)) return { interface: name };
  const digest = createHash('sha256').update(`${node}:${name}`).digest('hex');
  return { interface: `clab-${digest.slice(0, 8)}`, altName: name.replaceAll(/[ /]/gu, '-') };
}

/** The commands that give an interface its alternative name. */
export function altNameCommands({
  interface: device,
  altName,
}: TopologyEndpoint): readonly (readonly string[])[] {
  if (altName === undefined) return [];
  return [['ip', 'link', 'property', 'add', 'dev', device, 'altname', altName]];
}
