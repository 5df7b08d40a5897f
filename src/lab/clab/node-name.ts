import type { LabFile } from './lab-file.ts';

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
