import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';
import { computeLogChecksum } from '../../src/results/check/log/log-state.ts';
import { readEvents } from '../../src/results/check/log/read-log.ts';
import { getConvergenceRows } from '../../src/results/report/format-convergence.ts';
import { evaluateLogs } from '../../src/results/report/render-reports.ts';
import { readRunFile } from '../../src/orchestration/runner/directory/run-directory.ts';
import { listWatches } from '../../src/plugins/observe/signals.ts';
import { assertSignalLabels } from '../contract/labels.ts';
import { useTempDirectory } from '../scratch.ts';
import { unpackFixture } from '../unpack-fixture.ts';
import { assertGolden } from './golden.ts';
import { assertSameValues } from './same-values.ts';

/**
 * Evaluates real runs of the bundled scenarios again. The recordings are in recorded/LAB/, with at least one for each lab.
 * docs/contributing/testing.md says how to add one.
 */
const root = fileURLToPath(new URL('../../', import.meta.url));
const recordings = globSync('recorded/*/*.tar.xz', { cwd: join(root, 'test/golden') }).sort();

const formatValue = (value) => JSON.stringify(typeof value === 'number' ? Number(value.toPrecision(6)) : value);

/** Has one line for each result and no sentences, so that a diff shows only the results that have changed. */
function formatResults({ run, verdict, claims, checks, measures }) {
  const lines = [
    run.command.join(' '),
    `run ${verdict.outcome}`,
    ...checks.map(({ outcome, name }) => `check ${outcome}: ${name}`),
    ...claims
      .filter(({ about }) => about !== 'check')
      .map(({ outcome, cause, id }) => `claim ${outcome} (${cause}): ${id}`),
    ...measures.map(({ status, name, value, unit }) => `measure ${status}: ${name} = ${formatValue(value)} ${unit}`),
  ];
  return lines.map((line) => `${line.trimEnd()}\n`).join('');
}

/** Real labs have signals that the examples in the contract tests lack. */
function assertAllSignalsLabeled(plan, signals) {
  const derived = new Set(plan.observers.flatMap(({ derived = [] }) => derived.map(({ path }) => path)));
  for (const { id, params, watchKind } of listWatches(plan)) {
    const own = signals.filter(({ name }) => name.startsWith(`${id}.`) && !derived.has(name));
    assertSignalLabels(
      watchKind,
      own.map(({ name, type }) => ({ path: name, valueType: type })),
      params,
    );
  }
}

describe('the recorded runs', () => {
  const { path } = useTempDirectory();

  it('cover the lab of every bundled scenario', () => {
    const labs = globSync('scenarios/*.yml', { cwd: root, absolute: true }).map(
      (file) => /\.\.\/labs\/([^/]+)\//u.exec(readFileSync(file, 'utf8'))[1],
    );
    assert.deepEqual(new Set(recordings.map((file) => basename(dirname(file)))), new Set(labs));
  });

  function readRecording(file: string) {
    unpackFixture(join(root, 'test/golden', file), path());
    const [events, host] = ['events', 'host'].map((name) => readFileSync(join(path(), `${name}.ndjson`), 'utf8'));
    return { run: readRunFile(path()), events: readEvents(events).records, digest: computeLogChecksum(events), host };
  }

  for (const file of recordings) {
    it(`keep their results, and show the same values in every output: ${basename(file, '.tar.xz')}`, () => {
      const logs = readRecording(file);
      const evaluated = evaluateLogs(logs);
      const { report } = evaluated;
      assertGolden(file.replace('.tar.xz', '.txt'), formatResults(report));
      assertAllSignalsLabeled(logs.run.plan, report.signals);
      assertSameValues(evaluated);
    });
  }

  it('show the range of a loss that slow answers can hide in the convergence table', () => {
    const { report } = evaluateLogs(readRecording('recorded/stretched-firewalls/tromboning-failed.tar.xz'));
    const losses = new Map(
      getConvergenceRows(report)
        .slice(0, 4)
        .map(([, probe, loss]) => [probe, loss]),
    );
    assert.match(losses.get('web'), /^0 s \(or up to 2[.\d]* s\)$/u);
    assert.equal(losses.get('ping'), 'none');
  });

  for (const [counter, message] of Object.entries({
    bypassed: /may have bypassed the fault/u,
    undecided: /headers that the filter cannot parse/u,
    routed: /were routed across the partition/u,
    misdirected: /sent to a shared MAC address/u,
  })) {
    it(`do not pass if a fault has counted one frame as ${counter}`, () => {
      const logs = readRecording('recorded/gateway-pair/vrrp-silent-cut.tar.xz');
      const events = logs.events.map((event) => (event.type === 'dose' ? { ...event, [counter]: 1 } : event));
      const { verdict } = evaluateLogs({ ...logs, events }).report;
      assert.equal(verdict.outcome, 'inconclusive');
      assert.match(verdict.reason, message);
    });
  }
});
