import type { HealthCheck } from './topology.ts';

/**
 * Describes an image: the root file system of a node. It is plain JSON that is stored in run.json and engine.json, so
 * it contains no host paths.
 */
export interface ImageManifest extends ImageOrigin {
  /**
   * The name of a built-in image ('frr'), or the reference of a third-party image
   * ('quay.io/frrouting/frr:10.5.1').
   */
  readonly name: string;
  /** The layer digests, lowest first. Each names a directory in a store. */
  readonly layers: readonly string[];
  /** The Debian release of a built-in image. Empty for a third-party image. */
  readonly release: string;
  /** The versions of the packages in a built-in image's recipe, such as {frr: '8.4.4-1.1~deb12u1'}. */
  readonly packages: Readonly<Record<string, string>>;
  /** The digest of a built-in image's inputs (recipe-digest.ts). It may differ between versions of chaos. */
  readonly recipe?: string;
  /** The packages added to a built-in image, including their dependencies. */
  readonly added?: Readonly<Record<string, AddedPackage>>;
  /** How a third-party image runs. It is empty for built-in images, whose services are defined in src/model/service. */
  readonly config: ImageConfig;
}

/** Where a third-party image came from. */
export interface ImageOrigin {
  /** Its digest in a registry. */
  readonly digest?: string;
  /** The checksum of the inputs from which chaos had it built. */
  readonly buildInputs?: string;
}

export interface AddedPackage {
  readonly version: string;
  readonly sha256: string;
}

/** The fields follow the OCI image configuration. */
export interface ImageConfig {
  readonly entrypoint?: readonly string[];
  readonly cmd?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly user?: string;
  readonly workingDirectory?: string;
  /**
   * The data directories, without symbolic links. Absent if an older version of chaos stored the image. It also dropped
   * the next two fields.
   */
  readonly volumes?: readonly string[];
  /** A name or number, as written in the image. */
  readonly stopSignal?: string;
  readonly healthcheck?: Partial<HealthCheck>;
}

/** The images of a lab's nodes. */
export interface LabImages {
  /** The image manifests, keyed by an opaque ID. Images with the same layers can differ in their configuration. */
  readonly trees: Readonly<Record<string, ImageManifest>>;
  /** Maps each node name to the key of its manifest in `trees`. */
  readonly ofNode: Readonly<Record<string, string>>;
}
