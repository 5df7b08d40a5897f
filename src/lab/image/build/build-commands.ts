import { catchError } from '../../../base/errors/catch-error.ts';
import { getOwn } from '../../../base/collections/maps.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { splitCommand, UnclosedQuoteError } from '../../../base/text/shlex.ts';
import { isMap } from '../../../base/collections/is-map.ts';
import { readYaml } from '../../../input/scenario/yaml/yaml.ts';

/** Stands for a value that is known only when the script runs, such as `$1` or `$(pwd)`. */
export const UNKNOWN = '\ufffc';
/** Stands for such a value if it is probably the directory of the script or of the project. */
export const UNKNOWN_DIRECTORY = '\ufffb';

/** An image build as a script, a Makefile, a README or a Compose file describes it. Any text may contain `UNKNOWN`. */
export interface BuildCommand {
  readonly tags: readonly string[];
  /** The argument of the last `cd`. */
  readonly directory: string;
  readonly context: string;
  readonly dockerfile: string | undefined;
  /** `NAME=value` */
  readonly buildArguments: readonly string[];
  readonly target: string | undefined;
}

const ASSIGNMENT = /^[ \t]*(?:(?:export|readonly|local) )?([A-Za-z_]\w*)(?:=| *[?:]= *| += +)(.*)$/gmu;
const VARIABLE = /\$\{(\w+)(?::?[-=]([^{}]*))?\}|\$\(([A-Z_][A-Z_\d]*)\)|\$(\w+)/gu;
/** One level of nesting covers `$(cd "$(dirname "$0")" && pwd)`. */
const SUBSTITUTION = /\$\((?:[^()]|\([^()]*\))*\)|\$\{\{[^{}]*\}\}|\$\{[^{}]*\}/gu;
const MAX_LINE_LENGTH = 2000;

/** Returns the variables that a script or a Makefile assigns. A variable with several values is unknown. */
export function readAssignments(text: string): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const [, name = '', rest = ''] of text.matchAll(ASSIGNMENT)) {
    const value = rest
      .slice(0, MAX_LINE_LENGTH)
      .replace(/\s#.*/u, '')
      .trim()
      .replace(/^(["'])(.*)\1$/u, '$2');
    values.set(name, (values.get(name) ?? value) === value ? value : UNKNOWN);
  }
  return values;
}

function expand(text: string, variables: ReadonlyMap<string, string>, active: readonly string[] = []): string {
  // The limits keep a chain of variables from growing exponentially.
  if (active.length > 4 || (active.length > 0 && text.split('$').length > 6)) return UNKNOWN;
  const withVariables = text.replace(
    VARIABLE,
    (_, braced?: string, fallback?: string, make?: string, bare?: string) => {
      const name = braced ?? make ?? bare ?? '';
      const value = (active.includes(name) ? undefined : variables.get(name)) ?? fallback;
      const expanded = value === undefined ? UNKNOWN : expand(value, variables, [...active, name]);
      const isDirectory = /dir|root|pwd|here/iu.test(name) && expanded.includes(UNKNOWN);
      return isDirectory ? expanded.replace(/^\ufffc/u, UNKNOWN_DIRECTORY) : expanded;
    },
  );
  return withVariables
    .slice(0, MAX_LINE_LENGTH)
    .replace(SUBSTITUTION, (command) => (/dirname|pwd|show-toplevel/u.test(command) ? UNKNOWN_DIRECTORY : UNKNOWN));
}

/**
 * Finds the `docker build` commands in a text, and those of podman and buildah. Nothing is executed.
 * @param getVariables Called only if the text has such a command.
 */
export function readBuildCommands(
  text: string,
  getVariables: () => ReadonlyMap<string, string>,
): readonly BuildCommand[] {
  let variables: ReadonlyMap<string, string> | undefined;
  if (!/\s(?:build|bud)\s/u.test(text) || !/\s(?:-t|--tag)[\s=]/u.test(text)) return [];
  const commands: BuildCommand[] = [];
  let directory = '.';
  for (const line of text.replace(/\\\r?\n/gu, ' ').split(/\r?\n/u)) {
    if (line.length > MAX_LINE_LENGTH || !/\b(?:cd|pushd|build|bud)\s/u.test(line)) continue;
    variables ??= getVariables();
    for (const part of expand(line, variables).split(/&&|[;|`()]|\s\d?>/u)) {
      const words = splitWords(part);
      const cdIndex = words.findIndex((word) => /^@?(?:cd|pushd)$/u.test(word));
      if (cdIndex >= 0) directory = words[cdIndex + 1] ?? '.';
      const index = words.findIndex(
        (word, i) =>
          /^(?:build|bud)$/u.test(word) && /docker|podman|build[ax]|^image$|\ufffc/iu.test(words[i - 1] ?? ''),
      );
      // A comment or a printed message still shows that the repository builds the image.
      if (index >= 0) commands.push(parseBuildOptions(words.slice(index + 1), directory));
      else if (/^echo ["'].* build /u.test(part.trim()))
        commands.push(...readBuildCommands(` ${words.slice(1).join(' ')}`, getVariables));
    }
  }
  return commands.filter(({ tags }) => tags.length > 0);
}

function splitWords(text: string): readonly string[] {
  const words = catchError(UnclosedQuoteError, () => splitCommand(text.replace(/^[\s#]+/u, '')));
  return words ?? text.split(/[\s"']+/u).filter((word) => word !== '');
}

const FLAG_WITHOUT_VALUE =
  /^(?:-[qD]|--(?:no-cache|pull(?:-\w+)?|load|push|quiet|(?:force-)?rm|squash|layers|compress|debug))$/u;
const SHORT_OPTIONS: Readonly<Record<string, string>> = { '-t': '--tag', '-f': '--file' };

function parseBuildOptions(words: readonly string[], directory: string): BuildCommand {
  const options: (readonly [string, string])[] = [];
  const operands: string[] = [];
  for (let i = 0; i < words.length; i++) {
    const word = words[i] ?? '';
    if (!/^-./u.test(word)) operands.push(word);
    else if (!FLAG_WITHOUT_VALUE.test(word)) {
      const [name = '', value] = word.split(/=(.*)/su);
      options.push([getOwn(SHORT_OPTIONS, name) ?? name, value ?? words[++i] ?? '']);
    }
  }
  const getAll = (option: string): string[] => options.filter(([name]) => name === option).map(([, value]) => value);
  return {
    tags: getAll('--tag'),
    directory,
    // A variable may also hold further options, such as `$BUILD_FLAGS`.
    context: operands.find((operand) => operand !== UNKNOWN) ?? operands[0] ?? '.',
    dockerfile: getAll('--file').at(-1),
    // Without a value, the argument comes from the script's environment.
    buildArguments: getAll('--build-arg').map((text) => (text.includes('=') ? text : `${text}=${UNKNOWN}`)),
    target: getAll('--target').at(-1),
  };
}

/** Returns the builds of the Compose services that have both `image` and `build`. */
export function readComposeBuilds(text: string): readonly BuildCommand[] {
  if (!/^services:/mu.test(text) || !/\bbuild:/u.test(text)) return [];
  const toText = (value: unknown): string | undefined =>
    ['string', 'number', 'boolean'].includes(typeof value) ? expand(String(value), new Map()) : undefined;
  return readServices(text).flatMap((service): BuildCommand[] => {
    const { image, build } = isMap(service) ? service : {};
    if (typeof image !== 'string' || build === undefined) return [];
    const { context, dockerfile, args, target } = isMap(build)
      ? build
      : ({ context: build } as Record<string, unknown>);
    const buildArguments = isMap(args)
      ? Object.entries(args).map(([name, value]) => `${name}=${toText(value) ?? UNKNOWN}`)
      : (Array.isArray(args) ? args : []).map((item) => toText(item) ?? UNKNOWN);
    // Unlike in `docker build`, the Dockerfile is relative to the context.
    const location = { directory: toText(context) ?? '.', context: '.', dockerfile: toText(dockerfile) };
    return [{ tags: [expand(image, new Map())], ...location, buildArguments, target: toText(target) }];
  });
}

function readServices(text: string): readonly unknown[] {
  const value = catchError(ChaosError, () => readYaml(text, '').value);
  return isMap(value) && isMap(value['services']) ? Object.values(value['services']) : [];
}
