import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { basename, dirname } from 'node:path';
import { ChaosError, withFullMessage } from '../../../../src/base/errors/chaos-error.ts';
import { loadProject } from '../../../../src/input/compose/load/load-project.ts';
import { readTextFile, readTextFileIfExists } from '../../../../src/base/linux/fs/text-file.ts';

/** The paths that the loader passes through as they were written. Only their presence is compared. */
const UNNORMALIZED = new RegExp(
  `^(?:${[
    'services/[^/]+/(?:annotations|blkio_config|cpu.*|develop|devices|expose|gpus|logging|mem.*|models|oom_.*|pids_limit)',
    'services/[^/]+/(?:post_start|pre_start|pre_stop|provider|security_opt|storage_opt)',
    'services/[^/]+/build/(?!context$|dockerfile|args|target$)[^/]+',
    'services/[^/]+/deploy/(?!replicas$|restart_policy$)[^/]+',
    'services/[^/]+/networks/[^/]+/driver_opts',
    'services/[^/]+/volumes/\\d+/volume/labels',
    '(?:networks|volumes|secrets|configs)/[^/]+/labels',
  ].join('|')})$`,
);
const DURATION =
  /^services\/[^/]+\/(?:stop_grace_period|healthcheck\/(?:.*interval|timeout|start_period)|deploy\/restart_policy\/(?:delay|window))$/;
const SECONDS = { h: 3600, m: 60, s: 1, ms: 1e-3, µs: 1e-6, ns: 1e-9 };

function transform(value, change, path = '') {
  const child = (item, key) => transform(item, change, path === '' ? String(key) : `${path}/${key}`);
  if (Array.isArray(value)) return change(value.map(child), path);
  if (typeof value !== 'object' || value === null) return change(value, path);
  const entries = Object.entries(value).map(([key, item]) => [key, child(item, key)]);
  return change(Object.fromEntries(entries.filter(([, item]) => item !== undefined)), path);
}

/** Removes what neither side needs to agree on. */
function withoutDetails(value, path) {
  const isEmpty = value === 0 || value === false || JSON.stringify(value) === '{}';
  if (/^(?:x-|models$)|^services\/[^/]+\/label_file$/.test(path)) return undefined;
  if (
    isEmpty &&
    /\/(?:ipam|deploy|healthcheck|volume|resources|placement|ulimits\/[^/]+(?:\/soft|\/hard)?)$/.test(path)
  )
    return undefined;
  if (/\/bind\/create_host_path$/.test(path)) return value === false ? false : undefined;
  if (/^(?:secrets|configs)\/[^/]+$/.test(path) && value.environment) return { ...value, content: '' };
  return UNNORMALIZED.test(path) ? 'present' : value;
}

/** Applies the differences that `ComposeModel` documents to the output of Compose. */
function toModel(output: string) {
  const printed = JSON.parse(output.replaceAll('$$', '$'));
  return transform(printed, (value, path) => {
    if (/^services\/[^/]+\/(?:shm_size|volumes\/\d+\/tmpfs\/size)$/.test(path)) return Number(value);
    // Compose 2.26 prints a file mode as a number.
    if (/\/(?:secrets|configs)\/\d+\/mode$/.test(path) && typeof value === 'number') return `0${value.toString(8)}`;
    if (/^services\/[^/]+\/depends_on$/.test(path)) {
      const enabled = Object.entries(value).filter(([name]) => Object.hasOwn(printed.services, name));
      return enabled.length > 0 ? Object.fromEntries(enabled) : undefined;
    }
    if (!DURATION.test(path)) return withoutDetails(value, path);
    const parts = [...value.matchAll(/([\d.]+)(\D+)/g)];
    return Number(parts.reduce((sum, [, number, unit]) => sum + number * SECONDS[unit], 0).toFixed(9));
  });
}

/** Asserts that the loader and `docker compose config` give the same model, or that both reject the file. */
export function assertSameConfig(program: string, file: string, variables = {}): 'accepted' | 'rejected' {
  const environment = { HOME: '/nonexistent/home', ...variables };
  const options = /^(?:docker-)?compose\.ya?ml$/.test(basename(file)) ? [] : ['-f', file];
  const real = spawnSync(program, [...options, 'config', '--format', 'json'], {
    cwd: dirname(file),
    env: { ...environment, PWD: dirname(file) },
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  });
  assert.ifError(real.error);
  let model;
  try {
    ({ model } = loadProject(readTextFile(file), file, { environment, readFile: readTextFileIfExists }));
  } catch (error) {
    if (!(error instanceof ChaosError)) throw error;
    assert.notEqual(real.status, 0, `only Compose accepts ${file}: ${withFullMessage(error).message}`);
    return 'rejected';
  }
  assert.equal(real.status, 0, `only Compose rejects ${file}: ${real.stderr.trim().split('\n').at(-1)}`);
  assert.deepEqual(transform(model, withoutDetails), toModel(real.stdout));
  return 'accepted';
}
