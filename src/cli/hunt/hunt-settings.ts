import { z } from 'zod';
import { duration, NS_PER_S } from '../../input/scenario/units.ts';
import type { OptionSpecs, OptionValues } from '../arguments.ts';
import {
  allowInconclusiveOption,
  imageOption,
  quietOption,
  setOption,
  variantOption,
  wholeNumber,
} from '../common-arguments.ts';
import { runOptions } from '../run/run-settings.ts';

const positiveNumber = wholeNumber.pipe(z.number().min(1, 'must be at least 1'));

export const huntOptions = {
  for: {
    type: 'string',
    value: 'DURATION',
    about: 'search and shrink for this long (default: 10m, unless --runs is given)',
    schema: duration({ min: NS_PER_S }),
  },
  runs: { type: 'string', value: 'N', about: 'stop after N schedules', schema: positiveNumber },
  'max-findings': { type: 'string', value: 'N', about: 'stop after N findings', schema: positiveNumber },
  seed: {
    type: 'string',
    value: 'N',
    about: 'the seed from which the schedules are generated (default: 1)',
    schema: wholeNumber,
    default: 1,
  },
  control: { type: 'string', value: 'FILE', about: 'drop the findings that this scenario shows too' },
  'control-variant': { ...variantOption, about: 'the variant of the control, if it has several' },
  'other-seeds': {
    type: 'string',
    value: 'N',
    about: 'run each finding with N other seeds (default: 10)',
    schema: wholeNumber.pipe(z.number().max(1000, 'must be at most 1000')),
    default: 10,
  },
  search: {
    type: 'string',
    value: 'MODE',
    about: 'alternate between systematic single faults and random bursts, or run only the bursts',
    choices: ['guided', 'random'],
    default: 'guided',
  },
  set: setOption,
  variant: variantOption,
  image: imageOption,
  out: { type: 'string', value: 'DIR', about: "the hunt's directory; give it again to resume or extend the hunt" },
  junit: { type: 'string', value: 'FILE', about: 'write the result as JUnit XML' },
  json: { type: 'boolean', about: 'print hunt.json to standard output' },
  quiet: quietOption,
  'allow-inconclusive': allowInconclusiveOption,
  jobs: runOptions.jobs,
  queue: runOptions.queue,
  'queue-timeout': runOptions['queue-timeout'],
} as const satisfies OptionSpecs;

/** The parsed arguments of `chaos hunt`. */
export type HuntSettings = OptionValues<typeof huntOptions> & { readonly file: string };

/** Returns a command that repeats the hunt on any machine. */
export function formatHuntCommand(settings: HuntSettings, scheduleCount: number): readonly string[] {
  const { file, seed, search, control, set, variant, image } = settings;
  const { 'other-seeds': otherSeeds, 'control-variant': controlVariant } = settings;
  return [
    ...['chaos', 'hunt', file, '--seed', String(seed), '--runs', String(Math.max(1, scheduleCount))],
    ...(search === 'guided' ? [] : ['--search', search]),
    ...(control === undefined ? [] : ['--control', control]),
    ...(controlVariant === undefined ? [] : ['--control-variant', controlVariant]),
    ...(variant === undefined ? [] : ['--variant', variant]),
    ...(otherSeeds === 10 ? [] : ['--other-seeds', String(otherSeeds)]),
    ...set.flatMap((assignment) => ['--set', assignment]),
    ...image.flatMap((assignment) => ['--image', assignment]),
  ];
}
