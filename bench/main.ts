import type { Benchmark, Measurement } from './benchmark.ts';
import { underLoadBenchmark } from './under-load.ts';
import { chainBenchmark } from './chain.ts';
import { clockBenchmarks } from './clocks.ts';
import { composeBenchmark } from './compose.ts';
import { driversBenchmark } from './drivers.ts';
import { falseAlarmsBenchmark } from './false-alarms.ts';
import { faultTimingBenchmark } from './fault-timing.ts';
import { updateFindings } from '../scripts/docs/case-studies/update-findings.ts';
import { flowsBenchmark } from './flows.ts';
import { gateBenchmark } from './gate.ts';
import { huntBenchmarks } from './hunt.ts';
import { labHostBenchmark } from './lab-host.ts';
import { longHistoryBenchmark } from './long-history.ts';
import { mininetBenchmark } from './mininet.ts';
import { warpSpeedBenchmark } from './warp-speed.ts';
import { largeSweepBenchmark } from './large-sweep.ts';
import { prefixesBenchmark } from './prefixes.ts';
import { queueBenchmark, workersBenchmark } from './queue.ts';
import { releaseBenchmarks } from './release.ts';
import { reportBenchmark } from './report.ts';
import { reviewBenchmark } from './review.ts';
import { observedRoutersBenchmark, routersBenchmark } from './routers.ts';
import { startUpBenchmark } from './start-up.ts';
import { throughputBenchmark } from './throughput.ts';
import { valuesBenchmark } from './values.ts';
import { workBenchmark } from './work.ts';
import { worstCaseBenchmark } from './worst-case.ts';

/**
 * `npm run bench -- [--json] [NAME...]` runs the named benchmarks, or all but the long ones.
 * `npm run bench -- findings [PAGE...]` measures the tables of docs/case-studies.
 */
const benchmarks: readonly Benchmark[] = [
  startUpBenchmark,
  chainBenchmark,
  composeBenchmark,
  underLoadBenchmark,
  driversBenchmark,
  mininetBenchmark,
  warpSpeedBenchmark,
  ...releaseBenchmarks,
  routersBenchmark,
  observedRoutersBenchmark,
  prefixesBenchmark,
  valuesBenchmark,
  throughputBenchmark,
  flowsBenchmark,
  faultTimingBenchmark,
  falseAlarmsBenchmark,
  ...clockBenchmarks,
  workBenchmark,
  gateBenchmark,
  worstCaseBenchmark,
  reportBenchmark,
  labHostBenchmark,
  queueBenchmark,
  workersBenchmark,
  largeSweepBenchmark,
  longHistoryBenchmark,
  ...huntBenchmarks,
  reviewBenchmark,
];

const argv = process.argv.slice(2);
if (argv[0] === 'findings') process.exit(await updateFindings(argv.slice(1)));
const names = argv.filter((word) => word !== '--json');
const unknown = names.find((name) => !benchmarks.some((benchmark) => benchmark.name === name));
if (unknown !== undefined) {
  console.error(
    `bench: unknown benchmark '${unknown}'; available: findings, ${benchmarks.map(({ name }) => name).join(', ')}`,
  );
  process.exit(64);
}

const measurements: Measurement[] = [];
for (const benchmark of benchmarks) {
  if (names.length > 0 ? !names.includes(benchmark.name) : benchmark.isLong === true) continue;
  const skip = benchmark.skip?.();
  if (skip === undefined) measurements.push(...(await benchmark.run()));
  else console.error(`bench: skipped ${benchmark.name}: ${skip}`);
}
if (argv.includes('--json')) console.log(JSON.stringify(measurements, null, 2));
else {
  for (const { name, value, unit, against, ratio } of measurements) {
    const compared = against === null ? '' : `  ${against.name} ${against.value} ${unit}: ${String(ratio)}x`;
    console.log(`${name}  ${value} ${unit}${compared}`);
  }
}
