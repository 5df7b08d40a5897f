import { z } from 'zod';
import { ChaosError } from '../../errors/chaos-error.ts';
import type { OptionSpec, OptionSpecs, OptionValues } from '../arguments.ts';

export const wholeNumber = z
  .string()
  .regex(/^\d{1,15}$/, {
    error: ({ input }) => `expected a whole number, not ${JSON.stringify(input)}`,
  })
  .transform(Number);

const assignment = z.string().regex(/^[^=\s]+=/, 'expected NAME=VALUE');

const DOCKERS = ['own', 'host', 'auto'] as const;
const KERNELS = ['host', 'embedded', 'auto'] as const;
const CLOCKS = ['real', 'warp', 'auto'] as const;

export const dockerOption = {
  type: 'string',
  value: 'DOCKER',
  about: "with --driver containerlab: use a private Docker daemon, or the host's daemon",
  choices: DOCKERS,
  default: 'auto',
} as const satisfies OptionSpec;

/** The `--driver` option, shared by the commands that read labs like `chaos run`. */
export const driverOption = {
  type: 'string',
  value: 'NAME',
  about: 'the lab driver; see chaos list drivers (default: netns)',
  default: 'netns',
} as const satisfies OptionSpec;

export const kernelOption = {
  type: 'string',
  value: 'KERNEL',
  about: 'the kernel that runs the lab',
  choices: KERNELS,
  default: 'auto',
} as const satisfies OptionSpec;

/** The `--image` option, shared by the commands that read labs. */
export const imageOption = {
  type: 'list',
  value: 'OLD=NEW',
  about: 'replace a node image, such as frr-ssh=frr or frrouting/frr=frr@trixie',
  schema: assignment,
} as const satisfies OptionSpec;

export const seedOption = {
  type: 'string',
  value: 'N',
  about: 'the random seed (default: 1)',
  schema: wholeNumber,
} as const satisfies OptionSpec;

export const setOption = {
  type: 'list',
  value: 'NAME=VALUE',
  about: 'set a scenario parameter',
  schema: assignment,
} as const satisfies OptionSpec;

export const runOptions = {
  seed: seedOption,
  seeds: { type: 'string', value: 'A..B', about: 'run once per seed, such as 1..20 or 1,2,5' },
  set: setOption,
  image: imageOption,
  out: {
    type: 'string',
    value: 'DIR',
    about: 'the run directory, or the parent directory for several runs',
  },
  driver: driverOption,
  docker: dockerOption,
  kernel: kernelOption,
  clock: {
    type: 'string',
    value: 'CLOCK',
    about: 'run in real time, or skip idle time in the embedded kernel',
    choices: CLOCKS,
    default: 'auto',
  },
  tag: { type: 'list', value: 'TAG', about: 'run only scenarios with this tag' },
  'no-faults': { type: 'boolean', about: 'do not inject faults (a control run)' },
  'pause-at': {
    type: 'string',
    value: 'WHEN',
    about: 'pause until Enter: before STEP, at STEP+1s, or at a time such as 41s',
  },
  'keep-on-failure': {
    type: 'boolean',
    about: 'keep the lab up if the run fails or never becomes ready',
  },
  frames: { type: 'boolean', about: 'capture all packets, so that chaos pcap needs no replay' },
  junit: { type: 'string', value: 'FILE', about: 'write the results of all runs as JUnit XML' },
  summary: {
    type: 'string',
    value: 'FILE',
    about: 'write a Markdown summary, failures first (appends if FILE is $GITHUB_STEP_SUMMARY)',
  },
  keep: {
    type: 'string',
    value: 'N',
    about:
      'delete all runs except the newest N batches (commands less than an hour apart form one batch, unless they repeat a run)',
    schema: wholeNumber.pipe(z.number().min(1, 'must be at least 1')),
  },
  'last-failed': {
    type: 'boolean',
    about: 'rerun every seed and parameter combination whose latest run did not pass',
  },
  json: {
    type: 'boolean',
    about: 'print report.json to standard output (an array for several runs)',
  },
  quiet: { type: 'boolean', about: 'do not show progress' },
  verbose: {
    type: 'boolean',
    about: 'also print the plan, signal changes, margins, measures and fault verification',
  },
  'allow-inconclusive': { type: 'boolean', about: 'exit with 0 if the result is inconclusive' },
  'retry-stalled': {
    type: 'string',
    value: 'N',
    about:
      'retry a run up to N times if a host problem made it invalid (a failed run is never retried)',
    schema: wholeNumber,
    default: 0,
  },
  jobs: {
    type: 'string',
    value: 'N',
    about: 'number of parallel runs (default: one per core)',
    schema: wholeNumber.pipe(z.number().min(1, 'must be at least 1').max(64, 'must be at most 64')),
  },
  detach: {
    type: 'boolean',
    about: 'with --on: start the runs and disconnect; get the results with chaos attach',
  },
} as const satisfies OptionSpecs;

/** The parsed arguments of `chaos run`. */
export type RunSettings = OptionValues<typeof runOptions> & { readonly file: readonly string[] };

/** Parses `--set a=1 --set b=2` into a map. A repeated name is an error. */
export function parseAssignments(
  assignments: readonly string[],
  option = '--set',
): Readonly<Record<string, string>> {
  const values: Record<string, string> = {};
  for (const text of assignments) {
    const separator = text.indexOf('=');
    const name = text.slice(0, separator);
    if (Object.hasOwn(values, name))
      throw new ChaosError('usage', `${option} ${name} is given twice`);
    values[name] = text.slice(separator + 1);
  }
  return values;
}
