import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import type { HuntReport, ReportCoverage } from '../src/hunt/report/hunt-report.ts';
import { packageRoot } from '../src/kernel/package-paths.ts';
import { createMeasurement, median, skipWithoutKernel, type Benchmark, type Measurement } from './benchmark.ts';
import { QUICK_BUGS, readWithoutChecks } from './hunt.ts';

const SEEDS = [1, 2, 3];
const SCHEDULE_COUNT = 120;

async function runHunt(folder: string, search: string, seed: number): Promise<ReportCoverage> {
  const cwd = mkdtempSync(join(tmpdir(), 'bench-'));
  try {
    writeFileSync(join(cwd, 'search.yml'), readWithoutChecks(folder));
    await execa(
      process.execPath,
      [
        ...[join(packageRoot, 'dist/cli/main.js'), 'hunt', 'search.yml', '--search', search],
        ...['--seed', String(seed), '--runs', String(SCHEDULE_COUNT), '--out', 'hunt'],
      ],
      { cwd },
    );
    const { coverage } = JSON.parse(readFileSync(join(cwd, 'hunt', 'hunt.json'), 'utf8')) as HuntReport;
    const { combinations, logMessages } = coverage;
    console.error(`${folder}, ${search}, seed ${seed}: ${combinations} combinations, ${logMessages} log messages`);
    return coverage;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

async function measure(folder: string): Promise<readonly Measurement[]> {
  const results = { guided: [] as ReportCoverage[], random: [] as ReportCoverage[] };
  for (const seed of SEEDS) {
    for (const search of ['guided', 'random'] as const) results[search].push(await runHunt(folder, search, seed));
  }
  const compare = (key: 'combinations' | 'logMessages', unit: string): Measurement =>
    createMeasurement(`hunt coverage of ${folder}, guided`, median(results.guided.map((each) => each[key])), unit, {
      name: 'random',
      value: median(results.random.map((each) => each[key])),
    });
  return [compare('combinations', 'combinations'), compare('logMessages', 'messages')];
}

export const huntCoverageBenchmark: Benchmark = {
  name: 'hunt-coverage',
  isLong: true,
  skip: skipWithoutKernel,
  async run() {
    const measurements: Measurement[] = [];
    for (const { folder } of QUICK_BUGS) measurements.push(...(await measure(folder)));
    return measurements;
  },
};
