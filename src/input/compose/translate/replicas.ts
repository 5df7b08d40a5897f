import { compareText } from '../../../base/collections/lists.ts';
import { getOwn } from '../../../base/collections/maps.ts';
import type { ComposeService } from '../project.ts';
import type { ServiceReplica, Translation } from './translation.ts';

const MAX_CONTAINERS = 10_000;
/** A node name is also a file name and a part of link names. */
const NODE_NAME = /^\w[\w.-]{0,62}$/u;

/** Lists the containers of a project. Each service comes after the services that it depends on. */
export function listReplicas(translation: Translation): readonly ServiceReplica[] {
  const { name: project, services } = translation.project.model;
  const replicas = new Map<string, ServiceReplica>();
  for (const [serviceName, service] of sortByDependencies(services)) {
    const path = ['services', serviceName];
    const refuse = (message: string, expected: string): void => translation.refuse(path, { message, expected }, 'key');
    const count = service.scale ?? service.deploy?.replicas ?? 1;
    if (replicas.size + count > MAX_CONTAINERS) {
      refuse(`the service '${serviceName}' has too many replicas`, `at most ${MAX_CONTAINERS} containers in a lab`);
      return [];
    }
    for (let number = 1; number <= count; number++) {
      const node = count === 1 ? serviceName : `${serviceName}-${number}`;
      const other = replicas.get(node)?.serviceName;
      if (!NODE_NAME.test(node)) {
        const expected = "at most 63 letters, digits, '.', '_' and '-', with no '.' or '-' at the start";
        refuse(`the service name '${serviceName}' cannot be the name of a node`, expected);
      } else if (other !== undefined) {
        refuse(`the services '${other}' and '${serviceName}' both need the node name '${node}'`, 'another name');
      }
      const containerName = service.container_name ?? `${project}-${serviceName}-${number}`;
      replicas.set(node, { node, serviceName, service, path, containerName });
    }
  }
  if (replicas.size === 0) {
    const hint = 'if the services have profiles, set COMPOSE_PROFILES in the environment or under lab.env';
    translation.refuse(['services'], { message: 'the file starts no container', hint }, 'key');
  }
  return [...replicas.values()];
}

/** Sorts by the length of the longest chain of dependencies, and then by name. The loader has rejected cycles. */
function sortByDependencies(services: Readonly<Record<string, ComposeService>>): readonly [string, ComposeService][] {
  const depths = new Map<string, number>();
  const getDepth = (name: string): number => {
    const known = depths.get(name);
    if (known !== undefined) return known;
    depths.set(name, 0);
    const dependencies = Object.keys(getOwn(services, name)?.depends_on ?? {});
    const depth = dependencies.reduce((longest, other) => Math.max(longest, getDepth(other) + 1), 0);
    depths.set(name, depth);
    return depth;
  };
  return Object.entries(services).sort(([a], [b]) => getDepth(a) - getDepth(b) || compareText(a, b));
}
