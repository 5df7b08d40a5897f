import type { CheckResult, RunResult } from '../../results/check/result.ts';
import { formatCount, formatList } from '../../base/text/format.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { didYouMean } from '../../base/text/suggest-name.ts';

/**
 * Returns the failed check that `chaos why` should explain. Expected failures count as failed.
 * @param name The name of the check, or undefined if exactly one check failed.
 * @throws ChaosError 'usage' if there is no such failed check, or if several failed and none is named
 */
export function findFailedCheck({ checks }: RunResult, name: string | undefined): CheckResult {
  const failed = checks.filter(({ outcome }) => outcome === 'fail' || outcome === 'known');
  const [first] = failed;
  if (first === undefined) throw new ChaosError('usage', 'no check failed in this run');
  const groups = [
    { outcome: 'fail', singular: 'failed check', plural: 'failed checks' },
    { outcome: 'known', singular: 'expected failure', plural: 'expected failures' },
  ]
    .map((group) => ({
      ...group,
      names: failed.filter(({ outcome }) => outcome === group.outcome).map((check) => JSON.stringify(check.name)),
    }))
    .filter(({ names }) => names.length > 0);
  const hint = groups.map(({ plural, names }) => `${plural}: ${names.join(', ')}`).join('; ');
  if (name === undefined) {
    if (failed.length === 1) return first;
    const counts = formatList(groups.map(({ singular, plural, names }) => formatCount(names.length, singular, plural)));
    throw new ChaosError('usage', `this run has ${counts}; specify which check to explain`, { hint });
  }
  const check = checks.find((candidate) => candidate.name === name);
  if (check === undefined) {
    const names = [...failed, ...checks].map((candidate) => candidate.name);
    throw new ChaosError('usage', `this run has no check named ${JSON.stringify(name)}`, {
      hint: didYouMean(name, names, JSON.stringify) ?? hint,
    });
  }
  if (failed.includes(check)) return check;
  const outcome = check.outcome === 'pass' ? 'passed' : 'was inconclusive';
  throw new ChaosError('usage', `${JSON.stringify(name)} ${outcome} in this run`, { hint });
}
