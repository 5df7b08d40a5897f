import { maxOf, unique } from '../../../base/collections/lists.ts';
import { findFaultConflict } from '../../../model/desired-state/conflicts.ts';
import type { PlannedFault } from '../../../plugins/fault/planned-fault.ts';
import { createRandomStream } from '../../../plugins/fault/random.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';
import type { LiveSelector, SelectedKey } from '../../../plugins/fault/target-selector.ts';
import { parseFaultName } from '../../../plugins/fault/fault-name.ts';
import type { Plan, PlannedStep } from '../../plan/plan.ts';
import { getStepEffects } from '../../plan/steps/fault-conflicts.ts';
import { getHitNodes, getTargetLab, tryResolveSelectedFault } from '../../plan/target/resolve-roles.ts';
import type { TargetLab } from '../../plan/target/resolve-roles.ts';
import { getStepSelectors } from '../../plan/target/step-selectors.ts';
import { drawAtRandom, selectNames } from '../../plan/target/select-names.ts';
import type { SelectorMatches, TargetSelection } from '../../plan/target/select-names.ts';
import type { SignalValue } from '../../../model/signal/expression.ts';
import { evaluate, evaluateMembers, getSignalPaths } from '../../../input/scenario/expression/evaluate.ts';
import type { SignalBoard } from '../signal-board.ts';
import type { PlacedStep, TimelinePlacement } from './place-steps.ts';

/** The targets of a step, and the nodes that it hits through targets that are selected at run time. */
type StepTargets = Pick<PlacedStep, 'faults' | 'act' | 'skipReason' | 'hitNodes'>;

interface SelectorReading {
  readonly text: string;
  readonly paths: readonly string[];
  readonly names: readonly string[];
  readonly keys: readonly string[];
}

interface TargetContradiction {
  readonly text: string;
  readonly startNs: number;
  /** The greatest age that a regular sample of the selecting signals can have. */
  readonly resolutionNs: number;
}

interface FaultResolution {
  readonly fault: PlannedFault;
  readonly hitNodes: readonly string[];
}

/**
 * Selects the targets that depend on the state of the run, such as the current leader. A step's targets follow the signals
 * until it starts, and then stay. If one fault of a step has no target, none of its faults is injected.
 */
export class TargetResolver {
  readonly #plan: Pick<Plan, 'seed' | 'topology'>;
  #groups: Plan['groups'] | undefined;
  readonly #board: SignalBoard;
  /** The steps that have such targets. */
  readonly #steps = new Map<string, PlannedStep>();
  /** One function for each distinct signal or condition that selects a target. */
  readonly #readers = new Map<string, () => unknown>();
  #hasRoles = false;
  readonly #latest = new Map<string, StepTargets>();
  readonly #final = new Map<string, StepTargets>();
  /** The last resolution of each fault. Resolving a partition is too slow to repeat at every change of a signal. */
  readonly #cache = new Map<string, { readonly key: string; readonly result: FaultResolution | string }>();
  /** The steps that have just started, with the names that their signals and conditions gave then. */
  readonly #recent = new Map<string, { readonly startNs: number; readonly names: readonly string[] }>();
  #lastValues = '';
  #cachedLab: TargetLab | undefined;

  constructor(plan: Pick<Plan, 'seed' | 'topology'>, board: SignalBoard) {
    this.#plan = plan;
    this.#board = board;
  }

  /** @param groups required if a step has selectors */
  add(steps: readonly PlannedStep[], groups: Plan['groups'] | undefined): void {
    this.#groups ??= groups;
    const liveSteps = steps.filter((step) => getStepSelectors(step).length > 0);
    this.#hasRoles ||= liveSteps.some(({ faults }) => faults.some(({ roles }) => roles !== undefined));
    for (const step of liveSteps) {
      this.#steps.set(step.id, step);
      for (const selector of getStepSelectors(step)) {
        if (selector.type !== 'hit-by') this.#readers.set(selector.text, () => this.#read(selector, new Map()));
      }
    }
  }

  get dependsOnSignals(): boolean {
    return this.#readers.size > 0;
  }

  /** Returns whether a signal that selects a target has changed since the last call. */
  update(): boolean {
    const before = this.#lastValues;
    this.#lastValues = [...this.#readers.values()].map((read) => JSON.stringify(read())).join(' ');
    return this.#lastValues !== before;
  }

  /** Fixes the targets of a step that has started, and those of the steps that its `hit-by` names. */
  markStarted({ id, startNs, faults, act, hitNodes = [] }: PlacedStep): void {
    this.#final.set(id, { faults, hitNodes, ...(act && { act }) });
    const step = this.#steps.get(id);
    if (step === undefined) return;
    this.#recent.set(id, { startNs, names: this.#readAll(step).flatMap(({ keys }) => keys) });
    for (const selector of getStepSelectors(step)) {
      const targets = selector.type === 'hit-by' && !this.#final.has(selector.step) && this.#latest.get(selector.step);
      if (targets) this.#final.set(selector.step, targets);
    }
  }

  /** Returns whether a signal selects a target of this step. */
  readsSignals(id: string): boolean {
    const step = this.#steps.get(id);
    return step !== undefined && getStepSelectors(step).some(({ type }) => type !== 'hit-by');
  }

  /**
   * Returns each step whose signals name a new node in their first sample after its start. The role may have
   * changed before the start, so the step may have hit the wrong node.
   * @param maxDelayNs the first sample comes within this time, even if the signal has a coarser resolution
   */
  takeContradictions(atNs: number, maxDelayNs: number): readonly TargetContradiction[] {
    return [...this.#recent].flatMap(([id, { startNs, names }]) => {
      const fresh = this.#readAll(this.#steps.get(id)!).filter(({ paths }) =>
        paths.some((path) => atNs - startNs <= Math.min(maxDelayNs, this.#board.getResolutionNs(path))),
      );
      const changed = fresh.find(({ keys }) => keys.some((key) => !names.includes(key)));
      if (fresh.length === 0 || changed !== undefined) this.#recent.delete(id);
      if (changed === undefined) return [];
      const text = `Step ${id} may have hit the wrong target: the first sample after its start gives ${changed.names.join(', ')} for ${changed.text}`;
      return { text, startNs, resolutionNs: maxOf(changed.paths.map((path) => this.#board.getResolutionNs(path))) };
    });
  }

  /** Returns the names that each signal or condition of a step selects now. `keys` identify these results. */
  #readAll(step: PlannedStep): readonly SelectorReading[] {
    return getStepSelectors(step).flatMap((selector) => {
      if (selector.type === 'hit-by') return [];
      const matches = this.#read(selector, new Map());
      const paths = getSignalPaths(selector.type === 'signal' ? selector.expression : selector.call);
      const names = typeof matches === 'string' ? [] : matches.names;
      return { text: selector.text, paths, names, keys: names.map((name) => `${selector.text} ${name}`) };
    });
  }

  /** Returns the placement with the current targets of all steps. */
  resolve(placement: TimelinePlacement): TimelinePlacement {
    if (this.#steps.size === 0) return placement;
    const placed = [...placement.values()].flatMap((each) => (each.type === 'placed' ? [each.step] : []));
    const isStarted = ({ id }: PlacedStep): number => Number(this.#final.has(id));
    const earlier = new Map<string, PlacedStep>();
    let injected: PlacedStep[] = [];
    for (const step of placed.sort((a, b) => isStarted(b) - isStarted(a) || a.startNs - b.startNs)) {
      const planned = this.#steps.get(step.id);
      const targets = this.#final.get(step.id) ?? (planned && this.#resolveStep(planned, earlier));
      if (targets !== undefined) this.#latest.set(step.id, targets);
      let resolved: PlacedStep = { ...step, ...targets };
      if (this.#hasRoles && !this.#final.has(step.id) && resolved.skipReason === undefined) {
        injected = injected.filter(({ active }) => (active.at(-1)?.toNs ?? 0) > step.startNs);
        const skipReason = findConflict(resolved, injected);
        if (skipReason !== undefined) resolved = { ...resolved, skipReason };
      }
      earlier.set(step.id, resolved);
      if (resolved.skipReason === undefined) injected.push(resolved);
    }
    return new Map(
      [...placement].map(([id, each]) => [id, each.type === 'placed' ? { ...each, step: earlier.get(id)! } : each]),
    );
  }

  get #lab(): TargetLab {
    return (this.#cachedLab ??= getTargetLab({ topology: this.#plan.topology, groups: this.#groups ?? {} }));
  }

  #resolveStep(step: PlannedStep, earlier: ReadonlyMap<string, PlacedStep>): StepTargets {
    const { faults, act } = step;
    if (act?.as !== undefined) {
      const selection = this.#select([act.as], step, 0, earlier);
      if (typeof selection === 'string') return { faults, skipReason: selection };
      const node = String(selection.values['as']);
      return { faults, act: { ...act, node }, hitNodes: [node] };
    }
    const results = faults.map((fault, index) => this.#resolveFault(fault, step, index, earlier));
    const skipReason = results.find((result) => typeof result === 'string');
    if (skipReason !== undefined) return { faults, skipReason };
    const resolved = results.filter((result) => typeof result !== 'string');
    return { faults: resolved.map(({ fault }) => fault), hitNodes: resolved.flatMap(({ hitNodes }) => hitNodes) };
  }

  /** Returns the reason if the fault has no target. */
  #resolveFault(
    fault: PlannedFault,
    step: PlannedStep,
    index: number,
    earlier: ReadonlyMap<string, PlacedStep>,
  ): FaultResolution | string {
    const { roles, params } = fault;
    const kind = faultKinds[fault.kind]!;
    if (roles === undefined) return { fault, hitNodes: [] };
    const selection = this.#select(roles.keys, step, index, earlier);
    if (typeof selection === 'string') return selection;
    const [name, key] = [`${step.id} ${index}`, JSON.stringify(selection)];
    const cached = this.#cache.get(name);
    if (cached?.key === key) return cached.result;
    const random = createRandomStream(this.#plan.seed, 'in-lab', step.randomKey ?? '', String(index));
    const resolved = tryResolveSelectedFault(this.#lab, { kind, params, roles, selection, random });
    const selected = unique(Object.values(selection.chosen).flat());
    const chosen = { ...roles.chosen, ...selection.chosen };
    const result =
      typeof resolved === 'string'
        ? `${selected.join(', ')} cannot be the target: ${resolved}`
        : {
            fault: { ...fault, ...resolved, roles: { ...roles, selected } },
            hitNodes: getHitNodes(this.#lab, kind, { ...roles.written, ...selection.values }, chosen),
          };
    this.#cache.set(name, { key, result });
    return result;
  }

  #select(
    keys: readonly SelectedKey[],
    { randomKey = '' }: PlannedStep,
    index: number,
    earlier: ReadonlyMap<string, PlacedStep>,
  ): TargetSelection | string {
    const draw = drawAtRandom(createRandomStream(this.#plan.seed, 'pick', randomKey, String(index)));
    return selectNames(keys, this.#lab.groups, { read: (selector) => this.#read(selector, earlier), draw });
  }

  #read(selector: LiveSelector, earlier: ReadonlyMap<string, PlacedStep>): SelectorMatches | string {
    switch (selector.type) {
      case 'signal': {
        const value = evaluate(selector.expression, this.#board.getPossible);
        const name = selector.names[selector.values.indexOf(String(value))];
        return value === null || name === undefined ? explainValue(selector.text, value) : { names: [name] };
      }
      case 'condition': {
        const values = evaluateMembers(selector.call, this.#board.getPossible);
        return {
          names: selector.names.filter((_, i) => values[i] === true),
          unknown: selector.names.filter((_, i) => typeof values[i] !== 'boolean'),
        };
      }
      case 'hit-by': {
        const source = earlier.get(selector.step);
        if (source === undefined || source.skipReason !== undefined) {
          return `'hit-by' names step '${selector.step}', which had not been injected`;
        }
        return { names: unique([...selector.fixed, ...(source.hitNodes ?? [])]) };
      }
      default:
        return selector satisfies never;
    }
  }
}

function explainValue(signal: string, value: SignalValue): string {
  return `${signal} was ${String(value ?? 'unknown')}, which does not name a target in the lab`;
}

/** Returns why a step cannot be active together with earlier steps. The planner has checked those without roles. */
function findConflict(step: PlacedStep, earlier: readonly PlacedStep[]): string | undefined {
  const overlaps = ({ active }: PlacedStep): boolean =>
    active.some((a) => step.active.some((b) => a.fromNs < b.toNs && b.fromNs < a.toNs));
  const steps = [...earlier.filter(overlaps), step];
  if (steps.every(({ faults }) => faults.every(({ roles }) => roles === undefined))) return undefined;
  const ownEffects = getStepEffects(faultKinds, step);
  const links = new Set(ownEffects.map(({ link }) => link));
  // Two earlier steps may conflict if they are never active together, so each one is also tested alone.
  for (const others of [...steps.slice(0, -1).map((other) => [other]), steps.slice(0, -1)]) {
    const effects = others.flatMap((other) => getStepEffects(faultKinds, other)).filter(({ link }) => links.has(link));
    const conflict = findFaultConflict([...effects, ...ownEffects]);
    const ids = conflict?.faults.map((fault) => parseFaultName(fault).step) ?? [];
    if (conflict === undefined || !ids.includes(step.id)) continue;
    const otherId = ids.find((id) => id !== step.id);
    return `it conflicts with ${otherId === undefined ? 'itself' : `step '${otherId}'`}: ${conflict.message}`;
  }
  return undefined;
}
