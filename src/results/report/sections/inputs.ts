import { mapValues } from '../../../base/collections/map-values.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { formatQuantity } from '../../../input/scenario/quantity-format.ts';
import type { ReportRun } from '../report.ts';
import type { RunSecrets } from '../secrets/run-secrets.ts';

/** Describes the inputs of a run, so that the history can name those that have changed without the run's directory. */
export function describeInputs(run: RunFile, secrets: RunSecrets): Pick<ReportRun, 'inputs'> {
  const { byName: files, topology, withoutSecrets } = run.sources ?? {};
  if (files === undefined || topology === undefined) return {};
  const params = mapValues(run.plan.params, (_, name) => secrets.mask(formatParameter(run, name)));
  return { inputs: { files, params, topology, ...(withoutSecrets !== undefined && { withoutSecrets }) } };
}

export function formatParameter({ plan }: RunFile, name: string): string {
  const value = plan.params[name] ?? '';
  return typeof value === 'object' ? formatQuantity(value) : String(value);
}
