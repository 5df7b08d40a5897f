import { z } from 'zod';
import { isMap } from '../../scenario/is-map.ts';
import { bitRate, count } from '../../scenario/units.ts';
import type { YamlPath } from '../../scenario/yaml.ts';
import type { LabFile } from './lab-file.ts';
import { USER_ERROR_MESSAGES } from '../../scenario/issue-messages.ts';

/** The settings in a link's `vars: {chaos: {…}}`. containerlab accepts `vars` and ignores them. */
export interface ChaosVars {
  readonly name: string | undefined;
  readonly rateBitPerSec: number;
  readonly queueLimitPackets: number;
  /** The MTU of the node interfaces, in bytes. */
  readonly mtu: number | undefined;
}

const DEFAULT_RATE_BIT_PER_SEC = 100_000_000;
const DEFAULT_QUEUE_LIMIT_PACKETS = 1000;

const schemas = {
  name: z
    .string()
    .regex(
      /^[A-Za-z][\w.-]*$/,
      "a link name must start with a letter and contain only letters, digits, '.', '_' and '-'",
    ),
  rate: bitRate({ min: 1000, max: 100e9 }),
  limit: count({ min: 1, max: 10_000_000 }),
  mtu: count({ min: 68, max: 65_535 }),
} as const;

export function readChaosVars(file: LabFile, path: YamlPath): ChaosVars {
  const chaosPath = [...path, 'chaos'];
  const value = file.valueAt(chaosPath);
  if (value !== undefined && value !== null && !isMap(value)) {
    file.reportProblem(chaosPath, {
      message: "'chaos' must be a map",
      expected: '{name: wan, rate: 10mbit, limit: 1000, mtu: 1500}',
    });
  }
  const keys = file.keysAt(chaosPath);
  for (const key of keys) {
    if (!Object.hasOwn(schemas, key)) file.reportUnknownKey([...chaosPath, key], Object.keys(schemas), 'chaos vars');
  }
  const read = <K extends keyof typeof schemas>(key: K): z.infer<(typeof schemas)[K]> | undefined => {
    if (!keys.includes(key)) return undefined;
    const result = schemas[key].safeParse(file.valueAt([...chaosPath, key]), USER_ERROR_MESSAGES);
    if (result.success) return result.data as z.infer<(typeof schemas)[K]>;
    const message = `'${key}': ${result.error.issues[0]?.message ?? 'wrong'}`;
    file.reportProblem([...chaosPath, key], { message });
    return undefined;
  };
  return {
    name: read('name'),
    rateBitPerSec: read('rate') ?? DEFAULT_RATE_BIT_PER_SEC,
    queueLimitPackets: read('limit') ?? DEFAULT_QUEUE_LIMIT_PACKETS,
    mtu: read('mtu'),
  };
}
