import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';
import type { NodeFaultEvent, RunEvent } from '../../../src/events/events.ts';
import type { RunFile } from '../../../src/events/run-file.ts';
import type { JournalEntry } from '../../../src/undo/journal.ts';
import { SEED } from '../run/chaos-run.ts';

const root = join(dirname(fileURLToPath(import.meta.url)), '../../..');

export type TimedNodeFaultEvent = NodeFaultEvent & { readonly t: number };

/** A scenario, run to its end in the embedded kernel by the built CLI, with what it left. */
export class RunEvents {
  readonly code: number | null;
  readonly output: string;
  readonly events: readonly RunEvent[];
  readonly journal: readonly JournalEntry[];
  /** 'r1/keepalived' -> what it logged */
  readonly logs: ReadonlyMap<string, string>;
  readonly #plan: RunFile['plan'];

  /** @param scenario a file of this directory, or what would stand in one (with absolute paths) */
  constructor(scenario: string | object, ...extraArgs: readonly string[]) {
    const out = mkdtempSync(join(tmpdir(), 'chaos-test-'));
    const scenarioPath = `${out}.yml`;
    try {
      if (typeof scenario === 'object') writeFileSync(scenarioPath, JSON.stringify(scenario));
      const file =
        typeof scenario === 'object' ? scenarioPath : join(root, 'test/lab/fault', scenario);
      const seed = extraArgs.includes('--seed') ? [] : ['--seed', SEED];
      const runFlags = ['--kernel', 'embedded', '--clock', 'warp', ...seed];
      const argv = [
        join(root, 'dist/cli/main.js'),
        'run',
        file,
        ...runFlags,
        '--quiet',
        '--out',
        out,
      ];
      const result = spawnSync(process.execPath, [...argv, ...extraArgs], {
        cwd: root,
        encoding: 'utf8',
      });
      this.code = result.status;
      this.output = result.stdout + result.stderr;
      const text = (name: string): string => readFileSync(join(out, name), 'utf8');
      const lines = (name: string): unknown[] =>
        text(name)
          .trimEnd()
          .split('\n')
          .filter((line) => line !== '')
          .map((line) => JSON.parse(line) as unknown);
      this.events = lines('events.ndjson') as RunEvent[];
      this.logs = new Map(
        globSync('logs/**/*.log', { cwd: out }).map((path) => [
          path.replace(/^logs\/|\.log$/gu, ''),
          text(path),
        ]),
      );
      this.journal = lines('undo.ndjson') as JournalEntry[];
      this.#plan = (JSON.parse(text('run.json')) as RunFile).plan;
    } finally {
      rmSync(out, { recursive: true, force: true });
      rmSync(scenarioPath, { force: true });
    }
  }

  /** Nothing crashed, every command ended as it should, all that was done in nodes is undone. */
  assertCompleted(): void {
    assert.ok(this.code === 0 || this.code === 2, this.output);
    const failed = this.events.filter(
      (event) => event.type === 'act' && event.rc !== event.expected,
    );
    assert.deepEqual(failed, []);
    this.assertAllUndone();
  }

  /** All that was done in nodes is undone. */
  assertAllUndone(): void {
    assert.ok(
      this.events.every((event) => event.type !== 'not-undone' && event.type !== 'not-back'),
    );
    const undone = this.journal.filter(({ state }) => state === 'undone');
    const planned = this.journal.filter(({ state }) => state === 'planned');
    assert.equal(undone.length, planned.length);
  }

  /** The kinds of faults that came into force. */
  injectedKinds(): ReadonlySet<string> {
    const startedSteps = new Set(
      this.events.flatMap((event) =>
        event.type === 'edge' && event.edge === 'start' ? [event.step] : [],
      ),
    );
    const steps = this.#plan.steps.filter(({ id }) => startedSteps.has(id));
    return new Set(steps.flatMap(({ faults }) => faults.map(({ kind }) => kind)));
  }

  /** What a step did to nodes at one of its ends; fails where it was not done. */
  nodeFaultEvent(step: string, edge: 'on' | 'off' = 'on'): TimedNodeFaultEvent {
    const found = this.events.find(
      (event) => event.type === 'node-fault' && event.step === step && event.edge === edge,
    );
    assert.ok(
      found?.type === 'node-fault',
      `${step} ${edge} has no node-fault event:\n${this.output}`,
    );
    assert.deepEqual(found.problems, [], step);
    return found;
  }

  /** The steps of which nobody took notice. */
  ineffectiveSteps(): readonly string[] {
    return this.events.flatMap((event) => {
      if (event.type === 'node-fault')
        return (event.unheeded ?? []).map((reason) => `${event.step}: ${reason}`);
      const isIgnored =
        event.type === 'dose' && event.quantity === 'heeded' && event.measured !== 1;
      return isIgnored ? [event.step] : [];
    });
  }

  /** The last value that a signal had before a moment, s. */
  signalAt(path: string, atS: number): unknown {
    const found = this.events.findLast(
      (event) => event.type === 'signal' && event.signal === path && event.t < atS * 1e9,
    );
    return found?.type === 'signal' ? found.value : undefined;
  }

  /** What a step's command said (`exec`). */
  execOutput(step: string): string {
    return /^[^:]*: [^:]*: (.*)$/u.exec(this.nodeFaultEvent(step).readBack)?.[1] ?? '';
  }

  /** What an operator's command said (`act`). */
  actionOutput(step: string): string {
    const found = this.events.find((event) => event.type === 'act' && event.step === step);
    assert.ok(found?.type === 'act', `${step} did not run:\n${this.output}`);
    return found.output;
  }

  /** The frames that met a fault's rule, and those that it took. */
  dose(step: string): { readonly seen: number; readonly hit: number } {
    const found = this.events.find((event) => event.type === 'dose' && event.step === step);
    assert.ok(found?.type === 'dose', `${step} has no verification event`);
    return found;
  }
}
