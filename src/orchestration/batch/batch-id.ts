import type { Environment } from '../../base/linux/process/environment.ts';

/** Returns the ID of the current CI run, if there is one. Both variables keep their value when a single job is repeated. */
export function findBatchId(given: string | undefined, environment: Environment): string | undefined {
  return [given, environment['GITHUB_RUN_ID'], environment['CI_PIPELINE_ID']].find((id) => (id ?? '') !== '');
}
