/**
 * The file tree of an image: what the root directory of a node is made of, on both kernels. Plain JSON; it travels in
 * run.json and engine.json, so there is no path of a machine in it.
 */
export interface ImageManifest {
  /** one of ours ('frr'), or somebody's as its reference is written ('quay.io/frrouting/frr:10.5.1') */
  readonly name: string;
  /** digests, lowest first; each is a directory of that name in a store */
  readonly layers: readonly string[];
  /** the Debian release of one of ours; '' of others */
  readonly release: string;
  /** versions by Debian package; of ours, those that the image is there for ({frr: '8.4.4-1.1~deb12u1'}) */
  readonly packages: Readonly<Record<string, string>>;
  /** of ours: digest of what it was to be made from (recipe-digest.ts); another version of chaos may want another */
  readonly recipe?: string;
  /** of one of ours with packages beside its own: their files, with those that they need */
  readonly added?: Readonly<Record<string, AddedPackage>>;
  /** what the image says of how it is run; ours say nothing, their services are in src/service */
  readonly config: ImageConfig;
}

export interface AddedPackage {
  readonly version: string;
  readonly sha256: string;
}

/** As in the OCI image configuration. */
export interface ImageConfig {
  readonly entrypoint?: readonly string[];
  readonly cmd?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly user?: string;
  readonly workingDirectory?: string;
}

/** What the nodes of a lab run on. */
export interface LabImages {
  /** by key: the digest of the uppermost layer */
  readonly trees: Readonly<Record<string, ImageManifest>>;
  /** key of its tree by node */
  readonly ofNode: Readonly<Record<string, string>>;
}
