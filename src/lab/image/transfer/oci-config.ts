import { omitInheritedTiming, parseHealthTest } from '../../../model/service/health-check.ts';
import type { ImageConfig } from '../../../model/topology/image-manifest.ts';
import type { OciConfig } from './parse-oci-config.ts';

/** Converts an OCI image configuration to `ImageConfig`. It omits empty values, except for `volumes`. */
export function toImageConfig({ config = {} }: OciConfig): ImageConfig {
  const { Entrypoint, Cmd, Env, User, WorkingDir, Volumes, StopSignal, Healthcheck } = config;
  const healthcheck = toHealthCheck(Healthcheck ?? {});
  const env = (Env ?? []).map((line): [string, string] => {
    const separator = line.indexOf('=');
    return separator < 0 ? [line, ''] : [line.slice(0, separator), line.slice(separator + 1)];
  });
  return {
    ...(isNonEmptyList(Entrypoint) && { entrypoint: Entrypoint }),
    ...(isNonEmptyList(Cmd) && { cmd: Cmd }),
    ...(env.length > 0 && { env: Object.fromEntries(env) }),
    ...(isNonEmptyString(User) && { user: User }),
    ...(isNonEmptyString(WorkingDir) && { workingDirectory: WorkingDir }),
    volumes: Object.keys(Volumes ?? {}),
    ...(isNonEmptyString(StopSignal) && { stopSignal: StopSignal }),
    ...(healthcheck !== undefined && { healthcheck }),
  };
}

function toHealthCheck({
  Test,
  Interval = 0,
  Timeout = 0,
  StartPeriod = 0,
  StartInterval = 0,
  Retries = 0,
}: NonNullable<NonNullable<OciConfig['config']>['Healthcheck']>): ImageConfig['healthcheck'] {
  const argv = parseHealthTest(Test ?? []);
  if (!isNonEmptyList(argv)) return undefined;
  const timing = { intervalS: Interval / 1e9, timeoutS: Timeout / 1e9, startPeriodS: StartPeriod / 1e9 };
  return { argv, ...omitInheritedTiming({ ...timing, startIntervalS: StartInterval / 1e9, retries: Retries }) };
}

/** Converts `ImageConfig` to the format that Docker loads. */
export function toOciConfig(config: ImageConfig): object {
  const { env = {}, volumes = [], healthcheck } = config;
  const toNs = (seconds = 0): number => Math.round(seconds * 1e9);
  return {
    Env: Object.entries(env).map(([name, value]) => `${name}=${value}`),
    Entrypoint: config.entrypoint,
    Cmd: config.cmd,
    User: config.user,
    WorkingDir: config.workingDirectory,
    Volumes: Object.fromEntries(volumes.map((path) => [path, {}])),
    StopSignal: config.stopSignal,
    Healthcheck: healthcheck && {
      Test: ['CMD', ...healthcheck.argv],
      Interval: toNs(healthcheck.intervalS),
      Timeout: toNs(healthcheck.timeoutS),
      StartPeriod: toNs(healthcheck.startPeriodS),
      StartInterval: toNs(healthcheck.startIntervalS),
      Retries: healthcheck.retries,
    },
  };
}

function isNonEmptyList(list: readonly string[] | null | undefined): list is readonly string[] {
  return list !== null && list !== undefined && list.length > 0;
}

function isNonEmptyString(text: string | undefined): text is string {
  return text !== undefined && text !== '';
}
