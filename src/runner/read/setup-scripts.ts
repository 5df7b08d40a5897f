import { statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { unique } from '../../collections/lists.ts';
import { ChaosError, errorMessage } from '../../errors/chaos-error.ts';
import { splitCommand } from '../../lab/shlex.ts';
import {
  getContainerPrefix,
  SETUP_HINT_KEY,
  type IgnoredSetting,
  type LabSetup,
  type Topology,
} from '../../lab/topology.ts';
import { exists, readOrDefault } from '../../linux/fs/read-or-default.ts';
import { readTextFile } from '../../linux/fs/text-file.ts';
import { formatShellCommand } from '../../report/format-values.ts';
import { suggestName } from '../../scenario/suggest-name.ts';
import { isAtOrBelow } from '../../service/disks.ts';
import { formatHostPath, readNormalizedText } from '../bound/bound-files.ts';
import { LabOptionError } from '../../lab/clab/lab-option-error.ts';
import { listNames, listScriptFiles } from './script-files.ts';
import { withScriptedCommands } from './scripted-commands.ts';

/** Where the script's node has the directory that contains both the lab file and the scripts. */
const ROOT_IN_NODE = '/lab';
const MAX_SCRIPT_BYTES = 2 ** 20;

interface ScriptFile {
  readonly path: string;
  /** The NAME=VALUE words before the path. */
  readonly variables: readonly string[];
  readonly args: readonly string[];
  readonly text: string;
}

/**
 * Adds the scripts that configure a lab, and the node in which they run.
 * @param commands paths from the lab file's directory, with arguments
 * @throws LabOptionError
 */
export function withSetupScripts(topology: Topology, commands: readonly string[]): Topology {
  if (commands.length === 0) return topology;
  const labDirectory = resolve(dirname(topology.file));
  const scripts = commands.map((command, index) => readScript(command, index, labDirectory));
  const directories = unique([labDirectory, ...scripts.map(({ path }) => dirname(path))]);
  const text = scripts.map((script) => [script.path, ...script.args, script.text].join(' ')).join('\n');
  const files = unique([...scripts.map(({ path }) => path), ...listScriptFiles(directories, text)]).sort();
  const root = findCommonDirectory([...directories, ...files.map((path) => dirname(path))]);
  const toNodePath = (path: string): string => join(ROOT_IN_NODE, relative(root, path));
  let name = 'setup-script';
  while (topology.nodes.some((node) => node.name === name)) name += '_';
  const shared = [topology.file, ...topology.nodes.flatMap(({ binds }) => binds.map(({ source }) => source))];
  const setup: LabSetup = {
    labFileName: basename(topology.file),
    sharedPaths: unique(shared.map((path) => resolve(path)))
      .filter((path) => isAtOrBelow(path, root))
      .map(toNodePath),
    scripts: scripts.map((script) => ({
      name: relative(labDirectory, script.path),
      argv: ['env', ...script.variables, ...getInterpreter(script.text), toNodePath(script.path), ...script.args],
      directory: toNodePath(chooseWorkingDirectory(script, labDirectory)),
    })),
    node: {
      ...{
        name,
        kind: 'linux',
        image: 'chaos/linux',
        mappedImage: 'linux',
        exec: [],
        env: {},
        labels: {},
        sysctls: {},
      },
      binds: files.map((source) => ({ source, target: toNodePath(source), readOnly: false })),
      position: { file: topology.file, line: 1, column: 1 },
    },
  };
  return { ...topology, setup, nodes: withScriptedCommands(topology.nodes, readWithCalledScripts(scripts, files)) };
}

/** Returns the text of the scripts, and of the shell scripts that they name. */
function readWithCalledScripts(scripts: readonly ScriptFile[], files: readonly string[]): string {
  const text = scripts.map((script) => script.text).join('\n');
  const words = new Set(text.replaceAll(/^\s*(?:#|echo ).*/gmu, '').match(/[\w.-]+/gu));
  const called = files.filter(
    (path) => path.endsWith('.sh') && words.has(basename(path)) && !scripts.some((script) => script.path === path),
  );
  return [text, ...called.map(readShellScript)].join('\n');
}

function readShellScript(path: string): string {
  return readOrDefault('', () =>
    isFile(path) && statSync(path).size <= MAX_SCRIPT_BYTES ? readNormalizedText(path) : '',
  );
}

function readScript(command: string, index: number, labDirectory: string): ScriptFile {
  try {
    const words = isFile(resolve(labDirectory, command)) ? [command] : splitCommand(command);
    const variables = words.slice(
      0,
      words.findIndex((word) => !/^\w+=/u.test(word)),
    );
    const [name = '', ...args] = words.slice(variables.length);
    const path = findScript(name, labDirectory);
    return { path, variables, args, text: readTextFile(path, { label: 'the setup script' }) };
  } catch (error) {
    throw new LabOptionError('setup', index, errorMessage(error), error instanceof ChaosError ? error.hint : undefined);
  }
}

/** Also accepts `lab/setup.sh` for a lab in the directory `lab`, which is how a shell completes the path. */
function findScript(name: string, labDirectory: string): string {
  const parts = name.replace(/^(?:\.\.?\/)+/u, '').split('/');
  const depth = parts.findLastIndex((_, end) => labDirectory.endsWith(`/${parts.slice(0, end).join('/')}`));
  const candidates = [name, ...(depth > 0 ? [parts.slice(depth).join('/')] : [])];
  const path = candidates.map((each) => resolve(labDirectory, each)).find(isFile);
  if (path !== undefined) return path;
  const near = isFile(name) ? relative(labDirectory, name) : suggestName(name, listScripts(labDirectory));
  throw new ChaosError('not-found', `the setup script ${formatHostPath(resolve(labDirectory, name))} is not a file`, {
    hint:
      near === undefined
        ? "give the script's path from the directory of the lab file, and then its arguments"
        : `did you mean ${near}?`,
  });
}

function isFile(path: string): boolean {
  return readOrDefault(false, () => statSync(path).isFile());
}

/** The interpreter is named, because a checkout may have lost the script's execute permission. */
function getInterpreter(text: string): readonly string[] {
  const [program = 'bash', ...options] = /^#!(.*)/u.exec(text)?.[1]?.match(/\S+/gu) ?? [];
  // Bash reports missing programs, and is the `sh` of many systems.
  return [...(basename(program) === 'env' ? [] : [basename(program)]), ...options.filter((word) => word !== '-S')].map(
    (word) => (word === 'sh' ? 'bash' : word === 'python' ? 'python3' : word),
  );
}

/** A script does not say where it must be started. This takes the directory in which most of its paths exist. */
function chooseWorkingDirectory({ path, text }: ScriptFile, labDirectory: string): string {
  const paths = unique(text.match(/(?<![\w./$}-])[\w.][\w./-]*\w/gu) ?? []).filter((word) => /[./]/u.test(word));
  const count = (directory: string): number => paths.filter((each) => exists(join(directory, each))).length;
  const candidates = [findCommonDirectory([labDirectory, dirname(path)]), dirname(path), labDirectory];
  return unique(candidates).reduce((best, next) => (count(next) > count(best) ? next : best));
}

function findCommonDirectory([first = '/', ...others]: readonly string[]): string {
  let common = first;
  while (common !== '/' && !others.every((path) => isAtOrBelow(path, common))) common = dirname(common);
  return common;
}

/** Lists the shell scripts near a lab file, as paths from its directory. */
function listScripts(labDirectory: string): readonly string[] {
  const below = listNames(labDirectory).filter((name) => !/^(?:\.|clab-|node_modules$)/u.test(name));
  return ['.', ...below.slice(0, 50), '..', '../scripts']
    .flatMap((directory) => listNames(join(labDirectory, directory)).map((name) => join(directory, name)))
    .filter((path) => /\.(?:ba)?sh$/u.test(path));
}

const EXEC_CALL = /\b(?:docker|containerlab|clab|ip netns) +exec\b|\bdocker +cp\b/u;
const CONFIGURATION =
  /\bip\b.* (?:add|set|replace) |\bvtysh\b.*(?:conf|-f|-b|<)|\b(?:ifconfig|route add|sysctl|docker cp)\b|\bexec\b.*\.sh\b/u;
const SETUP_NAME = /setup|deploy|start|run|init|conf|up\b/iu;

/** Returns a notice if a script near the lab file seems to configure the lab's containers. */
export function suggestSetupScript(topology: Topology): readonly IgnoredSetting[] {
  const { name, file, nodes } = topology;
  const containerPrefix = getContainerPrefix(topology);
  const labDirectory = dirname(file);
  const names = [
    basename(file),
    ...(containerPrefix === '' ? nodes.map((node) => node.name) : [containerPrefix, `"${name}"`, `=${name}\n`]),
  ];
  const scripts = listScripts(labDirectory).filter((script) => {
    const text = readShellScript(join(labDirectory, script));
    return (
      EXEC_CALL.test(text) &&
      text.split('\n').some((line) => CONFIGURATION.test(line.slice(0, 500))) &&
      names.some((each) => text.includes(each))
    );
  });
  const [best, ...others] = scripts.toSorted(
    (a, b) => Number(SETUP_NAME.test(basename(b))) - Number(SETUP_NAME.test(basename(a))),
  );
  if (best === undefined) return [];
  const script = formatShellCommand([best]);
  const more = others.length === 0 ? '' : `. Other such scripts: ${others.slice(0, 5).join(', ')}`;
  const message = `${best} seems to configure this lab, but chaos does not run it. To run it, add 'setup: ${script}' to the scenario's 'lab', or use --setup ${script} with a lab file${more}`;
  return [{ key: SETUP_HINT_KEY, message, position: { file, line: 1, column: 1 } }];
}
