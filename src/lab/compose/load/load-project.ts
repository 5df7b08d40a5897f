import { spawnSync } from 'node:child_process';
import { dirname, resolve } from 'node:path';
import type { Environment } from '../../../linux/process/environment.ts';
import type { ComposeModel, ComposeProject } from '../project.ts';

export interface LoadOptions {
  readonly environment: Environment;
  /** Returns undefined if the file does not exist. */
  readonly readFile: (path: string) => string | undefined;
}

// SCAFFOLD: the loader replaces this file. Durations and sizes are converted only roughly.
export function loadProject(text: string, file: string, { environment }: LoadOptions): ComposeProject {
  const program = 'docker-compose';
  const result = spawnSync(program, ['-f', file, 'config', '--format', 'json'], { env: environment, encoding: 'utf8' });
  if (result.status !== 0) throw new Error(result.stderr);
  const model = JSON.parse(result.stdout.replaceAll('$$', '$'), (key, value: unknown) => {
    if (typeof value !== 'string') return value;
    if (/^(shm_)?size$/.test(key)) return Number(value);
    if (!/^(interval|timeout|start_period|start_interval|stop_grace_period)$/.test(key)) return value;
    const units: Record<string, number> = { h: 3600, m: 60, s: 1, ms: 0.001 };
    return [...value.matchAll(/([\d.]+)([a-z]+)/g)].reduce((sum, [, n, u]) => sum + Number(n) * (units[u!] ?? 0), 0);
  }) as ComposeModel;
  const files = new Map([[resolve(file), text]]);
  return {
    directory: resolve(dirname(file)),
    files,
    model,
    warnings: [],
    positionOf: () => ({ file, line: 1, column: 1 }),
  };
}
