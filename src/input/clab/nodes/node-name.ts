import type { IgnoredSetting, TopologyNode } from '../../../model/topology/topology.ts';
import type { LabFile } from '../lab-file.ts';

const RESERVED_NAMES = ['host', 'mgmt-net', 'macvlan'];
/** sethostname(2) accepts 64 bytes. Node names are also used as file and directory names. */
const MAX_NAME_LENGTH = 63;

/** Checks that containerlab, the link syntax and the kernel all accept the name. */
export function checkNodeName(file: LabFile, name: string): void {
  const reject = (message: string, expected?: string): void => {
    file.reportProblem(['topology', 'nodes', name], { message, ...(expected && { expected }) }, 'key');
  };
  if (RESERVED_NAMES.includes(name.toLowerCase())) {
    reject(`'${name}' is reserved for link endpoints and cannot be a node name`);
  } else if (name.includes('|')) {
    reject(`'${name}': a bridge inside another node's namespace is not supported`);
  } else if (!/^[a-zA-Z0-9][a-zA-Z0-9._-]*$/.test(name)) {
    reject(`'${name}' is not a valid node name`, "a letter or digit, followed by letters, digits, '.', '_' or '-'");
  } else if (name.length > MAX_NAME_LENGTH) {
    reject(`the node name '${name}' is too long: ${name.length} characters`, `at most ${MAX_NAME_LENGTH}`);
  }
}

/** Matches the names that inet_aton(3) reads as an IPv4 address, such as 1, 0x10 or 127.1. They are never looked up. */
const NUMERIC_NAME = /^(?:0x[\da-f]+|\d+)(?:\.(?:0x[\da-f]+|\d+)){0,3}$/iu;

/**
 * Checks the names in a lab whose nodes find each other through /etc/hosts. Rejects names that would lead to the wrong
 * node, and returns notices for names that lead nowhere.
 */
export function checkHostNames(file: LabFile, nodes: readonly TopologyNode[]): readonly IgnoredSetting[] {
  if (nodes.every(({ addresses }) => addresses === undefined)) return [];
  const seen = new Map([['localhost', 'localhost']]);
  return nodes.flatMap(({ name, settings, position }): IgnoredSetting[] => {
    const reject = (message: string): void =>
      file.reportProblem(['topology', 'nodes', name], { message, expected: 'another node name' }, 'key');
    const other = seen.get(name.toLowerCase());
    seen.set(name.toLowerCase(), name);
    if (other !== undefined) reject(`the name '${name}' would resolve to the same address as '${other}'`);
    // Other numbers, such as 1 for 0.0.0.1, reach no node.
    else if (NUMERIC_NAME.test(name) && (name.includes('.') || Number(name) === 0))
      reject(`programs would read the name '${name}' as an IP address`);
    if (![name, settings?.hostname ?? name].some((each) => NUMERIC_NAME.test(each))) return [];
    const message = 'programs read a numeric name as an IP address, so they cannot reach this node by that name';
    return [{ node: name, key: 'hostname', message, position }];
  });
}
