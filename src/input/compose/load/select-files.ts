import { basename, delimiter, dirname, join, resolve } from 'node:path';
import type { Environment } from '../../../base/linux/process/environment.ts';
import { addEnvFiles } from './combine-files.ts';
import type { FileScope, ProjectSources } from './sources.ts';
import { withEntries } from './value.ts';

const DEFAULT_NAME = /^(?:docker-)?compose\.ya?ml$/u;
/** In Compose's order of preference. */
const OVERRIDE_NAMES = ['compose', 'docker-compose'].flatMap((name) => [
  `${name}.override.yml`,
  `${name}.override.yaml`,
]);

/** Finds the files and the variables that Compose would use if it ran in the directory of the named file. */
export function selectFiles(
  sources: ProjectSources,
  environment: Environment,
): FileScope & { paths: readonly string[] } {
  const position = sources.start;
  const named = resolve(position.file);
  const directory = dirname(named);
  const inherited = Object.entries(environment).filter((entry): entry is [string, string] => entry[1] !== undefined);
  const envFiles = (environment['COMPOSE_ENV_FILES']?.match(/[^,]+/gu) ?? []).map((path) =>
    withEntries({ data: null, position }, { path: resolve(directory, path) }),
  );
  const skipsDotEnv = envFiles.length === 0 && /^(?:1|t|true)$/iu.test(environment['COMPOSE_DISABLE_ENV_FILE'] ?? '');
  const addVariables = (scope: FileScope): FileScope =>
    skipsDotEnv ? scope : { ...scope, variables: addEnvFiles(scope, envFiles) };
  const scope = addVariables({ sources, directory, variables: new Map([...inherited, ['PWD', directory]]) });

  const paths = selectPaths(named, scope);
  const projectDirectory = dirname(paths[0] ?? named);
  if (projectDirectory === directory) return { ...scope, paths };
  return { ...addVariables({ ...scope, directory: projectDirectory }), paths };
}

/** Returns the files of COMPOSE_FILE if it lists the named file, and otherwise the named file with its override file. */
function selectPaths(named: string, { sources, directory, variables }: FileScope): readonly string[] {
  const position = sources.start;
  const name = basename(named);
  const list = variables.get('COMPOSE_FILE') ?? '';
  const separator = (variables.get('COMPOSE_PATH_SEPARATOR') ?? '') || delimiter;
  const candidates = OVERRIDE_NAMES.map((override) => join(directory, override));
  const overrides = candidates.filter((path) => sources.readFile(path) !== undefined);

  let paths = list.split(separator).map((path) => resolve(directory, path));
  if (!paths.includes(named)) {
    if (OVERRIDE_NAMES.includes(name)) {
      const hint = `name the main file, such as ${name.replace('.override', '')}; its override file is merged automatically`;
      sources.fail({ position, message: 'this is an override file, not a whole Compose project', hint });
    }
    if (list !== '') sources.warn({ position, message: `COMPOSE_FILE is ignored, because it does not list ${name}` });
    paths = DEFAULT_NAME.test(name) ? [named, ...overrides.slice(0, 1)] : [named];
  }
  for (const path of overrides.filter((override) => !paths.includes(override))) {
    const hint = `to merge it, set COMPOSE_FILE=${name}${separator}${basename(path)}`;
    sources.warn({ position, message: `the override file ${sources.formatPath(path)} is not used`, hint });
  }
  return paths;
}
