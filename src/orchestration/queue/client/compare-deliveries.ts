import { isUsable } from '../../../results/check/is-usable.ts';
import type { Report } from '../../../results/report/report.ts';

/** The facts about a worker's result that are needed to compare it with another worker's result for the same run. */
export interface RunFingerprint {
  readonly worker: string;
  readonly digest: string;
  readonly outcome: Report['verdict']['outcome'];
  readonly kernel: string | undefined;
  readonly images: string | undefined;
}

/** Returns undefined for a run that is not expected to repeat exactly. */
export function toFingerprint(worker: string, report: Report): RunFingerprint | undefined {
  const { run, digest, verdict } = report;
  if (run.clock !== 'warp' || !isUsable(report.claims, 'repeat')) return undefined;
  return { worker, digest, outcome: verdict.outcome, kernel: run.build['kernel'], images: run.build['root'] };
}

/** Describes how two results of one run differ. Returns undefined if they are identical. */
export function describeMismatch(first: RunFingerprint, second: RunFingerprint): string | undefined {
  if (first.digest === second.digest) return undefined;
  const describe = ({ worker, digest, outcome }: RunFingerprint): string =>
    `${digest.slice(0, 12)} on ${worker} (${outcome})`;
  const differences = [
    ...(first.kernel === second.kernel ? [] : ['kernels']),
    ...(first.images === second.images ? [] : ['images']),
  ];
  const cause =
    differences.length > 0
      ? `the workers have different ${differences.join(' and ')}`
      : 'the workers have the same kernel and images, so compare their chaos doctor output';
  return `the run checksum is ${describe(first)}, but ${describe(second)}; ${cause}`;
}
