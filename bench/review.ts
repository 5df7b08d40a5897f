import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ReviewReport } from '../src/review/report/review-report.ts';
import { createMeasurement, skipWithoutKernel, type Benchmark } from './benchmark.ts';

const main = fileURLToPath(new URL('../dist/cli/main.js', import.meta.url));

const FRR_CONF = [
  ...[1, 2, 3, 4, 5, 6, 7, 8].map((port) => `interface eth${port}\n ip ospf network point-to-point\n`),
  'router ospf\n network 10.0.0.0/8 area 0\n',
].join('');

/** The first links form a ring. Each further lap joins routers that are this far apart. */
const DISTANCES = [1, 4, 3, 5];

/** Writes a mesh of OSPF routers with loopback addresses and default timers. `isChanged` raises one cost on r3. */
function writeMesh(directory: string, routers: number, linkCount: number, isChanged: boolean): void {
  const exec = Array.from({ length: routers }, (_, i) => [`ip address add 10.0.0.${i + 1}/32 dev lo`]);
  const links = Array.from({ length: linkCount }, (_, i) => ({
    endpoints: [i, i + (DISTANCES[Math.floor(i / routers)] ?? NaN)].map((position, side) => {
      const commands = exec[position % routers] ?? [];
      const port = `eth${commands.length}`;
      commands.push(`ip address add 10.1.${i}.${side + 1}/30 dev ${port}`);
      return `r${(position % routers) + 1}:${port}`;
    }),
  }));
  const nodes = Object.fromEntries(
    exec.map((lines, i) => [
      `r${i + 1}`,
      { exec: lines, binds: [`${i === 2 ? 'r3' : 'frr'}.conf:/etc/frr/frr.conf:ro`] },
    ]),
  );
  const topology = { defaults: { kind: 'linux', image: 'chaos/frr' }, nodes, links };
  mkdirSync(directory);
  writeFileSync(join(directory, 'frr.conf'), FRR_CONF);
  writeFileSync(
    join(directory, 'r3.conf'),
    isChanged ? FRR_CONF.replace('eth1\n', 'eth1\n ip ospf cost 100\n') : FRR_CONF,
  );
  writeFileSync(join(directory, 'mesh.clab.yml'), JSON.stringify({ name: 'mesh', topology }));
}

function review(routers: number, links: number, isChanged: boolean): ReviewReport {
  const cwd = mkdtempSync(join(tmpdir(), 'bench-'));
  try {
    writeMesh(join(cwd, 'old'), routers, links, false);
    writeMesh(join(cwd, 'new'), routers, links, isChanged);
    spawnSync(process.execPath, [main, 'review', 'old', 'new', '--jobs', '2', '--out', 'out'], {
      cwd,
      stdio: ['ignore', 2, 2],
    });
    return JSON.parse(readFileSync(join(cwd, 'out/chaos-review.json'), 'utf8')) as ReviewReport;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

/** Compares the review of a changed OSPF cost with the review of an unchanged lab. */
export const reviewBenchmarks: readonly Benchmark[] = [20, 40].map((links) => ({
  name: `review-${links}`,
  isLong: true,
  skip: skipWithoutKernel,
  run() {
    const [changed, unchanged] = [review(12, links, true), review(12, links, false)];
    const against = (value: number): { name: string; value: number } => ({ name: 'no change', value });
    return Promise.resolve([
      createMeasurement('wall time', changed.wallMs / 1000, 's', against(unchanged.wallMs / 1000)),
      createMeasurement('runs', changed.runCount, '', against(unchanged.runCount)),
      createMeasurement('differences', changed.differences.length, ''),
      createMeasurement('open questions', changed.undecided.length, ''),
    ]);
  },
}));
