import { TextLines } from '../../base/errors/text-lines.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { Problem, SourcePosition } from '../../base/errors/chaos-error.ts';
import { isMap } from '../../base/collections/is-map.ts';
import { suggestKey } from '../scenario/schema/foreign-keys.ts';
import { readYaml } from '../scenario/yaml/yaml.ts';
import type { YamlDocument, YamlPath } from '../scenario/yaml/yaml.ts';
import type { YamlScalar, YamlNodeRef } from '../scenario/yaml/yaml-node.ts';
import { toLabDocument } from './document.ts';
import type { LabDocument } from './document.ts';
import type { NodeFix } from './fix-command.ts';
import { labFields } from './lab-fields.ts';
import type { MappedText } from './text/mapped-text.ts';
import { resolveMergeKeys } from './text/merge-keys.ts';
import { relaxYaml } from './text/relax-yaml.ts';
import { substitute } from './text/substitute.ts';
import type { Environment } from '../../base/linux/process/environment.ts';
import { renderTemplate } from './text/template.ts';
import type { TemplateValue } from './text/template-functions.ts';
import { formatCount } from '../../base/text/format.ts';

export type LabFileProblem = Omit<Problem, 'position'> & { readonly fix?: NodeFix };

export interface LabFileOptions {
  readonly environment: Environment;
  /** The content of the lab's variables files, or undefined if there are none. */
  readonly variables?: TemplateValue;
}

type PositionMapper = (position: SourcePosition) => SourcePosition;

/**
 * A lab file, read as containerlab reads it: Go template expansion, variable substitution, and then yaml.v2 in strict
 * mode. It collects problems with their positions in the original file.
 */
export class LabFile {
  /** Warnings about text that containerlab may read differently than the author intended. */
  readonly warnings: readonly Problem[];
  readonly #document: YamlDocument;
  /** Maps a position in the expanded YAML to the position in the original file. */
  readonly #toSourcePosition: PositionMapper;
  readonly #problems: Problem[] = [];
  readonly #fixes: NodeFix[] = [];
  #hasProblemWithoutFix = false;

  constructor(document: YamlDocument, toSourcePosition: PositionMapper, warnings: readonly Problem[]) {
    this.#document = document;
    this.#toSourcePosition = toSourcePosition;
    this.warnings = warnings;
  }

  /** @throws ChaosError 'invalid' if the file is not valid YAML */
  static read(source: string, file: string, options: LabFileOptions): LabFile {
    const original = source.startsWith('\uFEFF') ? source.slice(1) : source;
    const rendered = original.includes('{{')
      ? renderTemplate(original, options.variables, file)
      : { text: original, originalOffset: (offset: number) => offset };
    const originalLines = new TextLines(original, file);
    const positionInFile = (offset: number): SourcePosition =>
      originalLines.positionAt(rendered.originalOffset(offset));
    const substituted = withSourcePositions(new TextLines(rendered.text, file), positionInFile, () =>
      substitute(rendered.text, options.environment, file),
    );
    const positionFromYaml = (offset: number): SourcePosition => positionInFile(substituted.originalOffset(offset));
    return withSourcePositions(new TextLines(substituted.text, file), positionFromYaml, () => {
      const { document, originalOffset } = parseLabYaml(substituted.text, file);
      const lines = new TextLines(document.text, file);
      const droppedTextWarnings = substituted.droppedOperators.map(({ offset, text }) => ({
        position: positionInFile(offset),
        message: `containerlab uses only the variable name in '${text}' and drops the rest`,
        hint: 'write $$ to pass a dollar sign to a shell',
      }));
      const scalars = substituted.unsetVariables.length === 0 ? [] : findScalarsOutsideCommands(document.root);
      const unsetVariableWarnings = substituted.unsetVariables
        .filter(({ offset }) =>
          scalars.some(({ start, end }) => originalOffset(start) <= offset && offset <= originalOffset(end - 1)),
        )
        .map(({ offset, name }) => ({
          position: positionFromYaml(offset),
          message: `the variable ${name} is not set, so '$${name}' is left unchanged`,
          hint: `set ${name} in the environment or under lab.env in the scenario, or write $$ for a literal dollar sign`,
        }));
      const warnings = [...droppedTextWarnings, ...unsetVariableWarnings];
      const toSourcePosition = (position: SourcePosition): SourcePosition =>
        positionFromYaml(originalOffset(lines.offsetOf(position)));
      return new LabFile(document, toSourcePosition, warnings);
    });
  }

  get file(): string {
    return this.#document.file;
  }

  /** Returns the file's content as typed values. The file must have passed `checkLabShape`. */
  document(): LabDocument {
    return toLabDocument(this.#document.root.node);
  }

  valueAt(path: YamlPath): unknown {
    let value: unknown = this.#document.value;
    for (const step of path) {
      if (typeof value !== 'object' || value === null || !Object.hasOwn(value, step)) return undefined;
      value = (value as Record<PropertyKey, unknown>)[step];
    }
    return value;
  }

  /** Returns the keys of the map at `path` in file order, or an empty list if there is no map. */
  keysAt(path: YamlPath): readonly string[] {
    const value = this.valueAt(path);
    return isMap(value) ? Object.keys(value) : [];
  }

  /** Returns the path of each item of the list at `path`, or an empty list if there is no list. */
  itemPathsAt(path: YamlPath): readonly YamlPath[] {
    const value = this.valueAt(path);
    return Array.isArray(value) ? value.map((_, index) => [...path, index]) : [];
  }

  /** Returns the source text of the scalar at `path`, as Go's YAML libraries do for a string field. Null becomes ''. */
  textAt(path: YamlPath): string | undefined {
    return this.valueAt(path) === null ? '' : this.#document.textOf(path);
  }

  isPlain(path: YamlPath): boolean {
    return this.#document.isPlain(path);
  }

  positionOf(path: YamlPath, part: 'key' | 'value' = 'value'): SourcePosition {
    return this.#toSourcePosition(this.#document.positionOf(path, part));
  }

  reportProblem(path: YamlPath, problem: LabFileProblem, part: 'key' | 'value' = 'value'): void {
    const hint = problem.hint ?? this.#document.hintFor(path, part);
    this.reportAt(this.positionOf(path, part), hint === undefined ? problem : { ...problem, hint });
  }

  /** Reports a problem at character `index` of the string at `path`. */
  reportInside(path: YamlPath, index: number, problem: LabFileProblem): void {
    this.reportAt(this.#toSourcePosition(this.#document.positionInside(path, index)), problem);
  }

  /**
   * Calls `read` to load another file, whose name is at the YAML path `path`. Returns the content, or null if `read`
   * returns undefined (the file does not exist). If the file is unreadable, it reports the problem and returns
   * undefined.
   */
  tryRead(path: YamlPath, read: () => string | undefined): string | null | undefined {
    try {
      return read() ?? null;
    } catch (error) {
      if (!(error instanceof ChaosError)) throw error;
      for (const { position, ...problem } of error.problems) this.reportAt(position, problem);
      if (error.problems.length === 0) this.reportProblem(path, { message: error.message });
      return undefined;
    }
  }

  /** Reports a problem at a position in the lab file, or in another file that it refers to. */
  reportAt(position: SourcePosition, { fix, ...problem }: LabFileProblem): void {
    this.#problems.push({ position, ...problem });
    if (fix === undefined) this.#hasProblemWithoutFix = true;
    else this.addFix(fix);
  }

  /** Records the fix for a further node that has an already reported problem. */
  addFix(fix: NodeFix): void {
    this.#fixes.push(fix);
  }

  /** @param parent the known key under which this key belongs */
  reportUnknownKey(path: YamlPath, known: readonly string[], context: string, parent?: string): void {
    const key = String(path.at(-1));
    const advice = parent === undefined ? suggestKey(key, known) : { hint: `indent '${key}' under '${parent}'` };
    this.reportProblem(path, { message: `unknown key '${key}' in ${context}`, ...advice }, 'key');
  }

  /** @throws ChaosError 'invalid' with all problems, in file order */
  throwIfInvalid(describeFixes?: (fixes: readonly NodeFix[], hasOtherProblems: boolean) => string | undefined): void {
    if (this.#problems.length === 0) return;
    // A problem in an inherited value is reported once per node, so remove duplicates.
    const unique = new Map(this.#problems.map((problem) => [JSON.stringify(problem), problem]));
    const problems = [...unique.values()].sort(
      ({ position: a }, { position: b }) =>
        Number(a.file !== this.file) - Number(b.file !== this.file) || a.line - b.line || a.column - b.column,
    );
    const count = formatCount(problems.length, 'problem');
    const hint = describeFixes?.(this.#fixes, this.#hasProblemWithoutFix);
    throw new ChaosError('invalid', `the lab file ${this.file} has ${count}`, { problems, hint });
  }
}

/** Tries YAML 1.2, and then containerlab's more tolerant syntax. If both fail, it reports the first error. */
function parseLabYaml(text: string, file: string): Pick<MappedText, 'originalOffset'> & { document: YamlDocument } {
  const parse = (source: string): YamlDocument =>
    readYaml(source, file, { yaml11Booleans: true, merge: (root) => resolveMergeKeys(root, { fields: labFields }) });
  try {
    return { document: parse(text), originalOffset: (offset) => offset };
  } catch (error) {
    try {
      const relaxed = relaxYaml(text);
      return { document: parse(relaxed.text), originalOffset: relaxed.originalOffset };
    } catch {
      throw error;
    }
  }
}

/** Keys whose values may contain variables for a shell in the node. */
const COMMAND_KEYS: readonly string[] = ['exec', 'cmd', 'entrypoint', 'healthcheck'];

/**
 * Returns all scalars except those under `COMMAND_KEYS`. No shell expands these scalars later, so an unset variable in
 * them is probably a mistake.
 */
function findScalarsOutsideCommands({ node }: YamlNodeRef): readonly YamlScalar[] {
  switch (node.type) {
    case 'scalar':
      return [node];
    case 'sequence':
      return node.items.flatMap(findScalarsOutsideCommands);
    case 'mapping':
      return [...node.entries].flatMap(([key, entry]) =>
        COMMAND_KEYS.includes(key) ? [] : findScalarsOutsideCommands(entry),
      );
    default:
      return node satisfies never;
  }
}

/** Runs `body` and maps the positions of the problems that it throws to the original file. */
function withSourcePositions<T>(lines: TextLines, mapOffset: (offset: number) => SourcePosition, body: () => T): T {
  try {
    return body();
  } catch (error) {
    if (!(error instanceof ChaosError)) throw error;
    const problems = error.problems.map((problem) => ({
      ...problem,
      position: mapOffset(lines.offsetOf(problem.position)),
    }));
    throw new ChaosError(error.code, error.message, { hint: error.hint, problems });
  }
}
