import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readLab } from '../src/orchestration/runner/read/read-lab.ts';
import { createMeasurement, median, type Benchmark } from './benchmark.ts';

const VARIABLES = Array.from({ length: 20 }, (_, i) => `V${i}=\${V:-${i}}`);

/** Every service uses an anchor, a shared env file and the override file. Every second service extends another. */
function writeProject(directory: string, count: number): void {
  const indexes = Array.from({ length: count }, (_, i) => i);
  const services = indexes.map(
    (i) => `  s${i}:
    <<: *shared
    extends: ${i % 2 === 0 ? '{ file: base.yaml, service: base }' : `s${i - 1}`}
    command: serve --id ${i}
    ports: !override ['${10_000 + i}:80']
    volumes: ['v${i}:/data']
    depends_on: [${i === 0 ? '' : `s${i - 1}`}]`,
  );
  const files = {
    'compose.yaml': `name: bench
x-shared: &shared { image: 'alpine:3', env_file: shared.env, environment: ${JSON.stringify(VARIABLES)} }
services:\n${services.join('\n')}
volumes:\n${indexes.map((i) => `  v${i}:`).join('\n')}`,
    'compose.override.yaml': `services:\n${indexes.map((i) => `  s${i}: { restart: always }`).join('\n')}`,
    'base.yaml': 'services: { base: { healthcheck: { test: "true", interval: 1s } } }',
    'shared.env': VARIABLES.map((line) => `FILE_${line}\n`).join(''),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
}

/** Returns the CPU time of one read, in milliseconds. */
function measureRead(directory: string, repetitions: number): number {
  const start = process.cpuUsage();
  for (let i = 0; i < repetitions; i++) readLab(join(directory, 'compose.yaml'), {});
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1000 / repetitions;
}

/** Compares reading 300 Compose services with reading 30. */
export const composeBenchmark: Benchmark = {
  name: 'compose',
  run() {
    const [small, large] = [30, 300].map((count) => {
      const directory = mkdtempSync(join(tmpdir(), 'chaos-bench-'));
      writeProject(directory, count);
      return directory;
    }) as [string, string];
    try {
      // The first rounds only warm up the compiler.
      const rounds = Array.from({ length: 15 }, () => [measureRead(small, 10), measureRead(large, 1)] as const).slice(
        4,
      );
      const baseline = { name: '30 services', value: median(rounds.map(([ms]) => ms)) };
      const largeMs = median(rounds.map(([, ms]) => ms));
      return Promise.resolve([createMeasurement('read 300 Compose services', largeMs, 'ms', baseline)]);
    } finally {
      for (const directory of [small, large]) rmSync(directory, { recursive: true });
    }
  },
};
