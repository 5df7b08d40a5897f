import { maxOf, sumBy, unique } from '../../../base/collections/lists.ts';
import type { LiveSelector } from '../../../plugins/fault/target-selector.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import type { PlanContext } from '../plan-context.ts';
import { getStepName } from './step-hints.ts';
import type { StepWindow, TimedStep } from './timed-step.ts';

/** The nodes that one fault or action hits. */
export interface ExampleHits {
  /** One list for each example of its selectors. */
  readonly examples: readonly (readonly string[])[];
  /** Whether only the engine knows the nodes. */
  readonly isLive: boolean;
}

/** Resolves `hit-by`. A step can name only the steps above it, so their targets have been planned. */
export class StepHits {
  readonly #context: PlanContext;
  readonly #steps: readonly TimedStep[];
  /** The hits are undefined for a step with a problem. */
  readonly #planned = new Map<string, { window: StepWindow; hits: readonly ExampleHits[] | undefined }>();

  constructor(context: PlanContext, steps: readonly TimedStep[]) {
    this.#context = context;
    this.#steps = steps;
  }

  add(window: StepWindow, hits: readonly ExampleHits[] | undefined): void {
    this.#planned.set(window.id, { window, hits });
  }

  /** Returns the selector for `{hit-by: id}` in the step `user`, or undefined if there is a problem. */
  find(id: string, user: StepWindow, path: YamlPath): LiveSelector | undefined {
    const { problems } = this.#context;
    const source = getStepName(id) === getStepName(user.id) ? undefined : this.#planned.get(id);
    if (source === undefined) {
      this.#reportMissing(id, user, path);
      return undefined;
    }
    const { window, hits } = source;
    if (hits === undefined) return undefined;
    const names = unique(hits.flatMap(({ examples }) => examples.flat()));
    if (names.length === 0) {
      problems.add(path, `it is ambiguous which nodes step '${id}' hits`, {
        expected: "a step with 'node', 'end', 'toward' or 'as', or a partition with 'now', 'pick' or 'hit-by'",
        hint: "'hit-by' selects nodes, and a link or a fixed partition has nodes on both sides",
      });
      return undefined;
    }
    if (startsAfter(window, user)) {
      problems.add(path, `step '${id}' starts after step '${user.id}', so it has not hit any node yet`);
      return undefined;
    }
    const fixed = unique(hits.flatMap(({ examples, isLive }) => (isLive ? [] : examples.flat())));
    const maxCount = sumBy(hits, ({ examples }) => maxOf(examples.map(({ length }) => length)));
    return { type: 'hit-by', text: `nodes hit by ${id}`, names, step: id, fixed, maxCount };
  }

  #reportMissing(id: string, user: StepWindow, path: YamlPath): void {
    const { problems, scenario } = this.#context;
    const name = getStepName(id);
    const step = this.#steps.find(({ data }) => data.id === name);
    const ids = step?.windows.map((window) => window.id) ?? [];
    if (step === undefined && scenario.data.timeline?.some((each) => each.id === name) === true) {
      problems.add(path, `step '${name}' is excluded by its 'only'`, { hint: "give this step the same 'only'" });
    } else if (step === undefined) {
      problems.add(path, `unknown step '${id}'`, { near: suggestName(id, this.#planned.keys()) });
    } else if (name === getStepName(user.id) || (ids.length > 0 && !this.#planned.has(ids[0]!))) {
      problems.add(path, `step '${name}' is not above this step in the timeline`, { expected: 'an earlier step' });
    } else if (ids.length > 0) {
      const expected = ids.length === 1 ? ids.join() : `one of '${ids[0]!}' to '${ids.at(-1)!}'`;
      problems.add(path, id === name ? `step '${name}' is repeated, so name one repetition` : `unknown step '${id}'`, {
        expected,
      });
    }
  }
}

/** Returns true if the plan shows that `step` starts after `other`. In other cases, the engine checks the order. */
function startsAfter({ starts, startNs }: StepWindow, other: StepWindow): boolean {
  const anchor = starts?.type === 'when' ? starts.armed : starts;
  const earliestNs = startNs + (anchor?.offsetNs ?? 0);
  if (anchor === undefined || anchor.of === 'ready') return earliestNs > (other.latest ?? other).startNs;
  return anchor.of === other.id;
}
