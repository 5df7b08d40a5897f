import type { Benchmark, Figure } from './benchmark.ts';
import { beside } from './beside.ts';
import { chain } from './chain.ts';
import { driversOfLabs } from './drivers.ts';
import { edges } from './edges.ts';
import { labHost } from './lab-host.ts';
import { mininet } from './mininet.ts';
import { clusters, pace } from './pace.ts';
import { reportOfMany } from './report.ts';
import { observedRouters, routers } from './routers.ts';
import { startUp } from './start-up.ts';
import { throughput } from './throughput.ts';

/** `npm run bench -- [--json] [NAME...]`: every benchmark, or those that are named. */
const benchmarks: readonly Benchmark[] = [
  startUp,
  chain,
  beside,
  driversOfLabs,
  mininet,
  pace,
  clusters,
  routers,
  observedRouters,
  throughput,
  edges,
  reportOfMany,
  labHost,
];

const argv = process.argv.slice(2);
const names = argv.filter((word) => word !== '--json');
const unknown = names.find((name) => !benchmarks.some((benchmark) => benchmark.name === name));
if (unknown !== undefined) {
  console.error(
    `bench: unknown benchmark '${unknown}'; available: ${benchmarks.map(({ name }) => name).join(', ')}`,
  );
  process.exit(64);
}

const figures: Figure[] = [];
for (const benchmark of benchmarks) {
  if (names.length > 0 && !names.includes(benchmark.name)) continue;
  const skip = benchmark.skip?.();
  if (skip === undefined) figures.push(...(await benchmark.run()));
  else console.error(`bench: skipped ${benchmark.name}: ${skip}`);
}
if (argv.includes('--json')) console.log(JSON.stringify(figures, null, 2));
else {
  for (const { name, value, unit, against, ratio } of figures) {
    const compared =
      against === null ? '' : `  ${against.name} ${against.value} ${unit}: ${String(ratio)}x`;
    console.log(`${name}  ${value} ${unit}${compared}`);
  }
}
