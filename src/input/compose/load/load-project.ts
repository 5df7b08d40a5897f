import { basename } from 'node:path';
import type { SourcePosition } from '../../../base/errors/chaos-error.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import type { ComposeModel, ComposeProject } from '../project.ts';
import { checkProject } from './check-project.ts';
import { combineFiles } from './combine-files.ts';
import { completeProject } from './complete-project.ts';
import { evaluateDocument, parseFile, type ParsedFile } from './parse-file.ts';
import { selectFiles } from './select-files.ts';
import { ProjectSources, type FileScope } from './sources.ts';
import { get, getText, itemsOf, toPlain, type Value } from './value.ts';

export interface LoadOptions {
  readonly environment: Environment;
  /** Takes an absolute path. Returns undefined if the file does not exist. */
  readonly readFile: (path: string) => string | undefined;
}

/**
 * Loads a Compose file like `docker compose config` in the file's directory.
 * @throws ChaosError 'invalid' with the position of every problem
 */
export function loadProject(text: string, file: string, { environment, readFile }: LoadOptions): ComposeProject {
  const sources = new ProjectSources(text, file, readFile);
  try {
    const { paths, ...initial } = selectFiles(sources, environment);
    const files = paths.map((path) => parseFile(path, sources.start, sources));
    const name = findProjectName(files, initial);
    const scope = { ...initial, variables: new Map([...initial.variables, ['COMPOSE_PROJECT_NAME', name]]) };
    const written = combineFiles(files, scope);
    if (written.data instanceof Map && written.data.size === 0) {
      sources.fail({ position: sources.start, message: 'the file is empty', expected: "the key 'services'" });
    }
    const project = completeProject(written, name, scope);
    checkProject(project, written, sources);
    sources.throwIfInvalid();
    return {
      directory: scope.directory,
      files: sources.files,
      variables: scope.variables,
      model: toPlain(project) as ComposeModel,
      warnings: sources.warnings,
      positionOf: (path, part) => findPosition(project, path, part),
    };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return sources.fail({ position: sources.start, message: 'a chain of extends or depends_on is too long' });
  }
}

function findProjectName(files: readonly ParsedFile[], scope: FileScope): string {
  const { sources, variables, directory } = scope;
  const names = files.flatMap((file) =>
    file.documents.flatMap(({ node }) => {
      const entry = node.type === 'mapping' ? node.entries.get('name') : undefined;
      return entry?.node.type === 'scalar' && entry.node.text !== '' ? { entry, file } : [];
    }),
  );
  const [forced = '', last] = [variables.get('COMPOSE_PROJECT_NAME'), names.at(-1)];
  const written = forced === '' && last ? evaluateDocument(last.entry, last.file, scope) : undefined;
  const wanted = forced || (written ? getText(written) : basename(directory));
  const name = wanted
    .toLowerCase()
    .replaceAll(/[^\w-]/gu, '')
    .replace(/^[_-]+/u, '');
  if ((name === '' || (forced !== '' && name !== forced)) && written?.problem === undefined) {
    sources.report({
      position: written?.position ?? sources.start,
      message: `invalid project name '${wanted}'`,
      expected: "lowercase letters, digits, '-' and '_', starting with a letter or a digit",
      hint: forced === '' ? "set the top-level key 'name'" : 'change COMPOSE_PROJECT_NAME',
    });
  }
  return name;
}

function findPosition(project: Value, path: YamlPath, part: 'key' | 'value' = 'value'): SourcePosition {
  let value = project;
  for (const segment of path) {
    const child = itemsOf(value)[Number(segment)] ?? get(value, String(segment));
    if (child === undefined) return value.keyPosition ?? value.position;
    value = child;
  }
  return (part === 'key' ? value.keyPosition : undefined) ?? value.position;
}
