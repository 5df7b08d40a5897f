import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Report, ReportCheck } from '../../../../src/results/report/report.ts';
import { RUN_OPTIONS, SEED } from '../../run/chaos-run.ts';
import { warmChaos } from '../../run/warm-chaos.ts';
import { prepareSdks } from './sdks.ts';

const here = dirname(fileURLToPath(import.meta.url));

/** Runs a scenario in a lab whose nodes have the SDKs and the test programs. */
export class SdkRun {
  readonly exitCode: number | null;
  readonly output: string;
  readonly report: Report;
  readonly #directory = mkdtempSync(join(tmpdir(), 'chaos-test-'));

  constructor(nodes: object, scenario: object, ...args: readonly string[]) {
    const defaults = {
      kind: 'linux',
      image: 'chaos/linux',
      binds: [`${prepareSdks()}:/sdk`, `${here}/bank.py:/bank.py`, `${here}/say.sh:/say.sh`],
      env: { PYTHONPATH: '/sdk/python' },
    };
    const file = join(this.#directory, 'sdk.yml');
    writeFileSync(
      join(this.#directory, 'sdk.clab.yml'),
      JSON.stringify({ name: 'sdk', topology: { defaults, nodes } }),
    );
    writeFileSync(file, JSON.stringify({ name: 'sdk', lab: 'sdk.clab.yml', recovery: '1s', ...scenario }));
    const result = this.#chaos('run', file, '--seed', SEED, '--out', join(this.#directory, 'run'), ...args);
    this.exitCode = result.status;
    this.output = result.output;
    assert.ok([0, 1, 2].includes(result.status ?? -1), result.output);
    this.report = JSON.parse(this.read('report.json')) as Report;
  }

  read(name: string): string {
    return readFileSync(join(this.#directory, 'run', name), 'utf8');
  }

  check(name: string): ReportCheck {
    const check = this.report.checks.find((each) => each.name === name);
    assert.ok(check !== undefined, `no check "${name}" in:\n${this.output}`);
    return check;
  }

  replay(): { status: number | null; output: string } {
    return this.#chaos('replay', join(this.#directory, 'run'));
  }

  remove(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #chaos(...args: readonly string[]): { status: number | null; output: string } {
    const { code, stdout, stderr } = warmChaos(args, this.#directory, RUN_OPTIONS);
    return { status: code, output: stdout + stderr };
  }
}

/** `$$` is a literal `$` in a scenario. */
export function shellStep(id: string, at: string, node: string, script: string): object {
  return { id, at, act: { as: node, argv: ['sh', '-c', script.replaceAll('$', '$$$$')] } };
}

/** Programs that violate an assertion just before they are replaced, or at the same time as another process. */
export const RESTARTS = {
  nodes: {
    // Each start has its own message.
    go: {
      cmd: `sh -c 'echo >>/tmp/starts; exec /sdk/truncating start-$$(wc -l </tmp/starts) stay'`,
      labels: { role: 'app' },
    },
    py: { exec: ['python3 /bank.py exec-line'], user: 'nobody', labels: { role: 'app' } },
    policy: {
      cmd: `sh -c 'echo >>/tmp/starts; n=$$(wc -l </tmp/starts); [ $$n -lt 4 ] || exec sleep 3600; /sdk/truncating policy-$$n'`,
      'restart-policy': 'always',
      labels: { role: 'app' },
    },
  },
  timeline: [
    { id: 'restart', at: '2s', for: '100ms', kill: { node: 'go', service: 'cmd' } },
    shellStep('loop', '0s', 'go', 'for i in $(seq 20); do /sdk/truncating loop-$i; done'),
    shellStep('pair', '0s', 'go', '/sdk/truncating left wait & /sdk/truncating right wait; wait'),
    shellStep('new-pair', '0s', 'go', '/sdk/appending new-left wait & /sdk/appending new-right wait; wait'),
    shellStep(
      'last-words',
      '1s',
      'py',
      'python3 /bank.py one & python3 /bank.py two; wait; /sdk/truncating last-words',
    ),
    { id: 'stop', at: 'last-words.end', for: '1s', 'node-stop': { node: 'py' } },
    shellStep('rebooted', 'stop.end + 4s', 'py', '/sdk/truncating rebooted'),
  ],
  violations: [
    ...[1, 2, 3].map((start) => `go policy-${start}`),
    ...['start-1', 'start-2', 'left', 'right', 'new-left', 'new-right', 'last-words', 'rebooted'].map(
      (name) => `go ${name}`,
    ),
    ...Array.from({ length: 20 }, (_, i) => `go loop-${i + 1}`),
    ...['exec-line', 'one', 'two'].map((name) => `python ${name}`),
  ],
};

/** Asserts that the observer `app` reported exactly these violations, and doubts only the old Go SDK. */
export function assertViolations(run: SdkRun, messages: readonly string[]): void {
  const failed = run.report.checks.filter(({ name, outcome }) => outcome === 'fail' && name.startsWith('app '));
  assert.deepEqual(failed.map(({ name }) => name).sort(), messages.map((message) => `app always: ${message}`).sort());
  const { notes } = run.check('app output is complete');
  assert.ok(notes.length > 0);
  for (const note of notes) assert.match(note, /the Go SDK 0.7 drops/);
}
