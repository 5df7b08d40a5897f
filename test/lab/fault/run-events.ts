import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';
import type { NodeFaultEvent, RunEvent } from '../../../src/model/events/events.ts';
import type { RunFile } from '../../../src/experiment/run-file/run-file.ts';
import type { JournalEntry } from '../../../src/lab/undo/journal.ts';
import { RUN_OPTIONS, SEED } from '../run/chaos-run.ts';
import { warmChaos } from '../run/warm-chaos.ts';

const root = join(dirname(fileURLToPath(import.meta.url)), '../../..');

export type TimedNodeFaultEvent = NodeFaultEvent & { readonly t: number };

/** Runs a scenario with the built CLI in the embedded kernel, and holds its results. */
export class RunEvents {
  readonly exitCode: number | null;
  readonly output: string;
  readonly events: readonly RunEvent[];
  readonly journal: readonly JournalEntry[];
  /** The content of each log, by a name such as 'r1/keepalived'. */
  readonly logs: ReadonlyMap<string, string>;
  /** The reasons why faults were not verified. */
  readonly faultProblems: readonly string[];
  readonly #plan: RunFile['plan'];

  /** @param scenario a file in this directory, or a scenario object with absolute paths */
  constructor(scenario: string | object, ...extraArgs: readonly string[]) {
    const out = mkdtempSync(join(tmpdir(), 'chaos-test-'));
    const scenarioPath = `${out}.yml`;
    try {
      if (typeof scenario === 'object') writeFileSync(scenarioPath, JSON.stringify(scenario));
      const file = typeof scenario === 'object' ? scenarioPath : join(root, 'test/lab/fault', scenario);
      const seed = extraArgs.includes('--seed') ? [] : ['--seed', SEED];
      const runFlags = ['--kernel', 'embedded', '--clock', 'warp', ...seed];
      const result = warmChaos(['run', file, ...runFlags, '--quiet', '--out', out, ...extraArgs], root, RUN_OPTIONS);
      this.exitCode = result.code;
      this.output = result.stdout + result.stderr;
      assert.ok(existsSync(join(out, 'events.ndjson')), this.output);
      const readText = (name: string): string => readFileSync(join(out, name), 'utf8');
      const readJsonLines = (name: string): unknown[] =>
        readText(name)
          .trimEnd()
          .split('\n')
          .filter((line) => line !== '')
          .map((line) => JSON.parse(line) as unknown);
      this.events = readJsonLines('events.ndjson') as RunEvent[];
      this.logs = new Map(
        globSync('logs/**/*.log', { cwd: out }).map((path) => [path.replace(/^logs\/|\.log$/gu, ''), readText(path)]),
      );
      this.journal = readJsonLines('undo.ndjson') as JournalEntry[];
      this.faultProblems = existsSync(join(out, 'report.json'))
        ? JSON.parse(readText('report.json')).dose.problems
        : [];
      this.#plan = (JSON.parse(readText('run.json')) as RunFile).plan;
    } finally {
      rmSync(out, { recursive: true, force: true });
      rmSync(scenarioPath, { force: true });
    }
  }

  /** Asserts that nothing crashed, every action had the expected exit code, and all node changes were undone. */
  assertCompleted(): void {
    assert.ok(this.exitCode === 0 || this.exitCode === 2, this.output);
    const failed = this.events.filter((event) => event.type === 'act' && event.rc !== event.expected);
    assert.deepEqual(failed, []);
    this.assertAllUndone();
  }

  /** Asserts that all node changes were undone. */
  assertAllUndone(): void {
    assert.ok(this.events.every((event) => event.type !== 'not-undone' && event.type !== 'not-back'));
    const undone = this.journal.filter(({ state }) => state === 'undone');
    const planned = this.journal.filter(({ state }) => state === 'planned');
    assert.equal(undone.length, planned.length);
  }

  /** Returns the fault kinds that were injected. */
  injectedKinds(): ReadonlySet<string> {
    const startedSteps = new Set(
      this.events.flatMap((event) => (event.type === 'edge' && event.edge === 'start' ? [event.step] : [])),
    );
    const steps = this.#plan.steps.filter(({ id }) => startedSteps.has(id));
    return new Set(steps.flatMap(({ faults }) => faults.map(({ kind }) => kind)));
  }

  /** Returns the node fault event at the start or end of a step. Fails if it is missing or has problems. */
  nodeFaultEvent(step: string, edge: 'on' | 'off' = 'on'): TimedNodeFaultEvent {
    const found = this.events.find(
      (event) => event.type === 'node-fault' && event.step === step && event.edge === edge,
    );
    assert.ok(found?.type === 'node-fault', `${step} ${edge} has no node-fault event:\n${this.output}`);
    assert.deepEqual(found.problems, [], step);
    return found;
  }

  /** Returns the steps that had no effect. */
  ineffectiveSteps(): readonly string[] {
    return this.events.flatMap((event) => {
      if (event.type === 'node-fault') return (event.unheeded ?? []).map((reason) => `${event.step}: ${reason}`);
      const isIgnored = event.type === 'dose' && event.quantity === 'heeded' && event.measured !== 1;
      return isIgnored ? [event.step] : [];
    });
  }

  /** Returns the last value of a signal before a time in seconds. */
  signalAt(path: string, atS: number): unknown {
    const found = this.events.findLast(
      (event) => event.type === 'signal' && event.signal === path && event.t < atS * 1e9,
    );
    return found?.type === 'signal' ? found.value : undefined;
  }

  /** Returns the output of an `exec` fault. */
  execOutput(step: string): string {
    return /^[^:]*: [^:]*: (.*)$/u.exec(this.nodeFaultEvent(step).readBack)?.[1] ?? '';
  }

  /** Returns the output of an `act` step. */
  actionOutput(step: string): string {
    const found = this.events.find((event) => event.type === 'act' && event.step === step);
    assert.ok(found?.type === 'act', `${step} did not run:\n${this.output}`);
    return found.output;
  }

  /** Returns how many frames reached a fault's rule, and how many it affected. */
  verificationCounts(step: string): { readonly seen: number; readonly hit: number } {
    const found = this.events.find((event) => event.type === 'dose' && event.step === step);
    assert.ok(found?.type === 'dose', `${step} has no verification event`);
    return found;
  }
}
