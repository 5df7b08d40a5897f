import { z } from 'zod';
import { getOwn } from '../../../base/collections/maps.ts';
import { isMap } from '../../../base/collections/is-map.ts';
import { bitRate, count, duration, formatDuration, NS_PER_S, ratio } from '../../scenario/units.ts';
import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import type { LinkProperties } from '../../../model/topology/topology.ts';
import type { LabFile } from '../lab-file.ts';
import { USER_ERROR_MESSAGES } from '../../scenario/schema/issue-messages.ts';

/** The settings in a link's `vars: {chaos: {…}}`. containerlab accepts `vars` and ignores them. */
export interface ChaosVars {
  readonly name: string | undefined;
  readonly rateBitPerSec: number;
  readonly hasRate?: true;
  readonly queueLimitPackets: number;
  readonly properties?: LinkProperties;
  /** The MTU of the node interfaces, in bytes. */
  readonly mtu: number | undefined;
}

const DEFAULT_RATE_BIT_PER_SEC = 100_000_000;
const DEFAULT_QUEUE_LIMIT_PACKETS = 1000;
/** A partition must recognize a frame on its way through the switches, and remembers its sender for only 5 s. */
const MAX_DELAY_NS = 2 * NS_PER_S;
/** The resolution of an nftables drop rule. */
const MIN_LOSS_RATIO = 1e-6;

const schemas = {
  name: z
    .string()
    .regex(
      /^[A-Za-z][\w.-]*$/,
      "a link name must start with a letter and contain only letters, digits, '.', '_' and '-'",
    ),
  rate: bitRate({ min: 1000, max: 100e9 }),
  delay: duration({ max: MAX_DELAY_NS }),
  jitter: duration({ max: MAX_DELAY_NS }),
  loss: ratio()
    .refine((value) => value <= 1 - MIN_LOSS_RATIO, 'a link cannot lose all packets; use the fault black-hole')
    .refine((value) => value === 0 || value >= MIN_LOSS_RATIO, 'the smallest possible loss is 0.0001%'),
  limit: count({ min: 1, max: 10_000_000 }),
  mtu: count({ min: 68, max: 65_535 }),
} as const;

const EXAMPLE_UNITS: Readonly<Record<string, string>> = { delay: 'ms', jitter: 'ms', loss: '%' };

export function readChaosVars(file: LabFile, path: YamlPath): ChaosVars {
  const chaosPath = [...path, 'chaos'];
  const value = file.valueAt(chaosPath);
  if (value !== undefined && value !== null && !isMap(value)) {
    file.reportProblem(chaosPath, {
      message: "'chaos' must be a map",
      expected: '{name: wan, rate: 10mbit, delay: 10ms, jitter: 1ms, loss: 0.1%, limit: 1000, mtu: 1500}',
    });
  }
  const keys = file.keysAt(chaosPath);
  for (const key of keys) {
    if (!Object.hasOwn(schemas, key)) file.reportUnknownKey([...chaosPath, key], Object.keys(schemas), 'chaos vars');
  }
  const read = <K extends keyof typeof schemas>(key: K): z.infer<(typeof schemas)[K]> | undefined => {
    if (!keys.includes(key)) return undefined;
    const written = file.valueAt([...chaosPath, key]);
    const result = schemas[key].safeParse(written, USER_ERROR_MESSAGES);
    if (result.success) return result.data as z.infer<(typeof schemas)[K]>;
    const message = `'${key}': ${result.error.issues[0]?.message ?? 'wrong'}`;
    const unit = getOwn(EXAMPLE_UNITS, key);
    const hint = `write ${String(written)}${unit}; a scenario passes a parameter with its unit as env: {NAME: '\${parameter}'}`;
    const lacksUnit = unit !== undefined && /^[\d.]+$/u.test(String(written));
    file.reportProblem([...chaosPath, key], { message, ...(lacksUnit && { hint }) });
    return undefined;
  };
  const [delayNs, jitterNs, lossRatio] = [read('delay'), read('jitter'), read('loss')];
  const isDelayInvalid = keys.includes('delay') && delayNs === undefined;
  if (jitterNs !== undefined && jitterNs > (delayNs ?? 0) && !isDelayInvalid) {
    file.reportProblem([...chaosPath, 'jitter'], {
      message: `'jitter' needs a 'delay' of at least ${formatDuration(jitterNs)}, because a packet cannot arrive before it is sent`,
    });
  }
  const properties = Object.entries({ delayNs, jitterNs, lossRatio }).filter(([, amount = 0]) => amount > 0);
  return {
    name: read('name'),
    rateBitPerSec: read('rate') ?? DEFAULT_RATE_BIT_PER_SEC,
    ...(keys.includes('rate') && { hasRate: true }),
    queueLimitPackets: read('limit') ?? DEFAULT_QUEUE_LIMIT_PACKETS,
    ...(properties.length > 0 && { properties: Object.fromEntries(properties) }),
    mtu: read('mtu'),
  };
}
