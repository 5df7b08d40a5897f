import { formatFailureSentence } from '../../../results/check/explain/failure-sentence.ts';
import { explainUnusable, isUsable } from '../../../results/check/is-usable.ts';
import type { Report } from '../../../results/report/report.ts';
import { createEvent, toReadings, type ValueReading, type SampleContent } from './sample.ts';

const NOT_READY = createEvent('the lab', 'not ready');

/** Returns a sample for a lab that was not in working order before its failure. */
export function createUnreadySample(reason: string): SampleContent {
  return { readings: toReadings([{ of: NOT_READY, value: 1, detail: reason }]), problem: reason };
}

/** Returns a sample without values if the run has none that can be trusted. A failed check may still count. */
export function readUnusableRun(report: Report): SampleContent | undefined {
  const { run, verdict } = report;
  if (run.endReason === 'never-ready' || run.endReason === 'lab-failed') return createUnreadySample(verdict.judgement);
  const { claims } = report;
  const problem = explainUnusable(claims, 'pass');
  if (problem === undefined) return undefined;
  const failures = isUsable(claims, 'failure') ? readChecks(report).filter(({ value }) => value === 1) : [];
  return { readings: toReadings(failures), problem };
}

/** Reads the checks that did not pass. They include the built-in checks for crashes and restarts. */
export function readChecks({ checks }: Report): readonly ValueReading[] {
  return checks
    .filter(({ outcome }) => outcome !== 'pass')
    .map((check) => ({
      of: createEvent(`the check "${check.name}"`, 'failing'),
      value: check.outcome === 'inconclusive' ? null : 1,
      detail: check.outcome === 'inconclusive' ? check.observed : formatFailureSentence(check),
    }));
}
