import type { LabEvent } from '../../../model/events/lab-events.ts';
import type { Poll, ValueProblem } from './poll.ts';
import { getValuePath, RESPONDS, type ValuesParams } from './values-schema.ts';

type Notice = Extract<LabEvent, { type: 'notice' }>;

/** The most notices of each severity that one observer emits. */
const MAX_NOTICES = 10;

/** Explains unknown values, and reports the problems that make a run inconclusive whatever its checks read. */
export class ValueProblems {
  readonly #id: string;
  readonly #params: ValuesParams;
  readonly #emit: (notice: Notice) => void;
  readonly #lastPolls = new Map<string, Poll>();
  readonly #respondedNodes = new Set<string>();
  readonly #knownPaths = new Set<string>();
  /** Why a signal was last unknown although its node responded. */
  readonly #lastReasons = new Map<string, string>();
  /** By signal name: what the responses lack, or null if one of them had a value. */
  readonly #missingReasons = new Map<string, string | null>();
  readonly #announced = { invalid: new Set<string>(), unknown: new Set<string>() };
  #isReady = false;

  constructor(id: string, params: ValuesParams, emit: (notice: Notice) => void) {
    this.#id = id;
    this.#params = params;
    this.#emit = emit;
  }

  /** Problems that disappear before this call are not reported, because programs pass through odd states as they start. */
  onReady(): void {
    this.#isReady = true;
    for (const [node, poll] of this.#lastPolls) this.onPoll(node, poll);
  }

  onPoll(node: string, poll: Poll): void {
    const { responds, readings = [], problem } = poll;
    this.#lastPolls.set(node, poll);
    if (responds === true) this.#respondedNodes.add(node);
    if (problem !== undefined && responds !== false) this.#announceUnknown(`${this.#id}.${node}.*`, problem);
    for (const [name, reading] of readings) {
      const path = getValuePath(this.#id, node, name);
      if ('value' in reading) {
        this.#knownPaths.add(path);
        if (this.#missingReasons.get(name) !== null) this.#missingReasons.set(name, reading.missingReason ?? null);
      } else {
        this.#lastReasons.set(path, reading.reason);
        this.#announceUnknown(path, reading);
      }
    }
  }

  /** Reports the signals that never had a value. A check could otherwise skip them through `responds`, and pass. */
  onEnd(): void {
    for (const node of this.#params.nodes) {
      if (!this.#respondedNodes.has(node)) {
        const poll = this.#lastPolls.get(node);
        const reason = poll?.problem?.reason ?? 'the run ended before the first poll';
        const outcome = poll?.responds === null ? 'never gave a usable response' : 'never responded';
        this.#announce(`${this.#id}.${node}.*`, `${this.#id}: ${node} ${outcome}: ${reason}`, true);
        continue;
      }
      for (const name of Object.keys(this.#params.signals)) {
        const path = getValuePath(this.#id, node, name);
        if (this.#knownPaths.has(path)) continue;
        this.#announce(path, `${path} never had a value: ${this.#lastReasons.get(path) ?? ''}`, true);
      }
    }
    for (const [name, reason] of this.#missingReasons) {
      const path = getValuePath(this.#id, '*', name);
      if (reason !== null) this.#announce(path, `${path} only ever had its 'missing' value: ${reason}`, false);
    }
  }

  /** Returns why a signal is unknown or false. For a signal that belongs to no node, returns the reasons of all nodes. */
  explain(path: string): readonly string[] {
    const names = [RESPONDS, ...Object.keys(this.#params.signals)];
    const all = [...this.#lastPolls].flatMap(([node, { readings, problem }]) =>
      names.map((name) => {
        const reading = readings?.get(name) ?? problem;
        const reasons = reading !== undefined && 'reason' in reading ? [`${node}: ${reading.reason}`] : [];
        return { path: getValuePath(this.#id, node, name), reasons };
      }),
    );
    const own = all.find((signal) => signal.path === path);
    return own?.reasons ?? [...new Set(all.flatMap(({ reasons }) => reasons))].slice(0, MAX_NOTICES);
  }

  #announceUnknown(subject: string, { reason, isInvalid }: ValueProblem): void {
    if (!this.#isReady) return;
    this.#announce(subject, `${subject} ${isInvalid ? 'cannot be read' : 'is unknown'}: ${reason}`, isInvalid === true);
  }

  #announce(subject: string, message: string, isInconclusive: boolean): void {
    const announced = this.#announced[isInconclusive ? 'invalid' : 'unknown'];
    if (announced.has(subject) || announced.size >= MAX_NOTICES) return;
    announced.add(subject);
    this.#emit({ type: 'notice', message, ...(isInconclusive && { inconclusive: true }) });
  }
}
