import { mapValues } from '../../../base/collections/map-values.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { formatQuantity } from '../../../input/scenario/quantity-format.ts';
import type { ReportRun } from '../report.ts';
import { collectRunSecrets, createSecretMasker } from '../secrets/mask-secrets.ts';

/** Describes the inputs of a run, so that the history can name those that have changed without the run's directory. */
export function describeInputs(run: RunFile): Pick<ReportRun, 'inputs'> {
  const { byName: files, topology } = run.sources ?? {};
  if (files === undefined || topology === undefined) return {};
  const mask = createSecretMasker(collectRunSecrets(run));
  const params = mapValues(run.plan.params, (_, name) => maskParameter(name, formatParameter(run, name), mask));
  return { inputs: { files, params, topology } };
}

export function formatParameter({ plan }: RunFile, name: string): string {
  const value = plan.params[name] ?? '';
  return typeof value === 'object' ? formatQuantity(value) : String(value);
}

/** The masker needs the name to recognize the value as a password. */
export function maskParameter(name: string, value: string, mask: (line: string) => string): string {
  return value === '' ? '' : mask(`${name}=${value}`).replace(/^[^=]*=/u, '');
}
