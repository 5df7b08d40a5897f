import { CORE_SCHEMA, dump } from 'js-yaml';
import { mapValues } from '../../base/collections/map-values.ts';
import { catchError, succeeds } from '../../base/errors/catch-error.ts';
import type { Topology } from '../../model/topology/topology.ts';
import { makePlan } from '../../experiment/plan/make-plan.ts';
import { listMeasureKeys } from '../../experiment/plan/checks/measure-checks.ts';
import { ExpressionError } from '../../input/scenario/expression/expression-error.ts';
import { parseExpression } from '../../input/scenario/expression/parse.ts';
import { isMap } from '../../base/collections/is-map.ts';
import { formatParamValue, type Params } from '../../input/scenario/params.ts';
import { applyParams, type Scenario } from '../../input/scenario/read-scenario.ts';
import type { ExpectData, MeasureData } from '../../input/scenario/schema/schema-check.ts';
import type { StepData } from '../../input/scenario/schema/schema-step.ts';
import type { ScenarioData } from '../../input/scenario/schema/schema.ts';
import { belongsToOtherVariant, findVariant, parseVariantName, VARIANT_PARAM } from '../../input/scenario/variants.ts';
import { formatScenarioYaml } from '../../input/scenario/write-scenario.ts';
import { formatScenarioMs, toTimeline, type Schedule } from './schedule.ts';

type YamlMap = Readonly<Record<string, unknown>>;

export interface TemplateInputs {
  readonly topology: Topology;
  readonly params: Params;
  /** The path of the lab file, relative to the generated scenarios. */
  readonly labFile: string;
  /** The replacements from `--image`. */
  readonly images: Readonly<Record<string, string>>;
}

/** A check of the scenario that a hunt cannot use. */
export interface UnusedCheck {
  readonly name: string;
  readonly reason: string;
}

/** An entry of `expect` or `may-exit` that works with generated timelines. */
interface KeptEntry {
  readonly written: unknown;
  /** Its form in a scenario without faults, or undefined if it needs a fault. */
  readonly faultless: unknown;
  /** The measures that a check reads, as they are written. */
  readonly measures: Readonly<Record<string, YamlMap>>;
}

const TIME_KEYS: readonly string[] = ['of', 'at', 'during'];

/** Returns steps that stand for any generated timeline. A user's check cannot refer to them by accident. */
export function createPlaceholderSteps({ nodes }: Topology): readonly StepData[] {
  return [1, 2].map((n) => ({
    id: `placeholder-for-hunt-${n}`,
    at: `${n * 10}s`,
    for: '5s',
    'node-pause': { node: nodes[0]?.name },
  }));
}

/** Without faults, the recovery starts at t = 0. What must be true after the last fault must be true from then on. */
function withoutLastFault(entry: YamlMap): YamlMap {
  return mapValues(entry, (value, key) => {
    if (typeof value !== 'string' || !TIME_KEYS.includes(key)) return value;
    return value
      .replace(/^\s*after\s+the\s+last\s+fault(.*)$/su, 'recovery.start$1 .. run.end')
      .replaceAll(/\blast-fault\.(?:start|end)\b/gu, 'recovery.start');
  });
}

function withoutVariantName(entry: YamlMap): YamlMap {
  const { only, ...rest } = entry;
  return typeof only === 'string' && parseVariantName(only) !== undefined ? rest : entry;
}

/** Returns whether a check expects a reaction to the last fault, such as an alarm. A run without faults has none. */
function expectsReaction(check: object): boolean {
  const times = JSON.stringify(TIME_KEYS.map((key) => (check as YamlMap)[key]));
  const isInvariant = ['always', 'never', 'back'].some((key) => key in check);
  // A value at the last fault does not exist without one.
  if (/\bat\s*\([^)]*last-fault\.|\bat\s+last-fault\./u.test(JSON.stringify(check))) return true;
  return times.includes('last-fault.start') && (!isInvariant || times.includes('last-fault.end'));
}

/** Formats a value as one line of YAML. */
export function toFlowYaml(value: unknown): string {
  return dump(value, { schema: CORE_SCHEMA, flowLevel: 0, lineWidth: -1, noRefs: true }).trimEnd();
}

/**
 * Writes scenarios that have the lab, observers and checks of the user's scenario, and another timeline. They have no
 * variants, because the settings of the selected variant are written into them.
 */
export class ScenarioTemplate {
  readonly unusedChecks: UnusedCheck[] = [];
  /** The entries of `may-exit` that refer to a step of the timeline. */
  readonly unusedExits: string[] = [];
  readonly #scenario: Scenario;
  readonly #inputs: TemplateInputs;
  readonly #source: YamlMap;
  readonly #checks: (KeptEntry & { readonly isGoal: boolean })[] = [];
  readonly #allowedExits: KeptEntry[] = [];

  constructor(scenario: Scenario, inputs: TemplateInputs) {
    this.#scenario = applyParams(scenario, inputs.params);
    this.#inputs = inputs;
    this.#source = scenario.written.value as YamlMap;
    for (const [index, check] of (this.#scenario.data.expect ?? []).entries()) {
      if (belongsToOtherVariant(check.only, inputs.params)) continue;
      const name = check.name ?? toFlowYaml(this.#getWritten('expect', index));
      const kept = this.#keepEntry('expect', index, check);
      if (check.known !== undefined) this.unusedChecks.push({ name, reason: 'it is marked as an expected failure' });
      else if (kept === undefined) this.unusedChecks.push({ name, reason: 'it refers to a step of the timeline' });
      else {
        const isGoal = 'reached' in check;
        const needsFault = isGoal || [check, ...Object.values(kept.measures)].some(expectsReaction);
        this.#checks.push({ ...kept, isGoal, ...(needsFault && { faultless: undefined }) });
      }
    }
    for (const [index, exit] of (this.#scenario.data['may-exit'] ?? []).entries()) {
      const kept = this.#keepEntry('may-exit', index, exit);
      if (kept !== undefined) this.#allowedExits.push(kept);
      else this.unusedExits.push(toFlowYaml(this.#getWritten('may-exit', index)));
    }
  }

  /** Returns the keys that a user must add to the scenario above a new entry of `hunt.accept`. */
  listAcceptKeys(): readonly string[] {
    const { hunt } = this.#scenario.data;
    return hunt === undefined ? ['hunt', 'accept'] : hunt.accept === undefined ? ['accept'] : [];
  }

  /** Returns the scenario for one run of the hunt. */
  render(schedule: Schedule): string {
    return this.#render(schedule, { name: this.#scenario.data.name }, this.#checks);
  }

  /** Returns a scenario for users to keep. It has no `reached` checks, because those need many runs. */
  renderSaved(schedule: Schedule, title: { readonly name: string; readonly about: string }): string {
    const checks = this.#checks.filter(({ isGoal }) => !isGoal);
    return this.#render(schedule, title, checks);
  }

  #render(schedule: Schedule, title: YamlMap, checks: readonly KeptEntry[]): string {
    const select = (entries: readonly KeptEntry[]): readonly unknown[] =>
      entries.flatMap(({ written, faultless }) => (schedule.steps.length > 0 ? written : faultless) ?? []);
    const hasFaults = schedule.steps.length > 0;
    const measures = checks
      .filter(({ faultless }) => hasFaults || faultless !== undefined)
      .flatMap((check) => Object.entries(hasFaults ? check.measures : mapValues(check.measures, withoutLastFault)));
    const copy = (...keys: readonly string[]): YamlMap =>
      Object.fromEntries(keys.map((key) => [key, this.#source[key]]));
    const text = formatScenarioYaml({
      ...title,
      lab: this.#getLab(),
      params: this.#getParams(),
      ...copy('date', 'needs', 'wall-limit', 'groups', 'may-fail'),
      observe: this.#getObservers(),
      ...copy('probes', 'ready'),
      timeline: toTimeline(schedule),
      recovery: schedule.idleMs === undefined ? this.#source['recovery'] : formatScenarioMs(schedule.idleMs),
      ...copy('settled'),
      ...(measures.length > 0 && { measure: Object.fromEntries(measures) }),
      expect: select(checks),
      'may-exit': select(this.#allowedExits),
      sweep: { seeds: schedule.seed },
    });
    // Only a scenario with a timeline has a lead-in. With it, all runs of a seed have the same past until t = 0.
    return hasFaults ? text : `${text}timeline: []\n`;
  }

  #getLab(): unknown {
    const { labFile: file, images, params } = this.#inputs;
    const written = isMap(this.#source['lab']) ? this.#source['lab'] : {};
    const allImages = { ...(written['images'] as YamlMap | undefined), ...images };
    const variantEnv = findVariant(this.#scenario.data, params)?.env;
    const lab = {
      ...written,
      file,
      ...(variantEnv !== undefined && { env: { ...(written['env'] as YamlMap | undefined), ...variantEnv } }),
      ...(Object.keys(allImages).length > 0 && { images: allImages }),
    };
    return Object.keys(lab).length === 1 ? file : lab;
  }

  /** The values of the variant and of `--set` become the defaults. `$variant` becomes an ordinary parameter. */
  #getParams(): YamlMap | undefined {
    const declared = this.#source['params'] as YamlMap | undefined;
    const written = this.#scenario.data.variants === undefined ? declared : { ...declared, [VARIANT_PARAM]: '' };
    if (written === undefined) return undefined;
    return mapValues(written, (declaration, name) => {
      const value = formatParamValue(this.#inputs.params.get(name) ?? '');
      if (!isMap(declaration)) return value;
      return { ...declaration, default: value };
    });
  }

  /** One schedule need not reach every assertion. The hunt judges that over all its runs. */
  #getObservers(): YamlMap | undefined {
    const written = this.#source['observe'];
    if (!isMap(written)) return undefined;
    return mapValues(written, (observer) =>
      isMap(observer) && isMap(observer['assertions'])
        ? { assertions: { ...observer['assertions'], optional: true } }
        : observer,
    );
  }

  /** Checks are taken after their loops are expanded, because a hunt may be able to use only some items. */
  #getWritten(section: string, index: number): unknown {
    const source = section === 'expect' ? (this.#scenario.document.value as YamlMap) : this.#source;
    return (source[section] as readonly unknown[])[index];
  }

  #keepEntry(section: 'expect' | 'may-exit', index: number, entry: object): KeptEntry | undefined {
    const timeline = createPlaceholderSteps(this.#inputs.topology);
    const measure = this.#findMeasures(entry);
    if (!this.#isValidWith({ [section]: [entry], measure, timeline })) return undefined;
    const written = withoutVariantName(this.#getWritten(section, index) as YamlMap);
    const worksWithoutFaults = this.#isValidWith({
      [section]: [withoutLastFault({ ...entry })],
      measure: mapValues(measure, (each) => withoutLastFault({ ...each }) as MeasureData),
    });
    const all = (this.#scenario.document.value as Record<string, Record<string, YamlMap>>)['measure'];
    const measures = mapValues(measure, (_, name) => withoutVariantName(all?.[name] ?? {}));
    return { written, faultless: worksWithoutFaults ? withoutLastFault(written) : undefined, measures };
  }

  #findMeasures({ that, at }: ExpectData): Readonly<Record<string, MeasureData>> {
    if (that === undefined || at !== undefined) return {};
    // The planner has not parsed a check that its `only` excludes.
    const keys = catchError(ExpressionError, () => listMeasureKeys(parseExpression(that))) ?? [];
    return Object.fromEntries(Object.entries(this.#scenario.data.measure ?? {}).filter(([key]) => keys.includes(key)));
  }

  #isValidWith(parts: Partial<ScenarioData>): boolean {
    const empty = { timeline: [], expect: [], 'may-exit': [], measure: {}, answer: undefined, hunt: undefined };
    const scenario = { ...this.#scenario, data: { ...this.#scenario.data, ...empty, compare: undefined, ...parts } };
    return succeeds('invalid', () => makePlan(scenario, this.#inputs.topology, { seed: 1, set: this.#inputs.params }));
  }
}
