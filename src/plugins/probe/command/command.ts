import { z } from 'zod';
import { validateNodeNames } from '../../observe/topology-queries.ts';
import { commandWordSchema, count } from '../../../input/scenario/units.ts';
import type { ProbeKind } from '../probe.ts';
import { regexSchema } from '../requests/regex-schema.ts';
import { requestShape, requestSignals, REQUEST_SIGNALS } from '../requests/requests.ts';
import { requestsChain } from '../requests/requests-chain.ts';
import { describeSignals } from '../../observe/describe-signals.ts';

const schema = z.strictObject({
  from: z.string().describe('node that runs the program'),
  run: z.array(commandWordSchema.min(1)).min(1).describe('program and arguments as a list, run without a shell'),
  exit: count({ min: 0, max: 255 }).default(0).describe('expected exit code (default 0)'),
  expect: regexSchema.optional().describe('regular expression that the output (stdout and stderr) must match'),
  vrf: z.string().optional().meta({ not: {}, description: 'not supported: the program selects its VRF' }),
  ...requestShape({ rate: 1, timeout: 5e9 }),
});

export type CommandParams = Readonly<z.output<typeof schema>>;

/** The `command` probe, which runs a program in a node. Each request starts a process, so the rate should be low. */
export const command: ProbeKind<CommandParams> = {
  name: 'command',
  about: 'runs a program in a node repeatedly, and checks its exit code, output and duration',
  schema,
  example: 'db: { command: { from: client-a, run: [pg_isready, -h, 10.0.0.5], rate: 1/s } }',
  title: 'Command',
  ...describeSignals(REQUEST_SIGNALS),
  signals: (id, params) =>
    requestSignals(id, params, `'${params.run.join(' ')}'`, [
      'timeout',
      'answer',
      'exit',
      'not-started',
      'crashed',
      'truncated',
      'not-understood',
    ]),
  validate({ from, vrf }, topology) {
    if (vrf === undefined) return validateNodeNames(from, topology, ['from']);
    return {
      message: "a 'command' probe has no 'vrf', because its program opens its own sockets",
      hint: `select the VRF with an option of the program, as in 'ping -I ${vrf}' or 'curl --interface ${vrf}'`,
      path: ['vrf'],
    };
  },
  buildChain: requestsChain,
  getKernelNodes: ({ from }) => ({ from: [from] }),
  load: async () => (await import('./command-runtime.ts')).startCommandProbe,
};
