import { createHash } from 'node:crypto';
import type { TopologyEndpoint } from '../../../model/topology/topology.ts';
import type { LabFileProblem } from '../lab-file.ts';

/** IFNAMSIZ without the trailing NUL. */
const MAX_NAME_BYTES = 15;
/** ALTIFNAMSIZ without the trailing NUL. */
const MAX_ALT_NAME_BYTES = 127;

/**
 * Returns a problem if Linux would reject the name, both as an interface name (`dev_valid_name` in net/core/dev.c) and
 * as an alternative name (altname). A name that is too long or contains a space or slash is used as an alternative
 * name.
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
  // The kernel treats the byte 0xa0 as whitespace, even inside a UTF-8 sequence.
  if (name.includes(':') || name === '.' || name === '..' || Buffer.from(name).includes(0xa0)) {
    const message = `'${name}' is not a valid interface name`;
    return { message, expected: "a name without spaces or ':'" };
  }
  if (!isAscii && bytes > MAX_NAME_BYTES) {
    const message = `the interface name '${name}' is too long: ${bytes} bytes`;
    return { message, expected: `at most ${MAX_NAME_BYTES} (IFNAMSIZ)` };
  }
  if (bytes > MAX_ALT_NAME_BYTES) {
    const message = `the interface name '${name}' is too long: ${bytes} characters`;
    return { message, expected: `at most ${MAX_ALT_NAME_BYTES} (ALTIFNAMSIZ)` };
  }
  return undefined;
}

/**
 * Returns the kernel name of an interface. As in containerlab, a name that is too long or contains a space or slash is
 * replaced by a generated name. The original name becomes the alternative name, with hyphens in place of spaces and
 * slashes. A vendor node keeps the name, because containerlab maps it by a rule of the node's kind.
 */
export function resolveInterfaceName(
  node: string,
  name: string,
  isVendor = false,
): Pick<TopologyEndpoint, 'interface' | 'altName'> {
  if (Buffer.byteLength(name) <= MAX_NAME_BYTES && !/[ /]/u.test(name)) return { interface: name };
  const digest = createHash('sha256').update(`${node}:${name}`).digest('hex');
  return { interface: isVendor ? name : `clab-${digest.slice(0, 8)}`, altName: name.replaceAll(/[ /]/gu, '-') };
}

/** Returns the commands that set an interface's alternative name. */
export function buildAltNameCommands({ interface: device, altName }: TopologyEndpoint): readonly (readonly string[])[] {
  if (altName === undefined) return [];
  return [['ip', 'link', 'property', 'add', 'dev', device, 'altname', altName]];
}
