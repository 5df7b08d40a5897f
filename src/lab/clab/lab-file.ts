import { ChaosError } from '../../errors/chaos-error.ts';
import type { Problem, SourcePosition } from '../../errors/chaos-error.ts';
import { isMap } from '../../scenario/is-map.ts';
import { suggestKey } from '../../scenario/foreign-keys.ts';
import { readYaml } from '../../scenario/yaml.ts';
import type { YamlDocument, YamlPath } from '../../scenario/yaml.ts';
import type { YamlScalar, YamlNodeRef } from '../../scenario/yaml-node.ts';
import { toLabDocument } from './document.ts';
import type { LabDocument } from './document.ts';
import { labFields } from './lab-fields.ts';
import { TextLines } from './mapped-text.ts';
import { resolveMergeKeys } from './merge-keys.ts';
import { substitute } from './substitute.ts';
import type { Environment } from './substitute.ts';
import { renderTemplate } from './template.ts';
import type { TemplateValue } from './template-functions.ts';

export type LabFileProblem = Omit<Problem, 'position'>;

export interface LabFileOptions {
  readonly environment: Environment;
  /** what the lab's variables files say; undefined where there are none */
  readonly variables?: TemplateValue;
}

interface LabFileParts {
  readonly document: YamlDocument;
  /** of the YAML text -> of the file as it was written */
  readonly placeOf: (position: SourcePosition) => SourcePosition;
  readonly warnings: readonly Problem[];
}

/**
 * A lab file as YAML, read as containerlab reads it: as a Go template, then its variables, then yaml.v2 in strict mode.
 * It collects what is wrong, at positions in the file as it was written.
 */
export class LabFile {
  /** what containerlab reads otherwise than its author may have meant */
  readonly warnings: readonly Problem[];
  readonly #document: YamlDocument;
  readonly #toSourcePosition: LabFileParts['placeOf'];
  readonly #problems: Problem[] = [];

  constructor({ document, placeOf: toSourcePosition, warnings }: LabFileParts) {
    this.#document = document;
    this.#toSourcePosition = toSourcePosition;
    this.warnings = warnings;
  }

  /** @throws ChaosError 'invalid' where it is not YAML */
  static read(source: string, file: string, options: LabFileOptions): LabFile {
    const original = source.startsWith('\uFEFF') ? source.slice(1) : source;
    const rendered = original.includes('{{')
      ? renderTemplate(original, options.variables, file)
      : { text: original, originalOffset: (offset: number) => offset };
    const originalLines = new TextLines(original, file);
    const positionInFile = (offset: number): SourcePosition =>
      originalLines.positionAt(rendered.originalOffset(offset));
    const substituted = withSourcePositions(
      new TextLines(rendered.text, file),
      positionInFile,
      () => substitute(rendered.text, options.environment, file),
    );
    const lines = new TextLines(substituted.text, file);
    const positionFromYaml = (offset: number): SourcePosition =>
      positionInFile(substituted.originalOffset(offset));
    return withSourcePositions(lines, positionFromYaml, () => {
      const document = readYaml(substituted.text, file, {
        yaml11Booleans: true,
        merge: (root) => resolveMergeKeys(root, { fields: labFields }),
      });
      const dropped = substituted.dropped.map(({ offset, text }) => ({
        position: positionInFile(offset),
        message: `containerlab uses only the variable name in '${text}' and drops the rest`,
        hint: 'write $$ to pass a dollar sign to a shell',
      }));
      const scalars =
        substituted.unset.length === 0 ? [] : findScalarsOutsideCommands(document.root);
      const unset = substituted.unset
        .filter(({ offset }) => scalars.some(({ start, end }) => start <= offset && offset < end))
        .map(({ offset, name }) => ({
          position: positionFromYaml(offset),
          message: `the variable ${name} is not set, so '$${name}' is left unchanged`,
          hint: `set ${name} in the environment or under lab.env in the scenario, or write $$ for a literal dollar sign`,
        }));
      const warnings = [...dropped, ...unset];
      const toSourcePosition = (position: SourcePosition): SourcePosition =>
        positionFromYaml(lines.offsetOf(position));
      return new LabFile({ document, placeOf: toSourcePosition, warnings });
    });
  }

  get file(): string {
    return this.#document.file;
  }

  /** Of a file that nothing strict is wrong with. */
  document(): LabDocument {
    return toLabDocument(this.#document.root.node);
  }

  valueAt(path: YamlPath): unknown {
    let value: unknown = this.#document.value;
    for (const step of path) {
      if (typeof value !== 'object' || value === null || !Object.hasOwn(value, step))
        return undefined;
      value = (value as Record<PropertyKey, unknown>)[step];
    }
    return value;
  }

  /** The keys of the map at `path`, in the order of the file; empty where there is no map. */
  keysAt(path: YamlPath): readonly string[] {
    const value = this.valueAt(path);
    return isMap(value) ? Object.keys(value) : [];
  }

  /** The scalar at `path` as it is written, as YAML libraries of Go give it to a field of type string; null is ''. */
  textAt(path: YamlPath): string | undefined {
    return this.valueAt(path) === null ? '' : this.#document.textOf(path);
  }

  isPlain(path: YamlPath): boolean {
    return this.#document.isPlain(path);
  }

  positionOf(path: YamlPath, part: 'key' | 'value' = 'value'): SourcePosition {
    return this.#toSourcePosition(this.#document.positionOf(path, part));
  }

  report(path: YamlPath, problem: LabFileProblem, part: 'key' | 'value' = 'value'): void {
    const hint = problem.hint ?? this.#document.hintFor(path, part);
    this.#add(this.positionOf(path, part), hint === undefined ? problem : { ...problem, hint });
  }

  /** About the character `index` of the text at `path`. */
  reportInside(path: YamlPath, index: number, problem: LabFileProblem): void {
    this.#add(this.#toSourcePosition(this.#document.positionInside(path, index)), problem);
  }

  /**
   * What `read` gives, null for undefined; undefined where the file that is named at `path` can't be read, which is
   * complained about.
   */
  tryRead(path: YamlPath, read: () => string | undefined): string | null | undefined {
    try {
      return read() ?? null;
    } catch (error) {
      if (!(error instanceof ChaosError)) throw error;
      for (const { position, ...problem } of error.problems) this.#add(position, problem);
      if (error.problems.length === 0) this.report(path, { message: error.message });
      return undefined;
    }
  }

  /** About another file that this one names. */
  reportAt(position: SourcePosition, problem: LabFileProblem): void {
    this.#add(position, problem);
  }

  reportUnknownKey(path: YamlPath, known: readonly string[], context: string): void {
    const key = String(path.at(-1));
    this.report(
      path,
      { message: `unknown key '${key}' in ${context}`, ...suggestKey(key, known) },
      'key',
    );
  }

  #add(position: SourcePosition, problem: LabFileProblem): void {
    this.#problems.push({ position, ...problem });
  }

  /** @throws ChaosError 'invalid' with all complaints, in the order of the file */
  throwIfInvalid(): void {
    if (this.#problems.length === 0) return;
    // what a node inherits is wrong in all that inherit it
    const unique = new Map(this.#problems.map((problem) => [JSON.stringify(problem), problem]));
    const problems = [...unique.values()].sort(
      ({ position: a }, { position: b }) =>
        Number(a.file !== this.file) - Number(b.file !== this.file) ||
        a.line - b.line ||
        a.column - b.column,
    );
    const count = problems.length === 1 ? '1 problem' : `${String(problems.length)} problems`;
    throw new ChaosError('invalid', `the lab file ${this.file} has ${count}`, { problems });
  }
}

/** What a shell in the node may replace in its turn. */
const COMMAND_KEYS: readonly string[] = ['exec', 'cmd', 'entrypoint', 'healthcheck'];

/** Where texts are written that nobody but containerlab looks into for variables; comments are none. */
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

/** Runs `body`; its problems get their places in the file as it was written. */
function withSourcePositions<T>(
  lines: TextLines,
  mapOffset: (offset: number) => SourcePosition,
  body: () => T,
): T {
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
