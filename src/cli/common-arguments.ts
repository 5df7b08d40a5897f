import { z } from 'zod';
import type { OptionSpec, PositionalSpec } from './arguments.ts';

export const wholeNumber = z
  .string()
  .regex(/^\d{1,15}$/, {
    error: ({ input }) =>
      /^\d+$/.test(String(input))
        ? 'must have at most 15 digits'
        : `expected a whole number, not ${JSON.stringify(input)}`,
  })
  .transform(Number);

export const dockerOption = {
  type: 'string',
  value: 'DOCKER',
  about: "with --driver containerlab: use a private Docker daemon, or the host's daemon",
  choices: ['own', 'host', 'auto'],
  default: 'auto',
} as const satisfies OptionSpec;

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
  choices: ['host', 'embedded', 'auto'],
  default: 'auto',
} as const satisfies OptionSpec;

export const imageOption = {
  type: 'list',
  value: 'OLD=NEW',
  about: 'replace a node image, such as frr-ssh=frr or frrouting/frr=frr@trixie',
  schema: z.string().regex(/^[^=\s]+=./, 'expected OLD=NEW'),
} as const satisfies OptionSpec;

/** For a command that takes a lab file without a scenario. A scenario has the same keys under `lab`. */
export const labFileOptions = {
  setup: { type: 'list', value: 'SCRIPT', about: 'with a lab file: a script next to it that configures the nodes' },
  without: { type: 'list', value: 'NODES', about: "with a lab file: leave out these nodes, such as 'grafana,prom*'" },
} as const satisfies Record<string, OptionSpec>;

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
  schema: z.string().regex(/^[^=\s]+=/, 'expected NAME=VALUE'),
} as const satisfies OptionSpec;

/** For a command that works with a single variant. */
export const variantOption = {
  type: 'string',
  value: 'NAME',
  about: 'the variant to use, if the scenario has several',
} as const satisfies OptionSpec;

export const variantsOption = {
  type: 'list',
  value: 'NAME',
  about: 'use only this variant of the scenario (default: all variants)',
} as const satisfies OptionSpec;

export const quietOption = {
  type: 'boolean',
  about: 'do not show progress',
} as const satisfies OptionSpec;

export const allowInconclusiveOption = {
  type: 'boolean',
  about: 'exit with 0 if the result is inconclusive',
} as const satisfies OptionSpec;

export const labNameOption = {
  type: 'string',
  value: 'NAME',
  about: 'the lab name (default: the only running lab)',
} as const satisfies OptionSpec;

export const runArgument = {
  name: 'run',
  about: 'a run directory',
  required: true,
} as const satisfies PositionalSpec;

export const optionalRunArgument = {
  ...runArgument,
  about: 'a run directory (default: the latest run)',
  required: false,
} as const satisfies PositionalSpec;

export const labFileArgument = {
  name: 'file',
  about: 'a lab file or a scenario',
  required: true,
} as const satisfies PositionalSpec;

export const nodeArgument = {
  name: 'node',
  about: 'a node of the lab',
  required: true,
} as const satisfies PositionalSpec;
