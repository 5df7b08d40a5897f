import { z } from 'zod';
import { ChaosError } from '../../errors.ts';
import type { DockerAsked } from '../../lab/containerlab/choose-docker.ts';
import type { OptionSpec } from '../command.ts';

/** `chaos run`'s arguments after parsing. */
export interface RunSettings extends DockerAsked {
  readonly file: readonly string[];
  readonly seed?: number | undefined;
  readonly seeds?: string | undefined;
  readonly set: readonly string[];
  readonly image: readonly string[];
  readonly out?: string | undefined;
  readonly driver: string;
  readonly tag: readonly string[];
  readonly 'no-faults': boolean;
  readonly 'pause-at'?: string | undefined;
  readonly 'keep-on-failure': boolean;
  readonly frames: boolean;
  readonly junit?: string | undefined;
  readonly summary?: string | undefined;
  readonly keep?: number | undefined;
  readonly 'last-failed': boolean;
  readonly detach: boolean;
  readonly json: boolean;
  readonly quiet: boolean;
  readonly verbose: boolean;
  readonly 'allow-inconclusive': boolean;
  readonly 'retry-stalled': number;
  /** undefined: as many as this machine has cores for (runs-at-once.ts) */
  readonly jobs?: number | undefined;
}

export const DOCKERS = ['own', 'host', 'auto'] as const;
export const KERNELS = ['host', 'embedded', 'auto'] as const;
const CLOCKS = ['real', 'warp', 'auto'] as const;

export const dockerOption: OptionSpec = {
  type: 'string',
  value: 'DOCKER',
  about: "with --driver containerlab: use a private Docker daemon, or the host's daemon",
  choices: DOCKERS,
};

/** `--driver`, of every command that reads labs as `run` does */
export const driverOption: OptionSpec = {
  type: 'string',
  value: 'NAME',
  about: 'the lab driver; see chaos list drivers (default: netns)',
};

export const kernelOption: OptionSpec = {
  type: 'string',
  value: 'KERNEL',
  about: 'the kernel that runs the lab',
  choices: KERNELS,
};

/** `--image`, of every command that reads labs */
export const imageOption: OptionSpec = {
  type: 'list',
  value: 'OLD=NEW',
  about: 'replace a node image, such as frr-ssh=frr or frrouting/frr=frr@trixie',
};

export const runOptions: Readonly<Record<string, OptionSpec>> = {
  seed: { type: 'string', value: 'N', about: 'the random seed (default: 1)' },
  seeds: { type: 'string', value: 'A..B', about: 'run once per seed, such as 1..20 or 1,2,5' },
  set: { type: 'list', value: 'NAME=VALUE', about: 'set a scenario parameter' },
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
  },
  jobs: { type: 'string', value: 'N', about: 'number of parallel runs (default: one per core)' },
  detach: {
    type: 'boolean',
    about: 'with --on: start the runs and disconnect; get the results with chaos attach',
  },
};

export const wholeNumber: z.ZodType<number, string> = z
  .string()
  .regex(/^\d{1,15}$/, {
    error: ({ input }) => `expected a whole number, not ${JSON.stringify(input)}`,
  })
  .transform(Number);

export const assignment: z.ZodType<string> = z.string().regex(/^[^=\s]+=/, 'expected NAME=VALUE');

export const settingsSchema: z.ZodType<RunSettings> = z.object({
  file: z.array(z.string()).default([]),
  seed: wholeNumber.optional(),
  seeds: z.string().optional(),
  set: z.array(assignment).default([]),
  image: z.array(assignment).default([]),
  out: z.string().optional(),
  driver: z.string().default('netns'),
  docker: z.enum(DOCKERS).default('auto'),
  kernel: z.enum(KERNELS).default('auto'),
  clock: z.enum(CLOCKS).default('auto'),
  tag: z.array(z.string()).default([]),
  'no-faults': z.boolean().default(false),
  'pause-at': z.string().optional(),
  'keep-on-failure': z.boolean().default(false),
  frames: z.boolean().default(false),
  junit: z.string().optional(),
  summary: z.string().optional(),
  keep: wholeNumber.pipe(z.number().min(1, 'must be at least 1')).optional(),
  'last-failed': z.boolean().default(false),
  detach: z.boolean().default(false),
  json: z.boolean().default(false),
  quiet: z.boolean().default(false),
  verbose: z.boolean().default(false),
  'allow-inconclusive': z.boolean().default(false),
  'retry-stalled': wholeNumber.default(0),
  jobs: wholeNumber
    .pipe(z.number().min(1, 'must be at least 1').max(64, 'must be at most 64'))
    .optional(),
});

/** `--set a=1 --set b=2` as a map; the same name twice is an error. */
export function readAssignments(
  assignments: readonly string[],
  option = '--set',
): Readonly<Record<string, string>> {
  const values: Record<string, string> = {};
  for (const text of assignments) {
    const at = text.indexOf('=');
    const name = text.slice(0, at);
    if (Object.hasOwn(values, name))
      throw new ChaosError('usage', `${option} ${name} is given twice`);
    values[name] = text.slice(at + 1);
  }
  return values;
}
