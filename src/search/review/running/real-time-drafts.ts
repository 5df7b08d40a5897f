import { isMap } from '../../../base/collections/is-map.ts';
import { mapValues } from '../../../base/collections/map-values.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { findObserverKind } from '../../../plugins/observe/registry.ts';
import { validateKernelNodes } from '../../../plugins/observe/vendor-nodes.ts';
import { SESSIONS } from '../lab/sessions.ts';
import type { LabSurvey } from '../lab/survey.ts';
import type { ScenarioDraft, YamlSection } from '../review-runner.ts';
import { toDuration } from '../sampling/lab-experiment.ts';

/** Adapts the scenarios of an audit to a lab that is already running, in which time is real. */

/** The lab has settled long ago. This time shows its periodic frames, such as the slowest VRRP advertisements. */
export const SURVEY_MS = 15_000;
/** The probes must have worked for this long before a failure. */
export const READY_MS = 2000;
/** A lab that is not back after this time stops the audit. */
export const MAX_RECOVERY_MS = 300_000;

export function toSurveyDraft(draft: ScenarioDraft, topology: Topology): ScenarioDraft {
  const observers = Object.entries(draft['observe'] as Record<string, YamlSection>);
  const observe = Object.fromEntries(observers.filter(([, observer]) => avoidsVendorKernels(observer, topology)));
  return { ...draft, observe, recovery: toDuration(SURVEY_MS) };
}

function avoidsVendorKernels(observer: YamlSection, topology: Topology): boolean {
  return Object.entries(observer).every(([name, written]) => {
    const kind = findObserverKind(name)!;
    return validateKernelNodes(kind, kind.schema.parse(written), topology, 'observer') === undefined;
  });
}

export interface FailureSettings {
  readonly survey: LabSurvey;
  /** The conditions of the flows and services that work without failures. */
  readonly conditions: readonly string[];
  /** How long the lab must stay healthy after the failure. */
  readonly healthyMs: number;
  readonly losesUnsaved: boolean;
}

/** Without a warm-up, because the lab is not started anew. */
export function toSteadyDraft(draft: ScenarioDraft): ScenarioDraft {
  const { name, observe, probes, recovery, settled, sweep } = draft;
  return {
    name,
    observe,
    probes,
    ready: { that: ['state.known'], hold: toDuration(READY_MS) },
    recovery,
    settled,
    sweep,
  };
}

/**
 * The failure starts only in a healthy lab, and the run lasts until the lab is healthy again. That includes its routing
 * sessions, because the next failure would otherwise look like a single point of failure. Real time cannot be repeated,
 * so no moment is searched.
 */
export function toFailureDraft(draft: ScenarioDraft, settings: FailureSettings): ScenarioDraft {
  const { survey, healthyMs, losesUnsaved } = settings;
  const sessions = SESSIONS.flatMap(({ id, up, observe }) =>
    [...survey.signals]
      .filter(([name, value]) => name.startsWith(`${id}.state[`) && up.some((state) => state === value))
      .map(([name]) => ({ observe, condition: `(${up.map((state) => `${name} == "${state}"`).join(' or ')})` })),
  );
  const observers = sessions.flatMap(({ observe }) => Object.entries(observe('1s')));
  const healthy = ['state.known', ...settings.conditions, ...sessions.map(({ condition }) => condition)];
  return {
    ...toSteadyDraft(draft),
    observe: { ...(draft['observe'] as YamlSection), ...Object.fromEntries(observers) },
    ready: { that: healthy, hold: toDuration(READY_MS), within: toDuration(MAX_RECOVERY_MS) },
    timeline: losesUnsaved ? allowLoss(draft['timeline']) : draft['timeline'],
    recovery: { until: healthy, hold: toDuration(healthyMs), 'at-most': toDuration(MAX_RECOVERY_MS + healthyMs) },
  };
}

/** Adds `unsaved: lose` to every `node-stop` in a part of a timeline. */
export function allowLoss(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(allowLoss);
  if (!isMap(value)) return value;
  return mapValues(value, (item, key) =>
    key === 'node-stop' && isMap(item) ? { ...item, unsaved: 'lose' } : allowLoss(item),
  );
}
