import type { WrittenFault } from '../../../experiment/plan/plan-hunt.ts';
import { isMap } from '../../../base/collections/is-map.ts';
import { getKillSettings, type HuntedLab } from '../hunted-lab.ts';

const MAX_ALTERNATIVES = 6;

/**
 * Lists faults that may have the same effect and are easier to reason about: a fixed target instead of the leader, one
 * daemon instead of a node, or a black hole instead of another network fault. Findings with the same cause then end
 * with the same faults. The replacements have no cycle.
 */
export function listSimplerFaults(fault: WrittenFault, lab: HuntedLab): readonly WrittenFault[] {
  return listAlternatives(fault, lab).slice(0, MAX_ALTERNATIVES);
}

function listAlternatives({ kind, settings }: WrittenFault, lab: HuntedLab): readonly WrittenFault[] {
  const { node, service, link, end, direction, toward, groups } = settings;
  if (isMap(node)) {
    return lab.listNamedNodes(node['now']).map(({ name }) => ({ kind, settings: { ...settings, node: name } }));
  }
  if (Array.isArray(node)) {
    const smaller = node.map((_, index) => node.toSpliced(index, 1) as readonly unknown[]);
    return smaller.map((rest) => ({ kind, settings: { ...settings, node: rest.length === 1 ? rest[0] : rest } }));
  }
  const found = lab.findNode(node);
  const crash = found && getKillSettings([found]);
  const forEachService = (simpler: string, more?: object): readonly WrittenFault[] =>
    (found?.services ?? []).map((name) => ({ kind: simpler, settings: { node, service: name, ...more } }));
  const cut = (target: WrittenFault['settings'], simpler = 'black-hole'): WrittenFault => ({
    kind: simpler,
    settings: Object.fromEntries(Object.entries(target).filter(([, value]) => value !== undefined)),
  });
  const wholeLink = lab.findLink(link ?? end)?.id;
  const onLink = (simpler?: string): readonly WrittenFault[] =>
    wholeLink === undefined ? [] : [cut({ link: wholeLink }, simpler)];
  const onEachLink = (simpler: string): readonly WrittenFault[] =>
    (found?.links ?? []).map(({ id }) => cut({ link: id }, simpler));
  switch (kind) {
    case 'node-stop':
      return [...forEachService('kill', crash), cut({ node }), cut({ node }, 'carrier-loss')];
    case 'node-pause':
      return [...forEachService('pause'), cut({ node })];
    case 'restart':
      return [{ kind: 'kill', settings: { ...settings, ...crash } }];
    case 'kill':
      return 'signal' in settings && service !== undefined ? [{ kind, settings: { node, service, ...crash } }] : [];
    case 'cpu-pressure':
      return service === undefined ? forEachService('pause') : [{ kind: 'pause', settings: { node, service } }];
    case 'admin-down':
      return [...onLink(), ...onLink('carrier-loss')];
    case 'carrier-loss':
      return [cut({ node, link, end }), ...onEachLink(kind)];
    case 'impair':
    case 'drop':
    case 'refuse':
      return [cut({ node, link, end, direction, toward }), ...onEachLink(kind).map((f) => withTarget(f, settings))];
    case 'black-hole':
      return [...(link === wholeLink && toward === undefined ? [] : onLink()), ...onEachLink(kind)];
    case 'partition':
      return Array.isArray(groups) ? groups.flat().map((member: unknown) => cut({ node: member })) : [];
    default:
      return [];
  }
}

/** Returns the fault with the given settings, but with its own target instead of `node`. */
function withTarget(fault: WrittenFault, { node: _, ...settings }: WrittenFault['settings']): WrittenFault {
  return { kind: fault.kind, settings: { ...fault.settings, ...settings } };
}
