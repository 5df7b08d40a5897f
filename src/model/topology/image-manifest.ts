import { z } from 'zod';
import type { Stored } from '../../base/collections/stored.ts';

const stringList = z.array(z.string());
const stringMap = z.record(z.string(), z.string());
const optionalPositive = z.number().positive().exactOptional();

const addedPackageSchema = z.strictObject({ version: z.string(), sha256: z.string() });

/** The fields follow the OCI image configuration. */
const imageConfigSchema = z.strictObject({
  entrypoint: stringList.exactOptional(),
  cmd: stringList.exactOptional(),
  env: stringMap.exactOptional(),
  user: z.string().exactOptional(),
  workingDirectory: z.string().exactOptional(),
  /**
   * The data directories, without symbolic links. Absent if an older version of chaos stored the image. It also dropped
   * the next two fields.
   */
  volumes: stringList.exactOptional(),
  /** A name or number, as written in the image. */
  stopSignal: z.string().exactOptional(),
  healthcheck: z
    .strictObject({
      argv: stringList,
      intervalS: optionalPositive,
      timeoutS: optionalPositive,
      retries: optionalPositive,
      startPeriodS: optionalPositive,
      startIntervalS: optionalPositive,
    })
    .exactOptional(),
});
export type ImageConfig = Stored<typeof imageConfigSchema>;

/**
 * Describes an image: the root file system of a node. It is plain JSON that is stored in run.json and engine.json, so
 * it contains no host paths. The manifests in an archive are validated, because their values become paths.
 */
export const imageManifestSchema = z.strictObject({
  /** The name of a built-in image ('frr'), or the reference of a third-party image ('quay.io/frrouting/frr:10.5.1'). */
  name: z.string().min(1).max(200),
  /** The layer digests, lowest first. Each names a directory in a store. */
  layers: z.array(z.string().regex(/^[0-9a-f]{16}$/)).min(1),
  /** The Debian release of a built-in image. Empty for a third-party image. */
  release: z.string().regex(/^[a-z]*$/),
  /** The versions of the packages in a built-in image's recipe, such as {frr: '8.4.4-1.1~deb12u1'}. */
  packages: stringMap,
  /** The digest of a built-in image's inputs (recipe-digest.ts). It may differ between versions of chaos. */
  recipe: z.string().exactOptional(),
  /** The digest of a third-party image in a registry. */
  digest: z.string().exactOptional(),
  /** The checksum of the inputs from which chaos had a third-party image built. */
  buildInputs: z.string().exactOptional(),
  /** The packages added to a built-in image, including their dependencies. */
  added: z.record(z.string(), addedPackageSchema).exactOptional(),
  /** How a third-party image runs. It is empty for built-in images, whose services are defined in src/model/service. */
  config: imageConfigSchema,
});
export type ImageManifest = Stored<typeof imageManifestSchema>;

/** Where a third-party image came from. */
export type ImageOrigin = Pick<ImageManifest, 'digest' | 'buildInputs'>;

/** The images of a lab's nodes. */
export interface LabImages {
  /** The image manifests, keyed by an opaque ID. Images with the same layers can differ in their configuration. */
  readonly trees: Readonly<Record<string, ImageManifest>>;
  /** Maps each node name to the key of its manifest in `trees`. */
  readonly ofNode: Readonly<Record<string, string>>;
}
