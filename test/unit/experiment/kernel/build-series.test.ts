import { strict as assert } from 'node:assert';
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ChaosError } from '../../../../src/base/errors/chaos-error.ts';
import { buildFirstWorkingSeries, type SeriesWorkspace } from '../../../../src/experiment/kernel/build/build-series.ts';
import { summarizeSeriesFailure, type BuildStage } from '../../../../src/experiment/kernel/build/series-failure.ts';
import { KERNEL_SERIES, requireSeries, seriesToBuild } from '../../../../src/experiment/kernel/series.ts';

const STAGES = ['download', 'patch', 'compile', 'boot'] as const;
const stepNames = (series: string, count = 4): string[] => STAGES.slice(0, count).map((stage) => `${stage} ${series}`);
const buildError = (message: string): Error => new ChaosError('cannot-run-here', message);
const interrupted = new ChaosError('interrupted', 'Ctrl-C');

describe('the kernel build over several series', () => {
  let cache = '';
  let steps: string[] = [];
  let progress: string[] = [];

  beforeEach(() => (cache = mkdtempSync(join(tmpdir(), 'kernel-cache-'))));
  afterEach(() => rmSync(cache, { recursive: true, force: true }));

  /** @param errors the errors that steps throw, keyed by 'STAGE SERIES' */
  function build(errors: Record<string, Error> = {}, candidates = KERNEL_SERIES): Promise<readonly string[]> {
    steps = [];
    progress = [];
    const step = (stage: BuildStage) => (workspace: SeriesWorkspace) => {
      const name = `${stage} ${workspace.series.name}`;
      steps.push(name);
      for (const path of [workspace.logPath, join(workspace.out, 'object')]) appendFileSync(path, `${name}\n`);
      return name in errors ? Promise.reject(errors[name] as Error) : Promise.resolve();
    };
    return buildFirstWorkingSeries(
      {
        cache,
        recipe: 'recipe',
        candidates,
        onStep: (line) => progress.push(line),
        steps: {
          download: (workspace) => step('download')(workspace).then(() => `${workspace.series.name}.1-1`),
          patch: step('patch'),
          compile: step('compile'),
          boot: step('boot'),
        },
      },
      ({ version, failures }) => Promise.resolve([version, ...failures.map(summarizeSeriesFailure)]),
    );
  }

  it('builds only the first series if it works', async () => {
    assert.deepEqual(await build(), ['7.3.1-1']);
    assert.deepEqual(steps, stepNames('7.3'));
    assert.deepEqual(readdirSync(cache), []);
  });

  it('starts with the series of an existing kernel', async () => {
    assert.deepEqual(await build({}, seriesToBuild([])), ['7.3.1-1']);
    assert.deepEqual(await build({}, seriesToBuild(['6.12.117-1'])), ['6.12.1-1']);
  });

  const failureTexts = ['could not be downloaded', 'could not be patched', 'did not compile', 'did not boot'];
  for (const [index, stage] of STAGES.entries()) {
    it(`falls back to the next series after a ${stage} failure and keeps only the log`, async () => {
      const reason = `Linux 7.3 ${failureTexts[index] ?? ''}: the cause`;
      const result = await build({ [`${stage} 7.3`]: buildError('the cause\ndetails') });
      assert.deepEqual(result, ['6.12.1-1', reason]);
      assert.deepEqual(steps, [...stepNames('7.3', index + 1), ...stepNames('6.12')]);
      assert.deepEqual(progress, [reason, 'trying Linux 6.12 instead']);
      assert.deepEqual(readdirSync(cache), ['failed-7.3.log']);
      assert.ok(readFileSync(join(cache, 'failed-7.3.log'), 'utf8').endsWith(`${stage} 7.3\n`));
    });

    it(`does not count an interruption of the ${stage} step as a failure`, async () => {
      await assert.rejects(build({ [`${stage} 7.3`]: interrupted }), interrupted);
      assert.deepEqual(steps, stepNames('7.3', index + 1));
      assert.deepEqual(await build(), ['7.3.1-1']);
      // A partly patched tree is unpacked again, a complete one is kept.
      assert.deepEqual(steps, stepNames('7.3').slice(index < 2 ? 0 : 2));
    });
  }

  it('lists the reason and a hint for each series if all fail, and tries all again next time', async () => {
    const errors = { 'compile 7.3': buildError('no rule\noutput'), 'patch 6.12': new Error('ENOSPC') };
    await assert.rejects(build(errors), {
      code: 'cannot-run-here',
      message: /7\.3 did not compile: no rule\n +output\n +log: .*\n +Linux 6\.12 could not be patched: ENOSPC/,
      hint: /^7\.3: .*compiler error.*\n +6\.12: Debian's source has changed/,
    });
    assert.deepEqual(readdirSync(cache).sort(), ['failed-6.12.log', 'failed-7.3.log']);
    assert.deepEqual(await build(), ['7.3.1-1']);
    assert.deepEqual(readdirSync(cache), ['failed-6.12.log']);
  });

  it('prefers the hint of the error, and prints a common hint once', async () => {
    const error = new ChaosError('cannot-run-here', 'expired', { hint: 'set the clock' });
    await assert.rejects(build({ 'download 7.3': error, 'download 6.12': error }), {
      hint: 'set the clock',
    });
  });

  it('continues an interrupted fallback without compiling the failed series again', async () => {
    await assert.rejects(build({ 'boot 7.3': buildError('panic'), 'compile 6.12': interrupted }));
    assert.deepEqual(await build(), ['6.12.1-1', 'Linux 7.3 did not boot: panic']);
    assert.deepEqual(steps, ['compile 6.12', 'boot 6.12']);
  });

  it('tries a failed series again if the user asks for it, and does not fall back', async () => {
    await assert.rejects(build({ 'boot 7.3': buildError('panic'), 'compile 6.12': interrupted }));
    const requestedSeries = [requireSeries('7.3', '--series')];
    await assert.rejects(build({ 'boot 7.3': buildError('again') }, requestedSeries), /did not boot: again/);
    assert.deepEqual(steps, stepNames('7.3'));
    assert.deepEqual(readdirSync(join(cache, 'build')), ['recipe-6.12']);
  });
});
