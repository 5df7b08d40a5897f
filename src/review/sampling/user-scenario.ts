import type { Report, ReportMeasure } from '../../report/report.ts';
import { isMap } from '../../scenario/is-map.ts';
import type { ScenarioDraft, YamlSection } from '../review-runner.ts';
import { toDuration } from './lab-experiment.ts';
import { readChecks, readUnusableRun } from './read-run.ts';
import { createEvent, toReadings, type Reading, type SampleContent } from './sample.ts';

/** One combination of parameter values of a scenario that the user has added to a review. */
export interface UserScenario {
  /** For example 'vrrp-loss' or 'vrrp-loss[loss=30%]'. */
  readonly label: string;
  /** The content of the file, with a sweep that has only this combination. */
  readonly source: ScenarioDraft;
  /** The planned `hold` of its `ready` conditions, if it has any. */
  readonly readyHoldMs: number | undefined;
  readonly readyWithinMs: number | undefined;
}

/** A later `ready` moves the whole timeline against the timers of the daemons. */
export function draftUserScenario(scenario: UserScenario, seed: number, momentMs: number): ScenarioDraft {
  const { source, readyHoldMs, readyWithinMs = 0 } = scenario;
  const { ready, sweep } = source;
  const delayed = isMap(ready) &&
    readyHoldMs !== undefined && {
      ready: { ...ready, hold: toDuration(readyHoldMs + momentMs), within: toDuration(readyWithinMs + momentMs) },
    };
  return { ...source, ...delayed, sweep: { ...(sweep as YamlSection | undefined), seeds: seed } };
}

export function readUserRun(report: Report): SampleContent {
  return (
    readUnusableRun(report) ?? { readings: toReadings([...readChecks(report), ...report.measures.map(readMeasure)]) }
  );
}

function readMeasure(measure: ReportMeasure): Reading {
  const { name, value, unit, better, resolution, notes, answered = 0 } = measure;
  const subject = `the measure ${name}`;
  // A latency always describes only the answered packets.
  const status = measure.status === 'partial' && answered > 0 ? 'exact' : (measure.status ?? 'exact');
  // A result such as 'not converged' is compared like a text.
  const text =
    status === 'unknown' || status === 'partial' ? null : status === 'exact' ? value : status.replace('-', ' ');
  if (text !== null && typeof text !== 'number') {
    return { of: { ...createEvent(subject, String(text)), better: 'role' }, value: 1 };
  }
  return {
    of: {
      key: subject,
      type: 'measure',
      phase: 'run',
      subject,
      problem: '',
      better: better ?? 'neither',
      resolution: resolution ?? 0,
      unit,
    },
    value: text,
    ...(notes[0] !== undefined && { detail: notes[0] }),
  };
}
