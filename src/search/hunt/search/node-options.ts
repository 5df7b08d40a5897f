import { maxOf } from '../../../base/collections/lists.ts';
import { listDataVolumes } from '../../../model/topology/container/container-mounts.ts';
import type { HuntLimits } from '../../../experiment/plan/plan-hunt.ts';
import { getKillSettings, hasProcesses, type HuntedLab, type HuntedNode } from '../hunted-lab.ts';
import { formatScenarioMs } from '../schedule.ts';
import type { Dice } from './dice.ts';
import type { FaultOption } from './fault-options.ts';
import { listFailureGroups } from './failure-groups.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';

/** The settings of an `impair` fault that a hunt draws at random, and those of its systematic pass. */
export const IMPAIRMENTS = { vary: drawImpairment, typical: [{ loss: '50%' }, { delay: '1s' }] };

/** Lists the faults that fit the lab's nodes, its groups, and the nodes that signals name, such as the leader. */
export function listNodeOptions(lab: HuntedLab, limits: HuntLimits): readonly FaultOption[] {
  const allowed = lab.nodes.filter(({ name }) => limits.nodes.has(name));
  const servers = allowed.filter(({ isPlainHost }) => !isPlainHost);
  const hasFullKernel = lab.plan.needs.kernel === 'full';
  const fixed = (servers.length > 0 ? servers : allowed).flatMap((node) =>
    listOptionsFor(node.name, [node], hasFullKernel),
  );
  // A signal of the whole system has a name of two parts. Longer names give the view of one node.
  const live = lab.signals
    .filter(({ path }) => /^[\w-]+\.[\w-]+$/u.test(path))
    .map(({ path }) => ({ path, nodes: lab.listNamedNodes(path) }))
    .filter(({ nodes }) => nodes.length > 1 && nodes.every(({ name }) => limits.nodes.has(name)))
    .flatMap(({ path, nodes }) => listOptionsFor({ now: path }, nodes, hasFullKernel));
  const groups = listFailureGroups(lab, limits).flatMap(({ nodes, weight }) =>
    listOptionsFor(
      nodes.map(({ name }) => name),
      nodes,
      hasFullKernel,
    )
      .filter(({ kind, shape }) => faultKinds[kind]!.hunt.targets === 'groups' && shape === undefined)
      .map((option) => ({ ...option, weight, shape: 'group' as const })),
  );
  const fitsAtOnce = ({ parts = [] }: FaultOption): boolean =>
    limits.failureDomains.length > 0 || parts.length <= limits.atOnce;
  // A daemon that can speak BGP need not have a neighbor.
  const usesBgp = lab.plan.observers.some(({ kind }) => kind === 'bgp');
  return [...fixed.filter(fitsAtOnce), ...live, ...groups].filter(({ kind }) => kind !== 'bgp-reset' || usesBgp);
}

/** @param nodes the nodes that `target` can stand for */
function listOptionsFor(target: unknown, nodes: readonly HuntedNode[], hasFullKernel: boolean): FaultOption[] {
  const listShared = (key: 'services' | 'programs' | 'diskPaths'): readonly string[] =>
    (nodes[0]?.[key] ?? []).filter((item) => nodes.every((node) => node[key]?.includes(item)));
  const [services, programs, diskPaths] = [listShared('services'), listShared('programs'), listShared('diskPaths')];
  const processes = [...services.map((service) => ({ service })), ...programs.map((process) => ({ process }))];
  const near = nodes.map(({ name }) => name);
  // A node with several links affects more of the system.
  const isCentral = nodes.length === 1 && nodes.some(({ links }) => links.length > 1);
  const weight = nodes.some((node) => node.isSwitch || !hasProcesses(node)) ? 1 : isCentral ? 3 : 2;
  const option = (kind: string, settings: object = {}, more: Partial<FaultOption> = {}): FaultOption => ({
    kind,
    settings: { node: target, ...settings },
    near,
    weight,
    ...more,
  });
  const drawMs = (dice: Dice, min: number, max: number): string => formatScenarioMs(dice.logBetween(min, max));
  const declaresDisks = nodes.some(({ node }) => node.disks !== undefined);
  // A volume cannot lose unsynced data while another container uses it. Shared binds usually hold only configuration.
  const sharesData = nodes.some(({ node }) =>
    listDataVolumes(node.mounts).some(({ isShared, hostEntries }) => isShared && !hostEntries),
  );
  const canLosePower = declaresDisks || (hasFullKernel && diskPaths.length > 0 && !sharesData);
  const powerModes = [{ unsynced: 'lose' }, { unsynced: 'keep' }];
  const skews = {
    vary: (dice: Dice) => ({ [dice.pick(['ahead', 'behind'])]: drawMs(dice, 100, 7.2e6) }),
    typical: [{ ahead: '1h' }, { behind: '1h' }],
  };
  const crash = getKillSettings(nodes);
  const linkCount = maxOf(nodes.map(({ links }) => links.length));
  // A program may belong to a service, so the two cannot be hit by separate steps at once.
  const parts = services.length > 0 ? processes.slice(0, services.length) : processes;
  const hasSeveral = typeof target === 'string' && parts.length > 1;
  const unrestartable = new Set<unknown>(nodes.flatMap((node) => node.unrestartable ?? []));
  const canKill = (part: object): boolean => !('process' in part && unrestartable.has(part.process));
  const allProcessKinds = parts.every(canKill) ? ['kill', 'pause'] : ['pause'];
  return [
    option(
      'node-stop',
      {},
      canLosePower ? { vary: (dice) => dice.pick(powerModes), typical: powerModes, mayLosePower: true } : {},
    ),
    option('node-pause'),
    // For a fixed node with one link, the link's own options do the same.
    ...(linkCount > 1 || nodes.length > 1 ? [option('black-hole')] : []),
    ...(nodes.length > 1 ? [option('carrier-loss'), option('impair', {}, IMPAIRMENTS)] : []),
    ...(hasSeveral ? allProcessKinds : []).map((kind) => option(kind, {}, { parts, shape: 'all-processes' })),
    ...processes.flatMap((process) => [
      ...(canKill(process)
        ? [
            option('kill', process, {
              vary: (dice) => (dice.chance(0.2) ? { signal: 'TERM' } : crash),
              typical: [crash],
            }),
          ]
        : []),
      option('pause', process),
      option('memory-pressure', process),
      ...(diskPaths.length > 0
        ? [
            option('disk-slow', process, {
              vary: (dice) => ({ delay: drawMs(dice, 10, 5000) }),
              typical: [{ delay: '2s' }],
            }),
          ]
        : []),
    ]),
    ...services.flatMap((service) => [
      option('restart', { service }),
      option(
        'cpu-pressure',
        { service },
        {
          vary: (dice) => ({ share: `${dice.logBetween(1, 50)}%`, period: drawMs(dice, 100, 3000) }),
          typical: [{ share: '5%', period: '2s' }],
        },
      ),
    ]),
    ...([...services, ...programs].some((name) => name === 'bgpd' || name === 'bird') ? [option('bgp-reset')] : []),
    ...(processes.length > 0 ? [option('clock-skew', {}, skews)] : []),
    ...diskPaths.map((path) => option('disk-full', { path })),
  ];
}

/** Draws the settings of an `impair` fault. */
function drawImpairment(dice: Dice): FaultOption['settings'] {
  const delayMs = dice.logBetween(10, 5000);
  const delay = formatScenarioMs(delayMs);
  const percent = `${dice.between(1, 18) * 5}%`;
  return dice.pick([
    { delay },
    { delay },
    { delay },
    { delay, jitter: formatScenarioMs(Math.ceil(delayMs / 2)) },
    { delay, reorder: percent },
    { loss: percent },
    { loss: percent },
    { loss: { burst: { mean: percent, length: formatScenarioMs(dice.logBetween(50, 5000)) } } },
    { duplicate: percent },
    { corrupt: percent },
    { rate: `${dice.logBetween(8, 1000)}kbit` },
  ]);
}
