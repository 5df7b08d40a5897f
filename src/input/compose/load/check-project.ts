import type { Problem } from '../../../base/errors/chaos-error.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import { listReferences, RESOURCE_KINDS } from './complete-project.ts';
import type { ProjectSources } from './sources.ts';
import { entriesOf, get, getText, itemsOf, type Value } from './value.ts';

type Report = (value: Value, message: string, details?: Pick<Problem, 'hint' | 'near'>) => void;

/**
 * Makes Compose's consistency checks.
 * @param written the project before `completeProject`, which still has the disabled services and the unused resources
 */
export function checkProject(project: Value, written: Value, sources: ProjectSources): void {
  const report: Report = (value, message, details) => {
    if (value.problem === undefined)
      sources.report({ position: value.keyPosition ?? value.position, message, ...details });
  };
  let suggestionsLeft = 20;
  const reportUndefined = (value: Value, kind: string, name: string): void => {
    if (get(written, kind)?.problem) return;
    // A suggestion compares all names, so their number is limited.
    const near = suggestionsLeft-- > 0 ? suggestName(name, entriesOf(get(written, kind)).keys()) : undefined;
    const details = near === undefined ? { hint: `add it to the top-level key '${kind}'` } : { near };
    report(value, `the ${kind.slice(0, -1)} '${name}' is not defined`, details);
  };
  const services = entriesOf(get(project, 'services'));
  const containers = new Map<string, string>();
  for (const [name, service] of services) {
    checkService(service, name, report);
    for (const kind of RESOURCE_KINDS) {
      for (const [key, user] of listReferences(service, kind))
        if (!get(project, kind, key)) reportUndefined(user, kind, key);
    }
    for (const [key, dependency] of entriesOf(get(service, 'depends_on'))) {
      if (!get(dependency, 'condition')) report(dependency, `the dependency on '${key}' needs the key 'condition'`);
      if (services.has(key)) continue;
      const [profile] = itemsOf(get(written, 'services', key, 'profiles'));
      const hint = `set COMPOSE_PROFILES=${getText(profile)} in .env, in the environment or in the scenario's lab.env`;
      if (profile === undefined) reportUndefined(dependency, 'services', key);
      else report(dependency, `'${name}' depends on '${key}', whose profile is not enabled`, { hint });
    }
    const container = get(service, 'container_name');
    const owner = containers.get(getText(container));
    if (container && owner)
      report(container, `the service '${owner}' already has the container name '${getText(container)}'`);
    containers.set(getText(container), name);
  }
  checkResources(written, report);
  checkCycles(services, report);
}

function checkService(service: Value, name: string, report: Report): void {
  const isComplete = ![...entriesOf(service).values()].some(({ problem }) => problem);
  if (isComplete && !getText(service, 'image') && !get(service, 'build') && !get(service, 'provider')) {
    report(service, `the service '${name}' has neither 'image' nor 'build'`);
  }
  const [inline, mode] = [get(service, 'build', 'dockerfile_inline'), get(service, 'network_mode')];
  if (inline && getText(service, 'build', 'dockerfile'))
    report(inline, 'dockerfile_inline cannot be combined with dockerfile');
  if (mode?.data && entriesOf(get(service, 'networks')).size > 0)
    report(mode, 'network_mode cannot be combined with networks');
  const [test] = itemsOf(get(service, 'healthcheck', 'test'));
  if (test && !/^(?:CMD|CMD-SHELL|NONE)$/u.test(getText(test))) {
    report(test, 'a health check that is a list must start with CMD, CMD-SHELL or NONE');
  }
  const [replicas, scale = replicas] = [get(service, 'deploy', 'replicas'), get(service, 'scale')];
  if (scale && replicas && scale.data !== replicas.data) report(scale, 'scale and deploy.replicas differ');
  if (scale && Number(scale.data) > 1 && get(service, 'container_name')) {
    report(scale, 'a service with container_name cannot have several replicas', { hint: 'remove container_name' });
  }
  for (const limit of entriesOf(get(service, 'ulimits')).values()) {
    if (limit.data instanceof Map && !(get(limit, 'soft') && get(limit, 'hard')))
      report(limit, "a limit needs 'soft' and 'hard'");
  }
  const targets = new Set<string>();
  for (const mount of [...itemsOf(get(service, 'tmpfs')), ...itemsOf(get(service, 'volumes'))]) {
    const target = getText(mount, 'target') || getText(mount).replace(/:.*/su, '');
    if (targets.has(target)) report(mount, `${target} is already a tmpfs mount`);
    targets.add(target);
  }
}

function checkResources(project: Value, report: Report): void {
  for (const [name, volume] of entriesOf(get(project, 'volumes'))) {
    for (const [key, value] of get(volume, 'external')?.data === true ? entriesOf(volume) : []) {
      if (key !== 'name' && key !== 'external') report(value, `the external volume '${name}' cannot have '${key}'`);
    }
  }
  for (const [kind, keys] of Object.entries({
    secret: ['file', 'environment'],
    config: ['file', 'environment', 'content'],
  })) {
    for (const [name, object] of entriesOf(get(project, `${kind}s`))) {
      const count = keys.filter((key) => get(object, key) && get(object, key)?.id !== 'variable').length;
      if (count > 1 || (count === 0 && get(object, 'external')?.data !== true)) {
        report(object, `the ${kind} '${name}' needs exactly one of these keys: ${keys.join(', ')}`);
      }
    }
  }
}

function checkCycles(services: ReadonlyMap<string, Value>, report: Report): void {
  const finished = new Set<string>();
  const path = new Set<string>();
  const visit = (name: string): void => {
    path.add(name);
    for (const [next, dependency] of entriesOf(get(services.get(name), 'depends_on'))) {
      if (path.has(next)) {
        report(dependency, `circular dependency: ${[...path, next].slice([...path].indexOf(next)).join(' -> ')}`);
      } else if (!finished.has(next)) visit(next);
    }
    path.delete(name);
    finished.add(name);
  };
  for (const name of services.keys()) if (!finished.has(name)) visit(name);
}
