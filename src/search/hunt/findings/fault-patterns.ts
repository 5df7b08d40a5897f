import { memoizeByIdentity } from '../../../base/collections/maps.ts';
import type { WrittenFault } from '../../../experiment/plan/plan-hunt.ts';
import { targetKeys } from '../../../experiment/plan/target/resolve-target.ts';
import { isMap } from '../../../base/collections/is-map.ts';
import type { HuntedLab } from '../hunted-lab.ts';
import type { ScheduleStep } from '../schedule.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';

/** The faults that cause a failure together, with one test for each. */
export type FaultPattern = readonly ((fault: WrittenFault) => boolean)[];

/** The settings that say where a fault acts. The others say how strong it is. */
const PLACE_KEYS = ['node', 'link', 'end', 'toward', 'direction', 'groups', 'service', 'process', 'protocol', 'path'];

/** Matches the faults that have at least the given settings. Their target may be written in another way. */
export function toExactPattern(faults: readonly WrittenFault[], lab: HuntedLab): FaultPattern {
  const format = (key: string, value: unknown): string => {
    if (key === 'groups') return formatSet([value].flat().map(formatSet));
    if (key === 'node' || key === 'toward') return formatSet(value);
    return JSON.stringify((key === 'link' ? lab.findLink(value)?.id : undefined) ?? value);
  };
  return faults.map((wanted) => {
    const target = lab.identifyTarget(wanted);
    return (fault) =>
      fault.kind === wanted.kind &&
      Object.entries(wanted.settings).every(
        ([key, value]) =>
          format(key, value) === format(key, fault.settings[key]) ||
          (targetKeys.includes(key) && target !== undefined && target === lab.identifyTarget(fault)),
      );
  });
}

/** Returns the same text for any order of the items, and for an item with or without a list around it. */
function formatSet(value: unknown): string {
  return `[${[value]
    .flat()
    .map((item) => JSON.stringify(item))
    .sort()
    .join()}]`;
}

/** Matches faults of the same kind on interchangeable targets, regardless of their strength. */
export function toSimilarPattern(faults: readonly WrittenFault[], lab: HuntedLab): FaultPattern {
  return faults.map((wanted) => {
    const key = getSimilarityKey(wanted, lab);
    return memoizeByIdentity((fault: WrittenFault) => getSimilarityKey(fault, lab) === key);
  });
}

/** Returns whether each part of the pattern matches a different step. */
export function containsPattern(steps: readonly ScheduleStep[], pattern: FaultPattern): boolean {
  // Trying all assignments would take exponential time, so this finds a bipartite matching with augmenting paths.
  const owners = new Map<number, FaultPattern[number]>();
  const assign = (matches: FaultPattern[number], visited: Set<number>): boolean =>
    steps.some(({ fault }, index) => {
      if (visited.has(index) || !matches(fault)) return false;
      visited.add(index);
      const owner = owners.get(index);
      if (owner !== undefined && !assign(owner, visited)) return false;
      owners.set(index, matches);
      return true;
    });
  return pattern.length <= steps.length && pattern.every((matches) => assign(matches, new Set()));
}

/** Returns the fault without its strength, as an entry for `hunt.accept`. */
export function withoutStrength({ kind, settings }: WrittenFault): WrittenFault {
  return { kind, settings: Object.fromEntries(Object.entries(settings).filter(([key]) => PLACE_KEYS.includes(key))) };
}

/** Returns a text that is equal for faults of the same kind on interchangeable targets. */
export function getSimilarityKey({ kind, settings }: WrittenFault, lab: HuntedLab): string {
  const generalize = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(generalize);
    if (typeof value !== 'string') return isMap(value) ? value : String(value);
    const link = lab.findLink(value);
    if (link === undefined) return lab.getRole(value);
    const roles = [link.a.node, link.b.node].map((node) => lab.getRole(node)).sort();
    return value === link.id ? roles : [lab.getRole(value.slice(0, value.indexOf(':'))), roles];
  };
  // A fault from the scenario's timeline, such as `exec`, is identified by all its settings.
  const isStrength = (key: string): boolean => !PLACE_KEYS.includes(key) && faultKinds[kind]!.traits.impact !== 'edit';
  const parts = Object.entries(settings).map(([key, value]) => (isStrength(key) ? key : [key, generalize(value)]));
  return JSON.stringify([kind, parts.map((part) => JSON.stringify(part)).sort()]);
}
