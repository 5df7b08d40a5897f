import { z } from 'zod';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';

/** Selects processes in a node, by daemon or by process name. */
export type ProcessTarget = Readonly<z.output<z.ZodObject<typeof processTargetKeys>>>;

/** The schema keys that select the target of a process fault. */
export const processTargetKeys = {
  service: z
    .string()
    .optional()
    .describe('name of the daemon, such as `zebra` or `cmd` (default: the only program of the node)'),
  process: z
    .string()
    .optional()
    .describe('alternative to `service`: all processes in the node with this name (`comm` in proc(5))'),
};

/** The members that all faults with `processTargetKeys` share. */
export const processFault = {
  scope: 'node',
  vendorSupport: 'containers',
  targetType: 'nodes',
  programKeys: ['service', 'process'],
  validate: validateProcessTarget,
  getRequiredServices: getTargetServices,
} as const;

/** Requires exactly one of `service` and `process`. */
function validateProcessTarget({ service, process }: ProcessTarget): ParamRejection | undefined {
  if (service === undefined && process === undefined) {
    return { message: "this fault needs 'service' or 'process', for example service: zebra or process: sleep" };
  }
  return service !== undefined && process !== undefined
    ? { message: "use either 'service' or 'process', not both", path: ['process'] }
    : undefined;
}

/** Returns the daemons that a node must run for this target. A target that is selected by process name needs none. */
export function getTargetServices({ service }: ProcessTarget): readonly string[] {
  return service === undefined ? [] : [service];
}

export function formatProcessTarget({ service, process }: ProcessTarget): string {
  return service ?? `processes '${process ?? ''}'`;
}
