import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import type { AnyAssertionEvent, AssertionOutputEvent } from '../../../model/events/assertion-events.ts';
import { isMap } from '../../../base/collections/is-map.ts';
import { MAX_QUOTED_CHARS, parseSdkLine, type SdkAssertion, type SdkLine } from './sdk-line.ts';

/** The limits for one node in one run. */
export const OUTPUT_LIMITS = { lineKiB: 256, totalMiB: 32, lines: 200_000, assertions: 1000 } as const;
const MAX_LOGGED_PROBLEMS = 5;
const NEWLINE = 0x0a;

/** One file of a node's output. */
export interface OutputStream {
  /** The language of the SDK that has introduced itself in this file. */
  readonly language: string | undefined;
  /** Whether the file has lines, and all of them only declare assertions. */
  readonly isCatalog: boolean;
  write(chunk: Buffer): void;
  /** Handles a last line that has no newline. */
  end(): void;
}

/** Turns the bytes that a node's programs write into events. It enforces the limits and drops repeated results. */
export class NodeOutput {
  readonly #node: string;
  readonly #emit: (event: AnyAssertionEvent) => void;
  /** The logged states of each assertion. */
  readonly #states = new Map<string, Set<SdkAssertion['state']>>();
  readonly #statuses = new Set<AssertionOutputEvent['status']>();
  readonly #problems = new Set<string>();
  #bytes = 0;
  #lines = 0;
  #isFlooded = false;

  constructor(node: string, emit: (event: AnyAssertionEvent) => void) {
    this.#node = node;
    this.#emit = emit;
  }

  /** Whether the node has exceeded its total size or line count. Further output is discarded. */
  get isFlooded(): boolean {
    return this.#isFlooded;
  }

  /** @param name The file's name in messages. */
  openStream(name: string): OutputStream {
    let parts: Buffer[] = [];
    let length = 0;
    let lineNumber = 1;
    let language: string | undefined;
    let isCatalog: boolean | undefined;
    const append = (part: Buffer): void => {
      length += part.length;
      if (length <= OUTPUT_LIMITS.lineKiB * 1024) parts.push(Buffer.from(part));
      else this.reportProblem(`line ${lineNumber} of ${name} is longer than ${OUTPUT_LIMITS.lineKiB} KiB`);
    };
    const endLine = (): void => {
      // `trim` also removes a byte order mark and a carriage return.
      const line = length <= OUTPUT_LIMITS.lineKiB * 1024 ? Buffer.concat(parts).toString().trim() : '';
      [parts, length] = [[], 0];
      if (line === '') return;
      const parsed = parseSdkLine(line);
      this.#addLine(parsed, line, `line ${lineNumber} of ${name}`);
      if (parsed.type === 'sdk') language = parsed.language;
      isCatalog = isCatalog !== false && parsed.type === 'assertion' && parsed.assertion.state === 'declared';
    };
    return {
      get language() {
        return language;
      },
      get isCatalog() {
        return isCatalog === true;
      },
      write: (chunk) => {
        for (let start = 0; start < chunk.length && !this.#isFlooded;) {
          const end = chunk.indexOf(NEWLINE, start);
          const part = chunk.subarray(start, end === -1 ? chunk.length : end);
          if (!this.#count(part.length, end === -1 ? 0 : 1)) return;
          append(part);
          // A whole object is handled before its newline arrives, so that it gets the right time.
          if (end !== -1 || (length === part.length && isJsonObject(part))) endLine();
          if (end !== -1) lineNumber++;
          start += part.length + 1;
        }
      },
      end: () => {
        if (!this.#isFlooded) endLine();
      },
    };
  }

  /** Records that an assertion may be missing. */
  reportProblem(problem: string, line?: string): void {
    if (this.#problems.has(problem) || this.#problems.size >= MAX_LOGGED_PROBLEMS) return;
    this.#problems.add(problem);
    const quote = line !== undefined && { line: line.slice(0, MAX_QUOTED_CHARS) };
    this.#emit({ type: 'assertion-output', node: this.#node, status: 'incomplete', problem, ...quote });
  }

  /** Records that all output has been read. */
  close(): void {
    this.#setStatus('closed');
  }

  /** Returns false if this output exceeds a limit. */
  #count(bytes: number, newlines: number): boolean {
    const { totalMiB, lines } = OUTPUT_LIMITS;
    this.#bytes += bytes + newlines;
    this.#lines += newlines;
    this.#isFlooded = this.#lines > lines || this.#bytes > totalMiB * 1024 * 1024;
    if (this.#isFlooded) {
      const limit = this.#lines > lines ? `${lines} lines` : `${totalMiB} MiB`;
      this.reportProblem(`the programs wrote more than ${limit}, so the rest was not read`);
    }
    return !this.#isFlooded;
  }

  #addLine(parsed: SdkLine, line: string, position: string): void {
    if (parsed.type === 'invalid') {
      this.reportProblem(`${position} ${parsed.problem}`, line);
      return;
    }
    this.#setStatus('started');
    if (parsed.type === 'sdk' && parsed.defect !== undefined) this.reportProblem(parsed.defect);
    if (parsed.type === 'setup-complete') this.#setStatus('setup-complete');
    if (parsed.type === 'assertion') this.#addAssertion(parsed.assertion);
  }

  #addAssertion(assertion: SdkAssertion): void {
    const { kind, message, state } = assertion;
    const key = `${kind} ${message}`;
    const states = this.#states.get(key) ?? new Set();
    if (states.has(state)) return;
    if (states.size === 0 && this.#states.size >= OUTPUT_LIMITS.assertions) {
      this.reportProblem(`the programs have more than ${OUTPUT_LIMITS.assertions} different assertions`);
      // Violations have a reserve, so that they still fail the run.
      if (state !== 'violated' || this.#states.size >= 2 * OUTPUT_LIMITS.assertions) return;
    }
    this.#states.set(key, states.add(state));
    this.#emit({ type: 'assertion', node: this.#node, ...assertion });
  }

  #setStatus(status: AssertionOutputEvent['status']): void {
    if (this.#statuses.has(status)) return;
    this.#statuses.add(status);
    this.#emit({ type: 'assertion-output', node: this.#node, status });
  }
}

function isJsonObject(data: Buffer): boolean {
  return isMap(tryParseJson(data.toString()));
}
