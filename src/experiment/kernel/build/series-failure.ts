import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { NEWER_KEYS_HINT } from '../../../base/linux/debian/debian-keyring.ts';
import { BOOT_HINT } from '../host/boot-check.ts';

export type BuildStage = 'download' | 'patch' | 'compile' | 'boot';

/** The reason why building one kernel series (a Linux release such as 6.12) failed. */
export interface SeriesFailure {
  readonly series: string;
  readonly stage: BuildStage;
  /** The first line is a summary. Further lines are the output of the tool that failed. */
  readonly message: string;
  /** Replaces the general hint for the stage. */
  readonly hint?: string;
  /** The path of the complete log. */
  readonly log?: string;
}

/** The hint for a build that could not get the tested source. */
export const TESTED_SOURCE_HINT =
  'the tested source is on snapshot.debian.org. Check that this machine can reach it, or the copy that CHAOS_DEBIAN_SNAPSHOT names, and try again';

const STAGE_MESSAGES: Readonly<Record<BuildStage, { readonly failed: string; readonly hint: string }>> = {
  download: {
    failed: 'could not be downloaded',
    hint: 'check the network and the free disk space, or set CHAOS_DEBIAN_MIRROR to another mirror',
  },
  patch: {
    failed: 'could not be patched',
    hint: `Debian's source has changed; ${TESTED_SOURCE_HINT}`,
  },
  compile: {
    failed: 'did not compile',
    hint: 'check the free disk space and memory (--jobs 1 needs less), then look for a compiler error in the log',
  },
  boot: {
    failed: 'did not boot',
    hint: BOOT_HINT,
  },
};

/** Returns a hint for the apt errors that are not network problems. */
export function aptHint(output: string): string | undefined {
  if (output.includes(' is expired')) {
    return 'the mirror is out of date, or the clock of this machine is wrong. To use a snapshot, end CHAOS_DEBIAN_MIRROR with its time, such as /20261225T000000Z';
  }
  if (output.includes(' is not valid yet')) return 'the clock of this machine is behind';
  return /NO_PUBKEY|Missing key/.test(output) ? NEWER_KEYS_HINT : undefined;
}

/** Returns one line, such as `Linux 7.3 could not be patched: ...`. */
export function summarizeSeriesFailure({ series, stage, message }: SeriesFailure): string {
  return `Linux ${series} ${STAGE_MESSAGES[stage].failed}: ${message.split('\n')[0] ?? ''}`;
}

/** Returns the error for a build in which every series has failed. */
export function noKernelError(failures: readonly SeriesFailure[]): ChaosError {
  const lines = failures.flatMap((failure) => [
    summarizeSeriesFailure(failure),
    ...failure.message
      .split('\n')
      .slice(1)
      .map((line) => `    ${line}`),
    ...(failure.log === undefined ? [] : [`    log: ${failure.log}`]),
  ]);
  const getHint = ({ hint, stage }: SeriesFailure): string => hint ?? STAGE_MESSAGES[stage].hint;
  const hints = new Set(failures.map(getHint));
  const hint = hints.size === 1 ? [...hints] : failures.map((f) => `${f.series}: ${getHint(f)}`);
  return new ChaosError('cannot-run-here', ['cannot build the embedded kernel', ...lines].join('\n  '), {
    hint: hint.join('\n        '),
  });
}
