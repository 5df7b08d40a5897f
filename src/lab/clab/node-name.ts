import type { LabFile } from './lab-file.ts';

const RESERVED = ['host', 'mgmt-net', 'macvlan'];
/** sethostname(2) takes 64 bytes; names also become file and directory names */
const LONGEST_NAME = 63;

/** What containerlab, its links and the kernel take for a name. */
export function checkNodeName(file: LabFile, name: string): void {
  const refuse = (message: string, expected?: string): void => {
    file.complain(['topology', 'nodes', name], { message, ...(expected && { expected }) }, 'key');
  };
  if (RESERVED.includes(name.toLowerCase())) {
    refuse(`'${name}' is reserved for link endpoints and cannot be a node name`);
  } else if (name.includes('|')) {
    refuse(`'${name}': a bridge inside another node's namespace is not supported`);
  } else if (!/^[a-zA-Z0-9][a-zA-Z0-9._-]*$/.test(name)) {
    refuse(
      `'${name}' is not a valid node name`,
      "a letter or digit, followed by letters, digits, '.', '_' or '-'",
    );
  } else if (name.length > LONGEST_NAME) {
    refuse(
      `the node name '${name}' is too long: ${String(name.length)} characters`,
      `at most ${String(LONGEST_NAME)}`,
    );
  }
}
