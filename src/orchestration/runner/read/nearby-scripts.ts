import { statSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { joinFirst, unique } from '../../../base/collections/lists.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';
import { SETUP_HINT_KEY, type IgnoredSetting, type Topology } from '../../../model/topology/topology.ts';
import { listDirectory } from '../../../base/linux/fs/list-directory.ts';
import { readOrDefault, isFile } from '../../../base/linux/fs/read-or-default.ts';
import { readNormalizedText } from '../bound/bound-files.ts';
import { readScriptRole, type ScriptRole } from './script-role.ts';

const MAX_SCRIPT_BYTES = 2 ** 20;
const MAX_LISTED_SCRIPTS = 5;
const MAX_SETUP_CHOICES = 4;
const MAX_SOURCED_FILES = 20;
const SOURCE_LINE = /(?:^|&&|;)[ \t]*(?:source|\.) .{0,200}/gmu;

/** A script that configures the lab, by itself or through the scripts that it calls. */
interface SetupScript extends ScriptRole {
  /** The path from the lab file's directory. */
  readonly path: string;
  /** The configuring scripts that it runs, which may include itself. */
  readonly covered: readonly string[];
}

/** Returns a notice if scripts near the lab file seem to configure the lab's containers, and chaos does not run them. */
export function suggestSetupScript(topology: Topology): readonly IgnoredSetting[] {
  const { file, setup } = topology;
  const scripts = findSetupScripts(topology);
  const [best] = scripts;
  if (best === undefined) return [];
  const toNotice = (...sentences: readonly string[]): readonly IgnoredSetting[] => {
    const message = sentences.filter((sentence) => sentence !== '').join('. ');
    return message === '' ? [] : [{ key: SETUP_HINT_KEY, message, position: { file, line: 1, column: 1 } }];
  };
  const chosen = setup?.scripts.map(({ name }) => name) ?? [best.path];
  const describe = (list: readonly SetupScript[]): string =>
    joinFirst(
      list.map(({ path }) => path),
      MAX_LISTED_SCRIPTS,
    );
  const uncovered = listUncovered(scripts, chosen);
  const running = scripts.filter(({ path }) => chosen.includes(path));
  const alternatives = uncovered.filter((script) => running.some((each) => areAlternatives(each, script)));
  const others = describe(uncovered.filter((script) => !alternatives.includes(script)));
  const instead =
    alternatives.length === 0
      ? ''
      : `chaos also found alternative setup scripts, which create the same interfaces: ${describe(alternatives)}`;
  if (setup !== undefined) {
    return toNotice(
      others &&
        `chaos does not run ${others}, which may also configure this lab. To run more scripts, list them in 'setup', or repeat --setup`,
      instead,
    );
  }
  const script = formatShellCommand([toCommand(best)]);
  const more = others === '' ? '' : `. The lab may also need ${others}`;
  return toNotice(
    `${best.path} seems to configure this lab, but chaos does not run it. To run it, add 'setup: ${script}' to the scenario's 'lab', or use --setup ${script} with a lab file${more}`,
    instead,
  );
}

/**
 * Lists the values of `setup` that are worth a try, with the most likely one first. A wrapper may need something that
 * chaos cannot imitate, so its parts follow it. A script that may be optional comes after the lab without scripts.
 */
export function listSetupChoices(topology: Topology): readonly (readonly string[])[] {
  const scripts = findSetupScripts(topology);
  const commands = new Map(scripts.map((script) => [script.path, toCommand(script)]));
  return listPathChoices(scripts).map((paths) => paths.map((path) => commands.get(path) ?? path));
}

function toCommand({ path, labArgument }: SetupScript): string {
  return labArgument === undefined ? path : formatShellCommand([path, labArgument]);
}

function listPathChoices(scripts: readonly SetupScript[]): readonly (readonly string[])[] {
  const essential = scripts.filter(({ isEssential }) => isEssential);
  const [best] = essential;
  if (best === undefined) return [[], ...scripts.slice(0, 1).map(({ path }) => [path])];
  const parts = essential
    .filter(({ path, covered, deploys }) => !deploys && covered.every((each) => each === path))
    .sort((a, b) => a.path.localeCompare(b.path, 'en', { numeric: true }));
  const calledParts = best.covered.filter((path) => path !== best.path);
  const choices = [
    ...(parts.includes(best) ? parts.map((part) => combineWith(part, parts)) : [[best.path], calledParts]),
    ...essential.map(({ path }) => [path]),
  ].filter(({ length }) => length > 0);
  return [...[...new Map(choices.map((each) => [each.join(), each])).values()].slice(0, MAX_SETUP_CHOICES), []];
}

/** Two scripts that create the same interface cannot both run. */
function areAlternatives(a: SetupScript, b: SetupScript): boolean {
  return a.creates.some((name) => b.creates.includes(name));
}

/** Returns the paths of one part and of the other parts that can run with it, in their order. */
function combineWith(required: SetupScript, parts: readonly SetupScript[]): readonly string[] {
  const taken = [required];
  for (const part of parts) {
    if (!taken.some((each) => areAlternatives(each, part))) taken.push(part);
  }
  return parts.filter((part) => taken.includes(part)).map(({ path }) => path);
}

function listUncovered(scripts: readonly SetupScript[], chosen: readonly string[]): readonly SetupScript[] {
  const covered = new Set(scripts.flatMap((script) => (chosen.includes(script.path) ? script.covered : [])));
  return scripts.filter(({ path, configures }) => configures && !covered.has(path));
}

/** Returns the most likely script first. */
function findSetupScripts(topology: Topology): readonly SetupScript[] {
  const directory = dirname(topology.file);
  const codes = new Map<string, string>();
  const readCode = (path: string): string =>
    codes.getOrInsertComputed(path, () =>
      readShellScript(join(directory, path)).replaceAll(/^[ \t]*(?:#|echo [^|\n]*$).*/gmu, ''),
    );
  const similarLabs = new Map<string, boolean>();
  const belongsToOtherLab = (path: string): boolean => {
    if (!path.includes('/')) return false;
    const home = join(directory, path.split('/')[0]!);
    return (
      !readCode(path).includes(relative(home, topology.file)) &&
      similarLabs.getOrInsertComputed(home, () => hasSimilarLab(home, topology))
    );
  };
  const scripts = listScripts(directory).flatMap((path) => {
    const role = readScriptRole(
      path,
      readCode(path),
      listSourcedFiles(path, readCode).map(readCode).join('\n'),
      topology,
    );
    const isChosen = topology.setup?.scripts.some(({ name }) => name === path) === true;
    return !isChosen && (role.isExperiment || belongsToOtherLab(path)) ? [] : { ...role, path };
  });
  const configuring = Map.groupBy(
    scripts.filter(({ configures }) => configures),
    ({ path }) => basename(path),
  );
  const listCovered = ({ path, configures }: (typeof scripts)[number]): readonly string[] => {
    const called = (readCode(path).match(/[\w.-]+/gu) ?? []).flatMap((word) => configuring.get(word) ?? []);
    return unique([...(configures ? [path] : []), ...called.map((script) => script.path)]);
  };
  // A wrapper that deploys the lab and calls the other scripts knows their order.
  const score = ({ isEssential, covered, deploys }: SetupScript): number =>
    (isEssential ? scripts.length : 0) + covered.length + Number(deploys) / 2;
  return scripts
    .map((script) => ({ ...script, covered: listCovered(script) }))
    .filter(
      ({ configures, deploys, isEssential, covered }) => covered.length > 0 && (configures || deploys || isEssential),
    )
    .sort((a, b) => score(b) - score(a));
}

/** Returns true if the directory has a lab with the same name or file name. Its scripts seem to name this lab too. */
function hasSimilarLab(directory: string, { name, file }: Topology): boolean {
  return listDirectory(directory)
    .filter((each) => /^[^.].*\.ya?ml$/u.test(each))
    .some((each) => {
      const text = readShellScript(join(directory, each));
      const otherName = /^name: *["']?([^"'#\n]*)/mu.exec(text)?.[1]?.trim();
      return /^topology:/mu.test(text) && (otherName === name || each === basename(file));
    });
}

/** A path usually starts with a variable, which is taken to be the directory of the script or of the lab, or its parent. */
function listSourcedFiles(script: string, readCode: (path: string) => string): readonly string[] {
  const paths = new Set([script]);
  for (const path of paths) {
    for (const line of readCode(path).match(SOURCE_LINE) ?? []) {
      const name = /(?<![\w$.-])[\w./-]+$/u.exec(line.replaceAll(/["']| +(?:#|\|\||2?>)[^)]*$/gu, '').trim())?.[0];
      const candidates = name === undefined ? [] : [dirname(path), '.', '..'].map((start) => join(start, name));
      const found = candidates.find((each) => readCode(each) !== '');
      if (found !== undefined && paths.size <= MAX_SOURCED_FILES) paths.add(found);
    }
  }
  return [...paths].slice(1);
}

/** Lists the scripts near a lab file, as paths from its directory. */
export function listScripts(labDirectory: string): readonly string[] {
  const below = listDirectory(labDirectory).filter((name) => !/^(?:\.|clab-|node_modules$)/u.test(name));
  const paths = [
    '.',
    ...below.slice(0, 50),
    ...listDirectory(join(labDirectory, 'scripts'))
      .slice(0, 50)
      .map((name) => join('scripts', name)),
    '..',
    ...(below.includes('scripts') || basename(labDirectory) === 'scripts' ? [] : ['../scripts']),
  ].flatMap((directory) => listDirectory(join(labDirectory, directory)).map((name) => join(directory, name)));
  const isScript = (name: string): boolean =>
    /\.(?:ba)?sh$/u.test(name) || /^(?:setup|deploy|configure)[\w-]*(?:\.py)?$/u.test(name);
  return paths.filter((path) => isScript(basename(path)));
}

export function readShellScript(path: string): string {
  return readOrDefault('', () =>
    isFile(path) && statSync(path).size <= MAX_SCRIPT_BYTES ? readNormalizedText(path) : '',
  );
}
