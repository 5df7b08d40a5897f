import { z } from 'zod';
import type { ImageManifest } from './manifest.ts';

const stringList = z.array(z.string());
const stringMap = z.record(z.string(), z.string());

/** Validates manifests from an archive, because their values become paths. */
export const imageManifestSchema: z.ZodType<ImageManifest> = z.strictObject({
  name: z.string().min(1).max(200),
  layers: z.array(z.string().regex(/^[0-9a-f]{16}$/)).min(1),
  release: z.string().regex(/^[a-z]*$/),
  packages: stringMap,
  recipe: z.string().exactOptional(),
  added: z
    .record(z.string(), z.strictObject({ version: z.string(), sha256: z.string() }))
    .exactOptional(),
  config: z.strictObject({
    entrypoint: stringList.exactOptional(),
    cmd: stringList.exactOptional(),
    env: stringMap.exactOptional(),
    user: z.string().exactOptional(),
    workingDirectory: z.string().exactOptional(),
  }),
});
