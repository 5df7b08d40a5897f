import { dirname, join, relative, resolve } from 'node:path';
import { ChaosError, type Problem, type SourcePosition } from '../../../base/errors/chaos-error.ts';
import { formatCount } from '../../../base/text/format.ts';

export type Variables = ReadonlyMap<string, string>;

/** The variables and the base directory that apply to a file. */
export interface FileScope {
  readonly sources: ProjectSources;
  readonly directory: string;
  readonly variables: Variables;
}

/** Limits the memory and the time that a small file can demand with aliases, port ranges or repeated includes. */
const MAX_VALUES = 3_000_000;

/** Reads the files of a project, and collects their problems. */
export class ProjectSources {
  /** The position for problems of the whole project. */
  readonly start: SourcePosition;
  readonly files = new Map<string, string>();
  readonly readFile: (path: string) => string | undefined;
  readonly #problems = new Map<string, Problem>();
  readonly #warnings = new Map<string, Problem>();
  #valueCount = 0;

  constructor(text: string, file: string, readFile: ProjectSources['readFile']) {
    this.start = { file, line: 1, column: 1 };
    this.files.set(resolve(file), text);
    this.readFile = readFile;
  }

  get warnings(): readonly Problem[] {
    return [...this.#warnings.values()];
  }

  /** Returns an absolute path in the style of the path that the user gave. */
  formatPath(path: string): string {
    const { file } = this.start;
    return path === resolve(file) ? file : join(dirname(file), relative(resolve(dirname(file)), path));
  }

  /** Reads a file that is named at `position`. Reports it if it is unreadable, or required and missing. */
  read(path: string, position: SourcePosition, isRequired = true): string | undefined {
    try {
      const text = this.files.get(path) ?? (path === '/dev/null' ? '' : this.readFile(path));
      if (text !== undefined && path !== '/dev/null') this.files.set(path, text);
      if (text === undefined && isRequired)
        this.report({ position, message: `${this.formatPath(path)} was not found` });
      return text;
    } catch (error) {
      if (!(error instanceof ChaosError)) throw error;
      // `.env` is also a common name for a Python virtual environment.
      if (isRequired || !error.message.endsWith('is a directory')) this.report({ position, message: error.message });
      return undefined;
    }
  }

  report(problem: Problem): void {
    this.#problems.set(JSON.stringify([problem.position, problem.message]), problem);
  }

  warn(problem: Problem): void {
    this.#warnings.set(JSON.stringify([problem.position, problem.message]), problem);
  }

  countValues(count: number, position: SourcePosition): void {
    this.#valueCount += count;
    if (this.#valueCount <= MAX_VALUES) return;
    const hint = 'use fewer aliases and includes, or smaller port ranges';
    this.fail({ position, message: `the project expands to more than ${MAX_VALUES} values`, hint });
  }

  /** Stops at problems after which further checks would mislead. */
  fail(...added: readonly Problem[]): never {
    for (const problem of added) this.report(problem);
    const problems = [...this.#problems.values()].sort(
      ({ position: a }, { position: b }) => a.file.localeCompare(b.file) || a.line - b.line || a.column - b.column,
    );
    throw new ChaosError('invalid', `the lab file ${this.start.file} has ${formatCount(problems.length, 'problem')}`, {
      problems,
    });
  }

  throwIfInvalid(): void {
    if (this.#problems.size > 0) this.fail();
  }
}
