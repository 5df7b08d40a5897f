import { z } from 'zod';
import { formatDecimal } from '../../base/text/format.ts';
import { FAILURE_KINDS } from '../../search/review/lab/failures.ts';
import { duration, NS_PER_MS, NS_PER_S, rate, ratio } from '../../input/scenario/units.ts';
import type { OptionSpecs, OptionValues } from '../arguments.ts';
import { allowInconclusiveOption, imageOption, labFileOptions, quietOption, wholeNumber } from '../common-arguments.ts';
import { runOptions } from '../run/run-settings.ts';

const between = (min: number, max: number): z.ZodType<number> =>
  wholeNumber.pipe(z.number().min(min, `must be at least ${min}`).max(max, `must be at most ${max}`));

const seedSchema = between(0, 1_000_000);

export const reviewOptions = {
  attach: { type: 'boolean', about: 'audit the running containerlab lab with this name, in real time' },
  'lose-unsaved': {
    type: 'boolean',
    about: 'with --attach and --kind node-stop: also stop nodes that may lose unsaved configuration',
  },
  lab: { type: 'string', value: 'PATH', about: 'the lab file in a directory or in a git revision' },
  'old-image': { ...imageOption, about: 'replace a node image in the old lab' },
  'new-image': { ...imageOption, about: 'replace a node image in the new lab' },
  image: { ...imageOption, about: 'replace a node image in both labs' },
  ...labFileOptions,
  'max-outage': {
    type: 'string',
    value: 'DURATION',
    about: 'fail an audit if a single failure or its repair causes a longer outage, 20ms to 5m',
    schema: duration({ min: 20 * NS_PER_MS, max: 300 * NS_PER_S }),
  },
  failures: {
    type: 'string',
    value: 'N',
    about: '1 tries every single failure, and 2 also tries all pairs (default: 1)',
    schema: between(1, 2),
    default: 1,
  },
  kind: { type: 'list', value: 'FAULT', about: 'try only this kind of failure', choices: FAILURE_KINDS },
  scenario: { type: 'list', value: 'FILE', about: 'also compare the checks and measures of this scenario' },
  endpoint: {
    type: 'list',
    value: 'NODE',
    about: 'send test traffic between these nodes, up to 32 (default: hosts and loopback addresses)',
  },
  moments: {
    type: 'string',
    value: 'N',
    about: 'search the worst moment of each failure in at least N seeds (default: 1)',
    schema: between(1, 100),
  },
  tolerance: {
    type: 'string',
    value: 'PERCENT',
    about: 'ignore changes up to this size (default: 20%)',
    schema: ratio({ min: 0, max: 1 }),
    default: 0.2,
  },
  hold: {
    type: 'string',
    value: 'DURATION',
    about: "how long a failure lasts, 10s to 1h (default: from the lab's timers)",
    schema: duration({ min: 10 * NS_PER_S, max: 3600 * NS_PER_S }),
  },
  recovery: {
    type: 'string',
    value: 'DURATION',
    about: "how long to observe the lab after a failure, 10s to 1h (default: from the lab's start-up time and timers)",
    schema: duration({ min: 10 * NS_PER_S, max: 3600 * NS_PER_S }),
  },
  rate: {
    type: 'string',
    value: 'RATE',
    about: 'packets per second in each flow (default: 2/s to 50/s, from the number of flows, or more for --max-outage)',
    schema: rate({ min: 1, max: 1000 }),
  },
  seed: { type: 'string', value: 'N', about: 'the seed of the review (default: 1)', schema: seedSchema, default: 1 },
  'new-seed': {
    type: 'string',
    value: 'N',
    about: 'use another seed for the new lab, to check that chance alone gives no difference',
    schema: seedSchema,
  },
  'allow-removed': { type: 'boolean', about: 'pass even if a node that received test traffic was removed' },
  'allow-inconclusive': allowInconclusiveOption,
  out: { type: 'string', value: 'DIR', about: "the review's directory" },
  json: { type: 'boolean', about: 'print chaos-review.json to standard output' },
  quiet: quietOption,
  jobs: runOptions.jobs,
  queue: runOptions.queue,
  'queue-timeout': runOptions['queue-timeout'],
} as const satisfies OptionSpecs;

/** The parsed arguments of `chaos review`. */
export type ReviewArguments = OptionValues<typeof reviewOptions> & {
  readonly old: string;
  readonly new: string | undefined;
};

/** Returns a command that repeats the review on any machine. */
export function formatReviewCommand(args: ReviewArguments): readonly string[] {
  const values = {
    ...{ lab: args.lab, image: args.image, 'old-image': args['old-image'], 'new-image': args['new-image'] },
    ...{ setup: args.setup, without: args.without },
    ...{ kind: args.kind, scenario: args.scenario, endpoint: args.endpoint, 'new-seed': args['new-seed'] },
    failures: args.failures === reviewOptions.failures.default ? undefined : args.failures,
    'max-outage': args['max-outage'] && `${args['max-outage'] / NS_PER_MS}ms`,
    moments: args.moments,
    tolerance:
      args.tolerance === reviewOptions.tolerance.default ? undefined : `${formatDecimal(100 * args.tolerance, 6)}%`,
    hold: args.hold && `${args.hold / NS_PER_S}s`,
    recovery: args.recovery && `${args.recovery / NS_PER_S}s`,
    rate: args.rate && `${args.rate}/s`,
    seed: args.seed,
  };
  return [
    ...['chaos', 'review', args.old, ...(args.new === undefined ? [] : [args.new])],
    ...Object.entries(values).flatMap(([name, value]) =>
      [value ?? []].flat().flatMap((each) => [`--${name}`, String(each)]),
    ),
    ...(['attach', 'lose-unsaved', 'allow-removed'] as const).flatMap((name) => (args[name] ? `--${name}` : [])),
  ];
}
