import { z } from 'zod';
import { ChaosError } from '../../../base/errors/chaos-error.ts';

const FIELD = /^(?:config|rootfs|diff_ids|[A-Z]\w+)$/u;

const text = z.string().exactOptional();
const words = z.array(z.string()).nullish();
const amount = z.number().optional();

const schema = z.object({
  os: text,
  architecture: text,
  /** The digests of the uncompressed layers. */
  rootfs: z.object({ diff_ids: z.array(z.string()).exactOptional() }).exactOptional(),
  config: z
    .object({
      Entrypoint: words,
      Cmd: words,
      Env: words,
      User: text,
      WorkingDir: text,
      Volumes: z.record(z.string(), z.unknown()).nullish(),
      StopSignal: text,
      /** This field is Docker's extension. Its durations are in nanoseconds. */
      Healthcheck: z
        .object({
          Test: words,
          Interval: amount,
          Timeout: amount,
          StartPeriod: amount,
          StartInterval: amount,
          Retries: amount,
        })
        .nullish(),
    })
    .exactOptional(),
});

/** The part of an OCI image configuration that chaos uses. */
export type OciConfig = z.output<typeof schema>;

/** @throws ChaosError 'invalid' if a field has the wrong type */
export function parseOciConfig(json: string, image: string): OciConfig {
  // Like Docker, this takes null for a missing field. Other keys, such as the paths of volumes, must stay.
  const { data, error } = schema.safeParse(
    JSON.parse(json, (key, value: unknown) => (FIELD.test(key) ? (value ?? undefined) : value)),
  );
  if (error === undefined) return data;
  const field = error.issues[0]?.path.join('.');
  throw new ChaosError('invalid', `${image} is damaged: '${field}' in its configuration has the wrong type`);
}
