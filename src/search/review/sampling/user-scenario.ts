import { maxOf, sumBy } from '../../../base/collections/lists.ts';
import { getExactUnit, getExactValue } from '../../../results/report/measure-status.ts';
import type { Report, ReportCheck, ReportMeasure } from '../../../results/report/report.ts';
import type { AllowedFailure } from '../../../model/topology/allowed-failure.ts';
import type { ScenarioDraft, YamlSection } from '../review-runner.ts';
import { readChecks, readUnusableRun } from './read-run.ts';
import { createEvent, toReadings, type ValueReading, type SampleContent } from './sample.ts';

/** One combination of parameter values of a scenario that the user has added to a review. */
export interface UserScenario {
  /** For example 'vrrp-loss' or 'vrrp-loss[loss=30%]'. */
  readonly label: string;
  /** The content of the file, with a sweep that has only this combination. */
  readonly source: ScenarioDraft;
  readonly needsFullKernel?: boolean;
  /** The entries of its `may-fail` that also apply to the review's own scenarios. */
  readonly allowedFailures?: readonly AllowedFailure[];
}

export function draftUserScenario({ source }: UserScenario, seed: number): ScenarioDraft {
  return { ...source, sweep: { ...(source['sweep'] as YamlSection | undefined), seeds: seed } };
}

export function readUserRun(report: Report): SampleContent {
  const { checks, measures, reached = [] } = report;
  const missed = reached
    .filter(({ outcome }) => outcome !== 'reached')
    .map(({ name, outcome }) => ({
      of: createEvent(`the state "${name}"`, 'missed'),
      value: outcome === 'unknown' ? null : 1,
    }));
  const readings = [...readChecks(report), ...checks.flatMap(readViolation), ...missed, ...measures.map(readMeasure)];
  return readUnusableRun(report) ?? { readings: toReadings(readings) };
}

/** A check that fails in both labs can still have become worse. */
function readViolation({ name, outcome, violations, budget }: ReportCheck): readonly ValueReading[] {
  if (outcome !== 'fail' && outcome !== 'known') return [];
  const resolution = maxOf([0, ...budget.flatMap((each) => (each.unit === 'ms' ? each.resolution : []))]);
  const of = { ...createEvent(`the check "${name}"`, 'violated'), type: 'outage', resolution } as const;
  return [{ of, value: sumBy(violations, ({ fromMs, toMs }) => toMs - fromMs) }];
}

function readMeasure(measure: ReportMeasure): ValueReading {
  const { name, value, unit, better, resolution, notes } = measure;
  const subject = `the measure ${name}`;
  const { status } = measure;
  // A result such as 'not converged' is compared like a text.
  const text =
    status === 'not-converged' || status === 'no-reroute' ? status.replace('-', ' ') : getExactValue({ value, status });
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
      unit: getExactUnit({ unit, status }),
    },
    value: text,
    ...(notes[0] !== undefined && { detail: notes[0] }),
  };
}
