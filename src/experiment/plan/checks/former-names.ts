import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import type { PlanContext } from '../plan-context.ts';
import type { PlannedCheck } from '../plan.ts';
import { BUILT_IN_CHECKS } from './built-in-checks.ts';

/** A planned check, with the `expect` entry and the step that it was made for. */
export interface CheckWithOrigin {
  readonly check: PlannedCheck;
  /** The index in `expect`. */
  readonly entry: number;
  readonly step: string | null;
}

const BUILT_IN_NAMES: readonly string[] = Object.values(BUILT_IN_CHECKS).flatMap((check) =>
  'formerly' in check ? [check.name, ...check.formerly] : [check.name],
);

/**
 * Adds the names from `formerly:` to the checks, so that a renamed check can be matched with its results in earlier
 * runs. A former name must identify exactly one check. Otherwise the results of one check would be attributed to
 * another.
 */
export function withFormerNames(
  { scenario, problems }: PlanContext,
  checks: readonly CheckWithOrigin[],
): readonly PlannedCheck[] {
  const entries = scenario.data.expect ?? [];
  // Entries that `only:` excludes are counted too, so that the validity of the file does not depend on the parameter
  // values.
  const entryByCurrentName = new Map<string, number>([
    ...entries.flatMap(({ name }, entry) => (name === undefined ? [] : [[name, entry] as const])),
    ...checks.map(({ check, entry }) => [check.name, entry] as const),
  ]);
  const usedFormerNames = new Set<string>();
  for (const [entry, { formerly = [] }] of entries.entries()) {
    const steps = checks.filter((item) => item.entry === entry).map(({ step }) => step);
    for (const [index, former] of formerly.entries()) {
      const names = new Set([former, ...steps.flatMap((step) => getStoredNames(former, step))]);
      const conflict = [...names]
        .map((name) => findNameConflict(name, entry, entryByCurrentName, usedFormerNames))
        .find((message) => message !== undefined);
      if (conflict !== undefined) {
        const key: YamlPath = ['expect', entry, 'formerly'];
        const ownerEntry = [...names].map((name) => entryByCurrentName.get(name)).find((item) => item !== undefined);
        const isUnnamed = ownerEntry !== undefined && ownerEntry !== entry && entries[ownerEntry]?.name === undefined;
        problems.add(scenario.document.has([...key, index]) ? [...key, index] : key, conflict, {
          hint: isUnnamed
            ? `the other check has no 'name', so it now gets this default name; name it too, and give it its old name under 'formerly', such as '${former} (2)'`
            : "each name under 'formerly' must belong to this check only, and must no longer be in use",
        });
      }
      for (const name of names) usedFormerNames.add(name);
    }
  }
  return checks.map(({ check, entry, step }) => {
    // Older versions stored a name with `${name}` as it was written.
    const written = scenario.document.originalTextOf(['expect', entry, 'name']);
    const isWrittenOnce = written !== undefined && scenario.document.itemOf(['expect', entry]) === undefined;
    const names = [...(entries[entry]?.formerly ?? []), ...(isWrittenOnce ? [written] : [])];
    const formerly = names.flatMap((name) => getStoredNames(name, step));
    return formerly.length === 0 ? check : { ...check, formerly };
  });
}

function findNameConflict(
  name: string,
  entry: number,
  entryByCurrentName: ReadonlyMap<string, number>,
  usedFormerNames: ReadonlySet<string>,
): string | undefined {
  const subject = `the former name '${name}'`;
  if (BUILT_IN_NAMES.includes(name)) return `${subject} is the name of a built-in check`;
  const ownerEntry = entryByCurrentName.get(name);
  if (ownerEntry !== undefined) {
    return `${subject} is the current name of ${ownerEntry === entry ? 'this' : 'another'} check`;
  }
  return usedFormerNames.has(name) ? `${subject} is listed twice` : undefined;
}

/**
 * Returns the names under which earlier runs may have stored a check for this step. A number that distinguishes checks
 * of the same name comes after the step: `always ping.ok[cut] (2)`.
 */
function getStoredNames(former: string, step: string | null): readonly string[] {
  if (step === null) return [former];
  const numbered = former.replace(/ \(\d+\)$/u, (number) => `[${step}]${number}`);
  return [`${former}[${step}]`, ...(numbered === former ? [] : [numbered])];
}
