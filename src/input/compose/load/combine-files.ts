import { dirname, join } from 'node:path';
import { suggestName } from '../../../base/text/suggest-name.ts';
import { readEnvFiles } from './dotenv.ts';
import { evaluateDocument, parseFile, type ParsedFile } from './parse-file.ts';
import { resolvePath } from './rules.ts';
import { normalizeDocument } from './schema.ts';
import type { FileScope, ProjectSources, Variables } from './sources.ts';
import { derive, entriesOf, get, getText, itemsOf, mapChildren, mergeValues, removeTagged } from './value.ts';
import { withDefaults, withEntries, type Value } from './value.ts';

interface Document {
  /** The document with its tags. */
  readonly written: Value;
  readonly normalized: Value;
}

const SECTIONS = ['services', 'networks', 'volumes', 'secrets', 'configs', 'models'];

/**
 * Merges files in order, with their `include` and `extends` resolved.
 * @param parents the files that include these files
 */
export function combineFiles(files: readonly ParsedFile[], scope: FileScope, parents: readonly string[] = []): Value {
  const extender = new ServiceExtender(scope);
  let project: Value | undefined;
  for (const file of files) {
    for (const document of readDocuments(file, scope)) {
      const normalized = addIncludes(document, scope, [...parents, file.path]);
      const extended = extender.extendAll({ ...document, normalized });
      project = mergeValues(project && removeTagged(project, document.written), extended);
    }
    if (project !== undefined) reportProblems(project, scope.sources);
  }
  return withLocalDefaults(project ?? { data: new Map(), position: scope.sources.start }, scope);
}

/** Adds the variables of env files, or else of the directory's `.env`. Existing variables take precedence. */
export function addEnvFiles({ sources, directory, variables }: FileScope, files: readonly Value[] = []): Variables {
  const dotEnv = withEntries(
    { data: null, position: sources.start },
    { path: join(directory, '.env'), required: false },
  );
  const added = readEnvFiles(files.length > 0 ? files : [dotEnv], (name) => variables.get(name), sources);
  return new Map([...[...added].map(([name, { data }]) => [name, data] as const), ...variables]);
}

function readDocuments(file: ParsedFile, scope: FileScope): readonly Document[] {
  return file.documents.map((document) => {
    const written = evaluateDocument(document, file, scope);
    const { position } = written;
    if (!(written.data instanceof Map)) {
      scope.sources.fail({ position, message: "a Compose document must be a map with the key 'services'" });
    }
    const isService = ([key, value]: [string, Value]): boolean =>
      !key.startsWith('x-') && (getText(value, 'image') || getText(value, 'build')) !== '';
    if (get(written, 'services') === undefined && [...entriesOf(written)].some(isService)) {
      const message = 'this file has the Compose format version 1, which Docker Compose no longer reads';
      scope.sources.fail({ position, message, hint: "indent the services under the key 'services'" });
    }
    return { written, normalized: normalizeDocument(written, scope, 'the file') };
  });
}

/** Reports the invalid values, and returns whether there are any. */
function reportProblems(value: Value, sources: ProjectSources): boolean {
  sources.countValues(1, value.position);
  if (value.problem?.message) sources.report(value.problem);
  const children = Array.isArray(value.data) ? value.data : [...entriesOf(value).values()];
  return children.reduce((found, child) => reportProblems(child, sources) || found, value.problem !== undefined);
}

function addIncludes({ written, normalized }: Document, scope: FileScope, parents: readonly string[]): Value {
  const { sources } = scope;
  const includes = get(normalized, 'include');
  if (includes === undefined) return normalized;
  if (reportProblems(includes, sources)) sources.fail();
  const sections = new Map(SECTIONS.map((key) => [key, new Map(entriesOf(get(normalized, key)))]));
  for (const include of itemsOf(includes)) {
    const files = itemsOf(get(include, 'path')).map(({ data, position }) => {
      const path = data as string;
      if (!parents.includes(path)) return parseFile(path, position, sources);
      const cycle = [...parents.slice(parents.indexOf(path)), path].map((each) => sources.formatPath(each));
      return sources.fail({ position, message: `circular include: ${cycle.join(' -> ')}` });
    });
    const directory = getText(include, 'project_directory') || dirname(files[0]?.path ?? '');
    const variables = addEnvFiles({ ...scope, directory }, itemsOf(get(include, 'env_file')));
    const included = combineFiles(files, { sources, directory, variables }, parents);
    for (const [key, section] of sections) {
      for (const [name, value] of entriesOf(get(included, key))) {
        const own = section.get(name);
        section.set(name, own ? mergeValues(removeTagged(value, get(written, key, name)), own) : value);
      }
    }
  }
  const filled = [...sections].filter(([, section]) => section.size > 0);
  return withEntries(normalized, { ...Object.fromEntries(filled), include: undefined });
}

/** Resolves `extends`. It reads each file and extends each service only once. */
class ServiceExtender {
  readonly #scope: FileScope;
  readonly #files = new Map<string, Document>();
  /** Null while the service is being extended. */
  readonly #extended = new Map<Value, Value | null>();

  constructor(scope: FileScope) {
    this.#scope = scope;
  }

  extendAll(document: Document): Value {
    const services = get(document.normalized, 'services');
    const extended = services && mapChildren(services, (service, name) => this.#extend(service, name, document));
    return withEntries(document.normalized, { services: extended });
  }

  #extend(service: Value, name: string, document: Document): Value {
    const { sources } = this.#scope;
    const reference = get(service, 'extends');
    if (reference === undefined) return service;
    if (reportProblems(reference, sources)) return service;
    const { position } = get(reference, 'service') ?? reference;
    const known = this.#extended.get(service);
    if (known === null) sources.fail({ position, message: `circular extends: the service '${name}' extends itself` });
    if (known) return known;
    this.#extended.set(service, null);
    const [baseName, file] = [getText(reference, 'service'), get(reference, 'file')];
    const source = file === undefined ? document : this.#readFile(file);
    const base = get(source.normalized, 'services', baseName);
    if (base === undefined) {
      const near = suggestName(baseName, entriesOf(get(source.normalized, 'services')).keys());
      const message = `there is no service '${baseName}' to extend in ${source.written.position.file}`;
      return sources.fail({ position, message, ...(near !== undefined && { near }) });
    }
    const inherited = removeTagged(this.#extend(base, baseName, source), get(document.written, 'services', name));
    const extended = { ...service, data: mergeValues(inherited, withEntries(service, { extends: undefined })).data };
    this.#extended.set(service, extended);
    return extended;
  }

  #readFile(file: Value): Document {
    const path = getText(file);
    const read = (): Document => {
      const scope = { ...this.#scope, directory: dirname(path) };
      const empty: Value = {
        data: new Map(),
        position: { ...scope.sources.start, file: scope.sources.formatPath(path) },
      };
      return readDocuments(parseFile(path, file.position, scope.sources), scope).reduce(
        (earlier, { written, normalized }) => ({
          written,
          normalized: mergeValues(removeTagged(earlier.normalized, written), normalized),
        }),
        { written: empty, normalized: empty },
      );
    };
    return this.#files.getOrInsertComputed(path, read);
  }
}

/** Fills in the values that depend on the directory and the variables of an included project. */
function withLocalDefaults(project: Value, scope: FileScope): Value {
  return mapChildren(project, (section, key) =>
    mapChildren(section, (item) => {
      const [build, options] = [get(item, 'build'), get(item, 'driver_opts')];
      const variable = get(item, 'environment');
      if (build?.data instanceof Map)
        return withEntries(item, { build: withDefaults(build, { context: scope.directory }) });
      if (
        options &&
        getText(item, 'driver') === 'local' &&
        getText(options, 'o') === 'bind' &&
        get(options, 'device')
      ) {
        const device = resolvePath(getText(options, 'device'), scope);
        return withEntries(item, { driver_opts: withEntries(options, { device }) });
      }
      const content = key === 'services' ? undefined : scope.variables.get(getText(variable));
      if (variable === undefined || content === undefined || get(item, 'content')) return item;
      return withEntries(item, { content: { ...derive(variable, content), id: 'variable' } });
    }),
  );
}
