import { collectCommandResult, spawnInCurrentNamespaces } from '../../../base/linux/process/spawn.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';
import { getContainerPrefix } from '../../../model/topology/topology.ts';
import { containerlabStandIn } from './containerlab-stand-in.ts';
import { dockerStandIn } from './docker-stand-in.ts';
import { isQuery } from '../shell/is-query.ts';
import type { NodeCommand } from './node-commands.ts';
import { parseOptions, UnsupportedCallError } from './parse-options.ts';
import {
  findContainer,
  FIRST_CONTAINER_PID,
  isHostBridge,
  listContainers,
  runInNode,
  seemsDeployed,
  SUCCESS,
  type ScriptedLab,
  type StandIn,
} from './scripted-lab.ts';
import { OVERFLOW, type StandInCall, type StandInReply } from './stand-in-server.ts';

/** The directory of the stand-ins. It comes first in a script's PATH. */
export const STAND_IN_DIRECTORY = '/opt/chaos/bin';

/** The name under which bash reports a missing program. */
export const MISSING_PROGRAM = 'chaos-missing-program';

/** The name under which bash reports that a script waits for the user's answer. */
export const QUESTION = 'chaos-question';

/** Scripts run as root. */
const sudo: StandIn = (words) => {
  const { operands } = parseOptions(words, 'preserve-env|E non-interactive|n set-home|H validate|v stdin|S', true);
  return operands.length === 0
    ? SUCCESS
    : runWrapped(
        ['env', '--', ...operands],
        operands.find((word) => !word.includes('=')),
      );
};

/** For a program that starts another one after its options and a duration. */
const wrapper: StandIn = (words, { argv: [name = ''] }) =>
  runWrapped(
    [`/usr/bin/${name}`, ...words],
    words.find((word) => !/^(?:-|[\d.]+[smhd]?$|[A-Z]+$)/u.test(word)),
  );

/** Bash does not notice that the program which a wrapper starts is missing. */
function runWrapped(argv: readonly string[], program = 'true'): StandInReply {
  const name = formatShellCommand([program]);
  return {
    shellCode: `exec 9<&-; type -P ${name} >/dev/null || exec ${STAND_IN_DIRECTORY}/${MISSING_PROGRAM} ${name}; exec ${formatShellCommand(argv)}`,
  };
}

/** containerlab names each node's network namespace after its container. */
const ip: StandIn = (words, call, lab) => {
  const [first = '', second = '', third = ''] = words;
  if (first === 'netns' && second === 'exec') return runInNetns(third, words.slice(3), call, lab);
  if (first === 'netns' && /^(?:l\w*|show|)$/u.test(second)) {
    const names = seemsDeployed(lab) ? listContainers(lab).map(({ name }) => name) : [];
    return { code: 0, stdout: names.map((name) => `${getContainerPrefix(lab.lab.topology)}${name}\n`).join('') };
  }
  if (first === '-n' || first === '-netns') return runInNetns(second, ['ip', ...words.slice(2)], call, lab);
  return machineNetwork(words, call, lab);
};

const nsenter: StandIn = (words, call, lab) => {
  const { values, operands } = parseOptions(words, 'target|t= net|n', true);
  const index = Number(values.get('target')?.at(-1)) - FIRST_CONTAINER_PID;
  const node = listContainers(lab)[index];
  if (node === undefined || !values.has('net')) {
    throw new UnsupportedCallError('chaos supports only nsenter -t PID -n, with a PID from docker inspect');
  }
  return runInNetns(getContainerPrefix(lab.lab.topology) + node.name, operands, call, lab);
};

const controlService: StandIn = (words) => {
  if (words.some((word) => /^(?:docker|containerd)(?:\.service)?$/u.test(word))) return SUCCESS;
  throw new UnsupportedCallError("the machine's services are not part of the lab");
};

/** Without this, a script would carry on after it has failed to download a file or to configure a node through its API. */
const useNetwork: StandIn = () => {
  throw new UnsupportedCallError('a setup script has no network; it reaches the nodes through docker exec');
};

/** Runs one of the script's programs in a node's network namespace. */
async function runInNetns(
  container: string,
  argv: readonly string[],
  call: StandInCall,
  lab: ScriptedLab,
): Promise<StandInReply> {
  const node = findContainer(container, lab);
  if (node === undefined) return SUCCESS;
  const run: NodeCommand['run'] = (hooks) => {
    const spawn = (): ReturnType<typeof spawnInCurrentNamespaces> =>
      spawnInCurrentNamespaces({}, argv, { cwd: call.directory });
    const child = lab.scriptNode.runInNamespaces(() => node.inNet(spawn));
    return collectCommandResult(child, argv, hooks);
  };
  return runInNode({ node, argv, run }, lab, call);
}

/** For a program that configures the machine's network. chaos creates the bridges of `kind: bridge` nodes itself. */
const machineNetwork: StandIn = (words, { argv }, { lab }) => {
  const bridges = lab.topology.nodes.filter(isHostBridge).map(({ name }) => name);
  const others = words.filter((word) => !bridges.includes(word));
  const isBridgeCommand = others.length < words.length && others.every((word) => BRIDGE_WORD.test(word));
  if (isBridgeCommand || isQuery(argv)) return SUCCESS;
  throw new UnsupportedCallError("this configures the machine's network, which is not part of the lab");
};

const BRIDGE_WORD =
  /^(?:link|l|add|del|delete|set|name|dev|type|bridge|up|down|(?:add|del)-?br|--(?:may-exist|if-exists))$/u;

/** The programs that chaos imitates for setup scripts, by name. */
export const STAND_INS: Readonly<Record<string, StandIn>> = {
  docker: dockerStandIn,
  podman: dockerStandIn,
  containerlab: containerlabStandIn,
  clab: containerlabStandIn,
  sudo,
  timeout: wrapper,
  nohup: wrapper,
  ip,
  nsenter,
  systemctl: controlService,
  service: controlService,
  ...Object.fromEntries(['curl', 'wget', 'nc'].map((name) => [name, useNetwork])),
  ...Object.fromEntries(['tc', 'bridge', 'brctl', 'ovs-vsctl'].map((name) => [name, machineNetwork])),
  // The kernel has its modules already, and there is no terminal.
  ...Object.fromEntries(['modprobe', 'clear', 'tput'].map((name) => [name, () => SUCCESS])),
  [OVERFLOW]: () => {
    throw new UnsupportedCallError('a command printed over 64 MiB more than the script had read');
  },
  [QUESTION]: () => {
    throw new UnsupportedCallError('nobody can answer a question; use a script that pipes the answer into this one');
  },
  [MISSING_PROGRAM]: () => {
    throw new UnsupportedCallError('the image linux, in which setup scripts run, does not have this program');
  },
};
