import { hashText } from '../../../base/collections/hash-text.ts';
import { getOwn } from '../../../base/collections/maps.ts';
import { omitUndefined } from '../../../base/collections/omit-undefined.ts';
import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import { omitInheritedTiming, parseHealthTest } from '../../../model/service/health-check.ts';
import type { ContainerExec } from '../../../model/topology/container/container-process.ts';
import type { HealthCheck, RestartPolicy, WaitFor } from '../../../model/topology/topology.ts';
import { translateCapabilities, translateLimits, translateMemoryLimit, translateSysctls } from './privileges.ts';
import type { NodeFields, ServiceReplica, Translation } from './translation.ts';

const CONDITIONS: Readonly<Record<string, WaitFor['until']>> = {
  service_started: 'configured',
  service_healthy: 'healthy',
  service_completed_successfully: 'exited',
};
const SIGNAL =
  /^(?:\d+|(?:SIG)?(?:HUP|INT|QUIT|ILL|TRAP|ABRT|IOT|BUS|FPE|KILL|USR[12]|SEGV|PIPE|ALRM|TERM|STKFLT|CHLD|CONT|STOP|TSTP|TTIN|TTOU|URG|XCPU|XFSZ|VTALRM|PROF|WINCH|IO|POLL|PWR|SYS|RTM(?:IN|AX)(?:[+-]\d+)?))$/iu;

/** Returns the command, environment, dependencies, health check and restart policy of each node. */
export function translateProcesses(
  replicas: readonly ServiceReplica[],
  translation: Translation,
): ReadonlyMap<string, NodeFields> {
  const byService = Map.groupBy(replicas, ({ serviceName }) => serviceName);
  const waits = replicas.map((replica) => translateDependencies(replica, byService, translation));
  const waitsByNode = Map.groupBy(waits.flat(), ({ node }) => node);
  return new Map(
    replicas.map((replica, index) => [
      replica.node,
      translateProcess(replica, waits[index] ?? [], waitsByNode.get(replica.node) ?? [], translation),
    ]),
  );
}

function translateProcess(
  replica: ServiceReplica,
  waitFor: readonly WaitFor[],
  waitsOfOthers: readonly WaitFor[],
  translation: Translation,
): NodeFields {
  const { service, path } = replica;
  const isOneShot = waitsOfOthers.some(({ until }) => until === 'exited');
  const variables = Object.entries(service.environment ?? {});
  const sysctls = translateSysctls(replica, translation);
  const { restartPolicy, maxRestarts } = translateRestart(replica, isOneShot, translation);
  const stopSignal = service.stop_signal || undefined;
  if (stopSignal !== undefined && !SIGNAL.test(stopSignal)) {
    const expected = 'a name such as SIGINT, or a number';
    translation.refuse([...path, 'stop_signal'], { message: `unknown signal '${stopSignal}'`, expected });
  }
  return {
    env: omitUnset(service.environment),
    sysctls: sysctls.net,
    settings: omitUndefined({
      hostname: service.hostname || deriveContainerId(replica.containerName),
      user: service.user || undefined,
      healthcheck: translateHealthCheck(replica, translation),
      restartPolicy,
      waitFor,
    }),
    process: omitUndefined({
      entrypoint: service.entrypoint ?? undefined,
      command: service.command ?? undefined,
      isOneShot: isOneShot || undefined,
      isNeeded: (!isOneShot && waitsOfOthers.some(({ until }) => until === 'configured')) || undefined,
      hasPorts: [service.ports ?? [], service.expose ?? []].flat().length > 0 || undefined,
      unsetVariables: variables.flatMap(([name, value]) => (value === null ? [name] : [])),
      groups: service.group_add?.map(String),
      workingDirectory: translateDirectory(service.working_dir, path, translation),
      domainname: service.domainname || undefined,
      hasInit: service.init || undefined,
      hasTerminal: service.tty || undefined,
      keepsStdinOpen: service.stdin_open || undefined,
      capabilities: translateCapabilities(replica, translation),
      limits: translateLimits(replica, translation),
      memoryLimitBytes: translateMemoryLimit(replica, translation),
      postStart: translatePostStart(replica, translation),
      ipcSysctls: sysctls.ipc,
      stopSignal,
      stopTimeoutS: service.stop_grace_period,
      maxRestarts,
    }),
  };
}

function omitUnset(variables: Readonly<Record<string, string | null>> = {}): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(variables).filter((entry): entry is [string, string] => entry[1] !== null));
}

function translateDirectory(
  directory: string | undefined,
  path: YamlPath,
  translation: Translation,
): string | undefined {
  if (directory && !directory.startsWith('/')) {
    translation.refuse([...path, 'working_dir'], { message: 'the working directory must be an absolute path' });
  }
  return directory || undefined;
}

function translatePostStart(
  { service, path }: ServiceReplica,
  translation: Translation,
): readonly ContainerExec[] | undefined {
  return service.post_start?.map((hook, index) => {
    const [argv, at] = [hook.command ?? [], [...path, 'post_start', index]];
    if (argv.length === 0) translation.refuse([...at, 'command'], { message: 'the command is empty' });
    const overrides = omitUndefined({
      user: hook.user || undefined,
      workingDirectory: translateDirectory(hook.working_dir, at, translation),
      isPrivileged: hook.privileged || undefined,
    });
    return { argv, env: omitUnset(hook.environment), ...overrides };
  });
}

/** Docker's default host name is the first 12 hex digits of the random container ID. */
function deriveContainerId(containerName: string): string {
  const toDigits = (text: string): string => hashText(text).toString(16).padStart(8, '0');
  const first = toDigits(`${containerName} first`);
  // Docker never chooses an ID that looks like a number.
  return `${first}${toDigits(`${first} ${containerName} last`)}`.slice(0, 12).replace(/^\d(?=\d+$)/u, 'a');
}

/** A dependency has no replicas if its scale is 0, or if it is optional and its profile is not active. */
function translateDependencies(
  { service, path }: ServiceReplica,
  byService: ReadonlyMap<string, readonly ServiceReplica[]>,
  translation: Translation,
): readonly WaitFor[] {
  return Object.entries(service.depends_on ?? {}).flatMap(([name, { condition, required, restart }]) => {
    // `links` implies this key.
    if (restart === true && service.links?.some((link) => link.split(':')[0] === name) !== true) {
      const message = 'ignored: only Compose commands restart a service with its dependency, and faults do not';
      translation.notify([...path, 'depends_on', name, 'restart'], 'depends_on.restart', message);
    }
    const until = getOwn(CONDITIONS, condition);
    if (until !== undefined) {
      return (byService.get(name) ?? []).map(({ node }) => ({ node, until, ...(!required && { isOptional: true }) }));
    }
    const expected = `one of ${Object.keys(CONDITIONS).join(', ')}`;
    translation.refuse([...path, 'depends_on', name], { message: `unknown condition '${condition}'`, expected });
    return [];
  });
}

/** `deploy.restart_policy` overrides `restart`. */
function translateRestart(
  { service, serviceName, path }: ServiceReplica,
  isOneShot: boolean,
  translation: Translation,
): { readonly restartPolicy?: RestartPolicy; readonly maxRestarts?: number | undefined } {
  const policy = service.deploy?.restart_policy;
  const at = policy === undefined ? [...path, 'restart'] : [...path, 'deploy', 'restart_policy'];
  const [name = '', limit = '0'] =
    policy === undefined ? (service.restart ?? '').split(':') : [policy.condition, String(policy.max_attempts ?? 0)];
  if (['', 'no', 'none'].includes(name)) return {};
  if (name === 'on-failure' && /^\d+$/u.test(limit)) {
    return { restartPolicy: name, maxRestarts: Number(limit) || undefined };
  }
  if (!['always', 'any', 'unless-stopped'].includes(name) || limit !== '0') {
    const expected = 'no, always, unless-stopped or on-failure; only on-failure can limit the number of restarts';
    translation.refuse(at, { message: 'invalid restart policy', expected });
  } else if (isOneShot) {
    const message = `another service waits until '${serviceName}' has completed, but this policy restarts it forever`;
    translation.refuse(at, { message, expected: 'no or on-failure' });
  }
  return { restartPolicy: 'always' };
}

function translateHealthCheck(
  { service: { healthcheck }, path }: ServiceReplica,
  translation: Translation,
): Partial<HealthCheck> | undefined {
  if (healthcheck === undefined) return undefined;
  if (healthcheck.disable === true) return { argv: [] };
  const { test = [], interval = 0, timeout = 0, retries = 0, start_period = 0, start_interval = 0 } = healthcheck;
  const argv = parseHealthTest(test);
  if (argv === undefined && test.length > 0) {
    const expected = 'a string, or a list that starts with CMD, CMD-SHELL or NONE';
    translation.refuse([...path, 'healthcheck', 'test'], { message: 'invalid health check', expected });
  }
  const timing = { intervalS: interval, timeoutS: timeout, startPeriodS: start_period, startIntervalS: start_interval };
  return { ...(argv && { argv }), ...omitInheritedTiming({ ...timing, retries }) };
}
