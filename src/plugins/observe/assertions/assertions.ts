import { z } from 'zod';
import type { ObserverKind } from '../observer.ts';
import { eventSignal } from '../signal-builder.ts';
import { validateNodeNames } from '../topology-queries.ts';
import { SDK_ENVIRONMENT } from './output-paths.ts';
import { describeSignals } from '../describe-signals.ts';

const schema = z.strictObject({
  nodes: z
    .union([z.string().transform((text) => [text]), z.array(z.string()).min(1)])
    .describe('nodes whose programs write assertions: names, groups or selectors such as role=app'),
  optional: z
    .union([z.array(z.string()), z.boolean().transform((isOptional): true | string[] => isOptional || [])])
    .optional()
    .describe('messages of the assertions that may stay unreached or never true, or true for all (default: none)'),
});

export type AssertionsParams = Readonly<z.output<typeof schema>>;

/** Reads the JSON lines of the Antithesis SDKs. `check/evaluators/assertions.ts` turns each assertion into a check. */
export const assertions: ObserverKind<AssertionsParams> = {
  name: 'assertions',
  about: 'turns the Antithesis SDK assertions in your programs into checks',
  schema,
  example: 'app: { assertions: { nodes: [fw-a, fw-b] } }',
  selectsNodes: true,
  title: 'Assertions',
  ...describeSignals({
    violated: { text: 'violations', better: 'lower' },
    'setup-complete': { text: 'application setup', true: 'complete', false: 'not complete', better: 'higher' },
  }),
  signals: (id) => [
    eventSignal.count(`${id}.violated`, 'assertions', 'number of assertions that have been violated so far'),
    eventSignal.boolean(`${id}.setup-complete`, 'a program has reported that its setup is complete'),
  ],
  validate({ nodes }, topology) {
    if (topology.attached !== undefined) {
      return { message: 'assertions cannot be read in an existing lab, because its programs are already running' };
    }
    return validateNodeNames(nodes, topology, ['nodes'], ({ name, env }) => {
      const variable = Object.keys(SDK_ENVIRONMENT).find((key) => key in env);
      return variable && `node '${name}' sets ${variable}. Remove it from the lab file, because chaos sets it`;
    });
  },
  checkDriver({ nodes }, topology, driver) {
    const node = topology.nodes.find(({ name, foreign }) => foreign !== undefined && nodes.includes(name));
    if (driver !== 'containerlab' || node === undefined) return undefined;
    return `Docker starts the third-party image of node '${node.name}' before chaos can collect its assertions. Use --driver netns`;
  },
  getKernelNodes: ({ nodes }) => ({ nodes }),
  load: async () => (await import('./assertions-runtime.ts')).startAssertions,
};
