import { basename } from 'node:path';
import { getContainerPrefix, type Topology } from '../../../model/topology/topology.ts';

/** Matches `containerlab deploy` as a command, but not in a comment or a message. */
export const DEPLOY_CALL =
  /^(?![ \t]*(?:#|echo |printf ))(?:[^"'\n]{0,200}[ \t])?(?:containerlab|clab) +(?:re)?dep(?:loy)?\b/mu;
/** A function or a variable often stands for the tool, so the tool and its subcommand can be on different lines. */
const CONTAINER_TOOL = /\b(?:docker|podman|containerlab|clab|ip netns|ip -n|nsenter)\b(?![.-])/iu;
const NODE_ACCESS = /\S[ "',]{1,4}(?:exec|cp|tools netem)\b|\bip -n |\bnsenter /u;
const CONFIGURATION =
  /\bip\b.* (?:add|set|replace) |\bvtysh\b.*(?:(?<![\w-])conf|-f|-b|<)|\bconf(?:igure)? t(?:erminal)?\b|\b(?:ifconfig|route add|sysctl .*=|docker cp|netem|(?:brctl|ovs-vsctl) add)|\bexec\b.*\.sh\b/u;
const ADDRESSING = /\bip (?:-\w+ (?:\S+ )?)?a\w* (?:add |replace |\d)|\bifconfig \S+ \d/u;
/** Captures the container and the interface, if both are written out and the script does not tolerate an error. */
const NEW_INTERFACE =
  /\bexec (?:-\w+ )*(\w[\w.-]*) (?:brctl addbr|ip link add(?: link \S+)?(?: name| dev)?) (?!(?:link|name|dev|type) )([\w.-]+)(?: [^|\n]{0,200})?$/gmu;
/** A script with both patterns of a pair causes a failure and repairs it. */
const OUTAGES = [
  [/\b(?:link set|ifconfig) .{1,80} down\b/u, /\b(?:link set|ifconfig) .{1,80} up\b/u],
  [/(?<!no )\bshutdown\b/u, /\bno .{0,80}shutdown\b/u],
  [/\bnetem\b/u, /\bqdisc del|\bnetem reset/u],
  [/\bno network /u, /(?<!no )\bnetwork [\d$]/u],
  [/tables -[AI] /u, /tables -D /u],
] as const;
const SETUP_NAME = /setup|deploy|(?<!re)start|init|conf|provision|bootstrap|(?<![a-z])(?:run|up)\b/iu;
const EXPERIMENT_NAME =
  /test|verif|valid|check|demo|(?<!de)fault|fail|break|stop|clean|destroy|down|outage|inject|restore|reset|heal|diagnos|show|attack|experiment|trigger|flap|withdraw|capture/iu;
/** Matches a shell function on one line, or up to a closing brace at the start of a line. */
const FUNCTION = /^(?:function +([\w-]+)(?: *\(\))?|([\w-]+) *\(\))\s*\{(?:.*\}[ \t]*$|[^]{0,20000}?^\})/gmu;
/** Captures the fixed start of a command name such as `configure_$1`. */
const COMPUTED_CALL = /(?:^|[;&|)]|\b(?:then|else|do) )[ \t]{0,40}"?([\w-]+)"?\$/gmu;
/** Captures the patterns of a branch of a `case` statement. */
const CASE_PATTERNS = /(?:^|;;| in )([\w"'|. \t-]{1,200})\)/gmu;

/** The likely purpose of a script, from its text and its name. */
export interface ScriptRole {
  /** It changes the nodes of this lab. */
  readonly configures: boolean;
  readonly deploys: boolean;
  /** The lab is probably incomplete without it. Other scripts may only apply a variant, such as another policy. */
  readonly isEssential: boolean;
  /** It tests, breaks or repairs a lab that is already complete. */
  readonly isExperiment: boolean;
  /** The interfaces that must not exist before it runs, as `container:name`. */
  readonly creates: readonly string[];
  /** The argument that selects this lab, if the script serves several labs. */
  readonly labArgument: string | undefined;
}

/**
 * @param ownCode the script without comments and messages
 * @param sourcedCode the same for the files that it sources
 */
export function readScriptRole(path: string, ownCode: string, sourcedCode: string, topology: Topology): ScriptRole {
  const allCode = `${sourcedCode}\n${ownCode}`;
  const code = removeUnusedFunctions(allCode);
  const namesLab = listLabNames(topology).some((name) => allCode.includes(name));
  const deploys = namesLab && DEPLOY_CALL.test(code);
  const assignsAddresses = ADDRESSING.test(code);
  const hasSetupName = SETUP_NAME.test(basename(path));
  const isEssential = deploys || assignsAddresses || hasSetupName;
  // A script such as setup-failover.sh is named after the subject of its lab.
  const hasExperimentName = EXPERIMENT_NAME.test(path) && !((hasSetupName || deploys) && assignsAddresses);
  const showsOutage = OUTAGES.some(
    ([cause, repair]) => cause.test(code) && repair.test(code.slice(code.search(cause))),
  );
  return {
    configures:
      namesLab &&
      CONTAINER_TOOL.test(allCode) &&
      NODE_ACCESS.test(code) &&
      code.split('\n').some((line) => CONFIGURATION.test(line.slice(0, 500))),
    deploys,
    labArgument: findLabArgument(ownCode, topology),
    isEssential,
    isExperiment: hasExperimentName || (showsOutage && !isEssential),
    creates: /\blink del|\bdelbr /u.test(code)
      ? []
      : [...code.matchAll(NEW_INTERFACE)].map((match) => match.slice(1).join(':')),
  };
}

/** Finds the name of the lab or of its file in a `case` statement on the script's first argument. */
function findLabArgument(code: string, { name, file }: Topology): string | undefined {
  const main = code.replaceAll(FUNCTION, '');
  const variables = ['1', ...[...main.matchAll(/\b(\w+)="?\$\{?1\b/gu)].map((match) => match[1])];
  const patterns = [...main.matchAll(/\bcase "?\$\{?(\w+)\b([^]{0,20000}?)\besac\b/gu)]
    .flatMap(([, variable, body = '']) => (variables.includes(variable) ? [...body.matchAll(CASE_PATTERNS)] : []))
    .flatMap(([, list = '']) => list.match(/[\w.-]+/gu) ?? []);
  // These are subcommands, and a lab may be named like another one, such as 'test'.
  if (patterns.some((each) => /^(?:up|start|deploy|setup)$/u.test(each))) return undefined;
  return [basename(file).replace(/(?:\.clab)?\.ya?ml$/u, ''), name].find((each) => patterns.includes(each));
}

function listLabNames(topology: Topology): readonly string[] {
  const { name, file, nodes } = topology;
  const prefix = getContainerPrefix(topology);
  if (prefix === '') return [basename(file), ...nodes.map((node) => node.name)];
  const values = [name, prefix.slice(0, -1)];
  return [basename(file), prefix, ...values.flatMap((each) => [`"${each}"`, `'${each}'`, `=${each}\n`, `:-${each}}`])];
}

/** A library of functions does nothing by itself, and a script that sources it may use only a part of it. */
function removeUnusedFunctions(code: string): string {
  const functions = new Map([...code.matchAll(FUNCTION)].map((match) => [match[1] ?? match[2], match[0]]));
  const used = new Set([code.replaceAll(FUNCTION, '')]);
  for (const part of used) {
    for (const word of part.match(/[\w-]+/gu) ?? []) used.add(functions.get(word) ?? '');
    for (const [, prefix = ''] of part.matchAll(COMPUTED_CALL)) {
      for (const [name, body] of functions) if (name?.startsWith(prefix) === true) used.add(body);
    }
  }
  return [...used].join('\n');
}
