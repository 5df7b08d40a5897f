import { readEnvFiles } from './dotenv.ts';
import type { FileScope } from './sources.ts';
import {
  derive,
  entriesOf,
  get,
  getText,
  itemsOf,
  mapChildren,
  withDefaults,
  withEntries,
  type Value,
} from './value.ts';

export const RESOURCE_KINDS = ['networks', 'volumes', 'secrets', 'configs'] as const;

/** Lists the resources of one kind that a service uses, each with the value that names it. */
export function listReferences(service: Value, kind: (typeof RESOURCE_KINDS)[number]): readonly [string, Value][] {
  if (kind === 'networks') return [...entriesOf(get(service, kind))];
  const items = [...itemsOf(get(service, kind)), ...itemsOf(get(service, 'build', kind))];
  return items
    .filter((item) => getText(item, 'source') !== '' && (kind !== 'volumes' || getText(item, 'type') === 'volume'))
    .map((item) => [getText(item, 'source'), get(item, 'source') ?? item]);
}

/** Keeps the enabled services and the resources that they use, and adds env files and defaults. */
export function completeProject(project: Value, name: string, scope: FileScope): Value {
  const profiles = new Set((scope.variables.get('COMPOSE_PROFILES') ?? '').split(',').map((each) => each.trim()));
  const all = get(project, 'services') ?? derive(project, new Map());
  const enabled = mapChildren(all, (service) => {
    const own = itemsOf(get(service, 'profiles'));
    return own.length === 0 || profiles.has('*') || own.some((each) => profiles.has(getText(each)))
      ? service
      : undefined;
  });
  const isDisabled = (service: string): boolean => get(all, service) !== undefined && !get(enabled, service);
  const services = mapChildren(enabled, (service) =>
    service.problem ? service : completeService(service, isDisabled, scope),
  );
  const resources = RESOURCE_KINDS.map((kind): [string, Value] => {
    const section = get(project, kind) ?? derive(project, null);
    const used = new Map<string, Value>();
    for (const [key, user] of [...entriesOf(services).values()].flatMap((service) => listReferences(service, kind))) {
      const resource = get(section, key) ?? (kind === 'networks' && key === 'default' ? user : undefined);
      if (resource === undefined || used.has(key)) continue;
      const defaults = { name: get(resource, 'external')?.data === true ? key : `${name}_${key}` };
      used.set(key, withDefaults(resource === user ? derive(user, null) : resource, defaults));
    }
    return [kind, { ...section, data: used, omitIfEmpty: true }];
  });
  const completed = { name, version: undefined, services: { ...services, omitIfEmpty: false } };
  return withEntries(project, { ...completed, ...Object.fromEntries(resources) });
}

function completeService(service: Value, isDisabled: (name: string) => boolean, scope: FileScope): Value {
  const { sources, variables } = scope;
  const optional = (key: string, data: Value['data']): Value => ({
    ...(get(service, key) ?? service),
    data,
    omitIfEmpty: true,
  });
  const change = (key: string, each: (child: Value, name: string) => Value | undefined): Value | undefined => {
    const value = get(service, key);
    return value && mapChildren(value, (child, name) => (child.problem ? child : each(child, name)));
  };
  const inherit = (value: Value, name: string): Value =>
    value.data === null ? { ...value, data: variables.get(name) ?? null } : value;

  const environment = change('environment', inherit);
  const lookUp = (name: string): string | undefined =>
    variables.get(name) ?? (get(environment, name)?.data as string | null | undefined) ?? undefined;
  const fileVariables = readEnvFiles(itemsOf(get(service, 'env_file')), lookUp, sources);
  const fileLabels = readEnvFiles(itemsOf(get(service, 'label_file')), () => undefined, sources);

  let build = get(service, 'build');
  if (build?.data instanceof Map) {
    const written = get(build, 'args');
    const args = written && mapChildren(mapChildren(written, inherit), (arg) => (arg.data === null ? undefined : arg));
    build = withDefaults(
      withEntries(build, { args }),
      get(build, 'dockerfile_inline') ? {} : { dockerfile: 'Dockerfile' },
    );
  }
  const dependencies = new Map(entriesOf(change('depends_on', (each) => withDefaults(each, { required: true }))));
  for (const [name, dependency] of listImplicitDependencies(service)) {
    if (!dependencies.has(name)) dependencies.set(name, dependency);
  }
  const active = [...dependencies].filter(([name, each]) => !isDisabled(name) || get(each, 'required')?.data !== false);
  const hasNetworks =
    entriesOf(get(service, 'networks')).size > 0 || get(service, 'network_mode') || get(service, 'provider');
  const hosts = itemsOf(get(service, 'extra_hosts')).toSorted((a, b) => (getText(a) < getText(b) ? -1 : 1));
  const [deploy, scale] = [get(service, 'deploy'), get(service, 'scale')];

  return withEntries(withDefaults(service, { command: null, entrypoint: null }), {
    build,
    deploy: deploy?.data instanceof Map && scale ? withDefaults(deploy, { replicas: scale.data }) : deploy,
    environment: optional('environment', new Map([...fileVariables, ...entriesOf(environment)])),
    labels: optional('labels', new Map([...fileLabels, ...entriesOf(get(service, 'labels'))])),
    env_file: undefined,
    label_file: undefined,
    depends_on: optional('depends_on', new Map(active)),
    networks: hasNetworks ? get(service, 'networks') : new Map([['default', derive(service, null)]]),
    extra_hosts: optional('extra_hosts', hosts),
    ports: change('ports', (port) => withDefaults(port, { protocol: 'tcp', mode: 'ingress' })),
    secrets: change('secrets', (each) => withDefaults(each, { target: `/run/secrets/${getText(each, 'source')}` })),
  });
}

function listImplicitDependencies(service: Value): readonly [string, Value][] {
  const find = (values: readonly (Value | undefined)[], pattern: RegExp, restart?: true): [string, Value][] =>
    values.flatMap((value) => {
      const name = pattern.exec(getText(value))?.[1];
      if (value === undefined || name === undefined) return [];
      return [[name, withEntries(derive(value, null), { condition: 'service_started', required: true, restart })]];
    });
  const namespaces = ['network_mode', 'ipc', 'pid', 'uts'].map((key) => get(service, key));
  return [
    ...find(itemsOf(get(service, 'links')), /^([^:]+)/u, true),
    ...find(namespaces, /^service:(.*)/u, true),
    ...find(itemsOf(get(service, 'volumes_from')), /^(?!container:)([^:]+)/u),
  ];
}
