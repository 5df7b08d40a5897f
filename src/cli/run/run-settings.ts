import { z } from 'zod';
import { duration, NS_PER_S, ratio } from '../../input/scenario/units.ts';
import { inGroup, type OptionSpecs, type OptionValues } from '../arguments.ts';
import {
  allowInconclusiveOption,
  dockerOption,
  driverOption,
  imageOption,
  kernelOption,
  quietOption,
  seedOption,
  setOption,
  variantsOption,
  wholeNumber,
} from '../common-arguments.ts';
import { DEFAULT_TOLERANCE_PERCENT } from '../../results/history/gate/default-tolerance.ts';
import { MAX_SHARDS, type Shard } from '../../orchestration/batch/shards/shard.ts';

/** The schema of `--shard 3/8`. */
const shardSchema = z
  .string()
  .regex(/^\d{1,9}\/\d{1,9}$/u, 'expected a shard and the number of shards, such as 3/8')
  .transform((text): Shard => {
    const [number = 0, count = 0] = text.split('/').map(Number);
    return { number, count };
  })
  .refine(({ count }) => count >= 1 && count <= MAX_SHARDS, `the number of shards must be from 1 to ${MAX_SHARDS}`)
  .refine(({ number, count }) => number >= 1 && number <= count, 'shards are numbered from 1 up to their total');

export const runOptions = {
  seed: seedOption,
  seeds: { type: 'string', value: 'A..B', about: 'run once per seed, such as 1..20 or 1,2,5' },
  set: setOption,
  variant: variantsOption,
  tag: { type: 'list', value: 'TAG', about: 'run only scenarios that have all of the given tags' },
  out: {
    type: 'string',
    value: 'DIR',
    about: 'the run directory, or the parent directory for several runs (default: a new one in reports/)',
  },
  jobs: {
    type: 'string',
    value: 'N',
    about:
      'number of parallel runs (default: one per core, limited by the free memory; with --queue, as many as the workers take)',
    schema: wholeNumber.pipe(z.number().min(1, 'must be at least 1').max(64, 'must be at most 64')),
  },
  clock: {
    type: 'string',
    value: 'CLOCK',
    about: 'run in real time, or skip idle time in the embedded kernel',
    choices: ['real', 'warp', 'auto'],
    default: 'auto',
  },
  verbose: {
    type: 'boolean',
    about:
      'also print the plan, signal changes, how close each check came to its limit, measured values and fault verification',
  },
  quiet: quietOption,
  json: {
    type: 'boolean',
    about: 'print report.json to standard output (an array for several runs)',
  },
  ...inGroup('debug', {
    'last-failed': {
      type: 'boolean',
      about:
        'rerun every run whose latest result is not a pass, and the runs of a failed reached, compare or gate check',
    },
    'worst-case': {
      type: 'boolean',
      about: 'move the start and end of each fault to the moments that are worst for the checks',
    },
    'no-faults': { type: 'boolean', about: 'do not inject faults (a control run)' },
    'pause-at': {
      type: 'string',
      value: 'WHEN',
      about: 'pause before STEP, at STEP+1s, or at a time such as 41s; press Enter to continue',
    },
    'keep-on-failure': {
      type: 'boolean',
      about: 'keep the lab up if the run fails or never becomes ready; not with --on, --queue or an existing lab',
    },
    frames: { type: 'boolean', about: 'capture all packets, so that chaos pcap needs no replay' },
  }),
  ...inGroup('ci', {
    junit: { type: 'string', value: 'FILE', about: 'write the results of all runs as JUnit XML' },
    summary: {
      type: 'string',
      value: 'FILE',
      about: 'write a Markdown summary, problems first (appends if FILE is $GITHUB_STEP_SUMMARY)',
    },
    html: {
      type: 'string',
      value: 'FILE',
      about: 'write the problems and their causes as one HTML page that needs no other file',
    },
    'report-url': {
      type: 'string',
      value: 'URL',
      about: 'the address at which reports/ is served, for links in the summaries (default: $CHAOS_REPORT_URL)',
    },
    gate: { type: 'boolean', about: 'also fail if a check or a measure is worse than in its baseline' },
    baseline: {
      type: 'string',
      value: 'RUNS',
      about: 'with --gate: the runs to compare with (default: the history of each scenario)',
    },
    'require-baseline': {
      type: 'boolean',
      about: 'with --gate: a scenario without a baseline is inconclusive, instead of starting one',
    },
    tolerance: {
      type: 'string',
      value: 'PERCENT',
      about: `with --gate: accept smaller regressions in a measure (default: ${DEFAULT_TOLERANCE_PERCENT}%)`,
    },
    keep: {
      type: 'string',
      value: 'N',
      about: 'delete all runs except those of the newest N batches',
      schema: wholeNumber.pipe(z.number().min(1, 'must be at least 1')),
    },
    'keep-runs': {
      type: 'string',
      value: 'WHICH',
      about:
        'the runs of a batch that keep their logs and reports; with "failed", a run that passes keeps only a summary (default: all, or failed with --queue)',
      choices: ['all', 'failed'],
    },
    'allow-inconclusive': allowInconclusiveOption,
    'retry-stalled': {
      type: 'string',
      value: 'N',
      about: 'retry a run up to N times if a host problem made it invalid, but never a failed run (default: 0)',
      schema: wholeNumber,
      default: 0,
    },
    shard: {
      type: 'string',
      value: 'K/N',
      about: 'make only the K-th of N equal parts of the runs, such as 3/8; combine the parts with chaos merge',
      schema: shardSchema,
    },
    'batch-id': {
      type: 'string',
      value: 'ID',
      about:
        'the ID of this CI run, which merge, gate and --last-failed check (default: $GITHUB_RUN_ID or $CI_PIPELINE_ID)',
    },
  }),
  ...inGroup('lab', {
    image: imageOption,
    kernel: kernelOption,
    driver: driverOption,
    docker: dockerOption,
  }),
  ...inGroup('queue', {
    queue: {
      type: 'string',
      value: 'URL',
      about: 'send the runs to the workers of a queue: redis://HOST[:PORT], or rediss:// for TLS',
    },
    'queue-timeout': {
      type: 'string',
      value: 'DURATION',
      about: 'with --queue: give up if the server or all workers are gone for this long (default: 10m)',
      schema: duration({ min: 3 * NS_PER_S }),
    },
    'cross-check': {
      type: 'string',
      value: 'PERCENT',
      about: 'with --queue: repeat this percentage of the runs on a second worker, and compare the checksums',
      schema: ratio(),
    },
  }),
  ...inGroup('host', {
    detach: {
      type: 'boolean',
      about: 'with --on: start the runs and disconnect; get the results with chaos attach',
    },
  }),
} as const satisfies OptionSpecs;

/** The parsed arguments of `chaos run`. */
export type RunSettings = OptionValues<typeof runOptions> & { readonly file: readonly string[] };

/** The options that say how the results of a batch are combined, and where they go. */
export type OutputSettings = Pick<
  RunSettings,
  'out' | 'junit' | 'summary' | 'keep' | 'json' | 'gate' | 'baseline' | 'tolerance'
> &
  Partial<
    Pick<
      RunSettings,
      | 'html'
      | 'report-url'
      | 'require-baseline'
      | 'keep-runs'
      | 'queue'
      | 'file'
      | 'tag'
      | 'shard'
      | 'last-failed'
      | 'allow-inconclusive'
    >
  >;

export function getKeepPolicy(settings: OutputSettings): 'all' | 'failed' {
  return settings['keep-runs'] ?? (settings.queue === undefined ? 'all' : 'failed');
}
