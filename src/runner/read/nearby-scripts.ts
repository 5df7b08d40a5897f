import { statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { joinFirst } from '../../collections/lists.ts';
import { formatShellCommand } from '../../lab/shell/shlex.ts';
import { getContainerPrefix, SETUP_HINT_KEY, type IgnoredSetting, type Topology } from '../../lab/topology.ts';
import { readOrDefault } from '../../linux/fs/read-or-default.ts';
import { readNormalizedText } from '../bound/bound-files.ts';
import { listNames } from './script-files.ts';

const MAX_SCRIPT_BYTES = 2 ** 20;
const MAX_LISTED_SCRIPTS = 5;
const EXEC_CALL = /\b(?:docker|podman|containerlab|clab|ip netns)\W+(?:exec|cp|tools netem)\b|\bip -n /iu;
const CONFIGURATION =
  /\bip\b.* (?:add|set|replace) |\bvtysh\b.*(?:conf|-f|-b|<)|\b(?:ifconfig|route add|sysctl|docker cp|netem)\b|\bexec\b.*\.sh\b/u;
const SETUP_NAME = /setup|deploy|start|run|init|conf|up\b/iu;
const EXPERIMENT_NAME = /test|verify|valid|check|demo|fault|fail|break|stop|clean|destroy|down/iu;

interface NearbyScript {
  /** The path from the lab file's directory. */
  readonly path: string;
  /** The text without comments and messages. */
  readonly code: string;
}

/** Returns a notice if scripts near the lab file seem to configure the lab's containers, and chaos does not run them. */
export function suggestSetupScript(topology: Topology): readonly IgnoredSetting[] {
  const { file, setup } = topology;
  const scripts = listScripts(dirname(file)).map((path) => ({
    path,
    code: readShellScript(join(dirname(file), path)).replaceAll(/^[ \t]*(?:#|echo [^|\n]*$).*/gmu, ''),
  }));
  const configuring = scripts.filter((script) => configuresLab(script, topology));
  const listCovered = (caller: NearbyScript): readonly NearbyScript[] =>
    configuring.filter((script) => script === caller || caller.code.includes(basename(script.path)));
  const toNotice = (message: string): IgnoredSetting => ({
    key: SETUP_HINT_KEY,
    message,
    position: { file, line: 1, column: 1 },
  });
  const listOthers = (chosen: readonly NearbyScript[]): readonly string[] => {
    const covered = new Set(chosen.flatMap(listCovered));
    return configuring.filter((script) => !covered.has(script) && !isExperiment(script)).map(({ path }) => path);
  };
  if (setup !== undefined) {
    const others = listOthers(scripts.filter(({ path }) => setup.scripts.some(({ name }) => name === path)));
    const list = joinFirst(others, MAX_LISTED_SCRIPTS);
    return others.length === 0
      ? []
      : [
          toNotice(
            `chaos does not run ${list}, which may also configure this lab. To run more scripts, list them in 'setup', or repeat --setup`,
          ),
        ];
  }
  // A wrapper that deploys the lab and calls the other scripts knows their order.
  const score = (script: NearbyScript): number =>
    isExperiment(script) ? 0 : listCovered(script).length + Number(SETUP_NAME.test(basename(script.path))) / 2;
  const [best] = scripts
    .filter(
      (script) =>
        configuring.includes(script) || (script.code.includes(basename(file)) && listCovered(script).length > 0),
    )
    .toSorted((a, b) => score(b) - score(a));
  if (best === undefined) return [];
  const script = formatShellCommand([best.path]);
  const others = listOthers([best]);
  const more = others.length === 0 ? '' : `. The lab may also need ${joinFirst(others, MAX_LISTED_SCRIPTS)}`;
  return [
    toNotice(
      `${best.path} seems to configure this lab, but chaos does not run it. To run it, add 'setup: ${script}' to the scenario's 'lab', or use --setup ${script} with a lab file${more}`,
    ),
  ];
}

function isExperiment({ path }: NearbyScript): boolean {
  return EXPERIMENT_NAME.test(basename(path));
}

function configuresLab({ code }: NearbyScript, topology: Topology): boolean {
  const { name, file, nodes } = topology;
  const prefix = getContainerPrefix(topology);
  const names = [
    basename(file),
    ...(prefix === '' ? nodes.map((node) => node.name) : [prefix, `"${name}"`, `=${name}\n`]),
  ];
  return (
    EXEC_CALL.test(code) &&
    code.split('\n').some((line) => CONFIGURATION.test(line.slice(0, 500))) &&
    names.some((each) => code.includes(each))
  );
}

/** Lists the scripts near a lab file, as paths from its directory. */
export function listScripts(labDirectory: string): readonly string[] {
  const below = listNames(labDirectory).filter((name) => !/^(?:\.|clab-|node_modules$)/u.test(name));
  const paths = [
    '.',
    ...below.slice(0, 50),
    ...listNames(join(labDirectory, 'scripts'))
      .slice(0, 50)
      .map((name) => join('scripts', name)),
    '..',
    ...(below.includes('scripts') || basename(labDirectory) === 'scripts' ? [] : ['../scripts']),
  ].flatMap((directory) => listNames(join(labDirectory, directory)).map((name) => join(directory, name)));
  const isScript = (name: string): boolean =>
    /\.(?:ba)?sh$/u.test(name) || /^(?:setup|deploy|configure)[\w-]*(?:\.py)?$/u.test(name);
  return paths.filter((path) => isScript(basename(path)));
}

export function readShellScript(path: string): string {
  return readOrDefault('', () =>
    isFile(path) && statSync(path).size <= MAX_SCRIPT_BYTES ? readNormalizedText(path) : '',
  );
}

export function isFile(path: string): boolean {
  return readOrDefault(false, () => statSync(path).isFile());
}
