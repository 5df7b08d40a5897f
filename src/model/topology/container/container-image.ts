import type { SourcePosition } from '../../../base/errors/chaos-error.ts';

/** Where the image of a node comes from. */
export interface ImageSource {
  /** The place in the lab file that names the image. */
  readonly position: SourcePosition;
  readonly build?: ImageBuild;
  /** The other names of the built image, by which a Dockerfile can start from it. */
  readonly buildAliases?: readonly string[];
  /** Set if the image may not come from a registry. */
  readonly isNeverPulled?: true;
  /** The exact image to run. Absent if the image is neither locked nor installed. */
  readonly pin?: ImagePin;
  /** Set if the image was not installed when the lab was read. */
  readonly isMissing?: true;
}

export interface ImageBuild {
  /** An absolute path, or the URL of a Git repository or an archive. */
  readonly context: string;
  /** A path from the context. */
  readonly dockerfile: string;
  /** The text of the Dockerfile, which replaces `dockerfile`. */
  readonly dockerfileText?: string;
  /** `NAME=value` */
  readonly buildArguments: readonly string[];
  readonly target?: string | undefined;
}

/** Identifies an image on every machine, whatever its name is there. */
export interface ImagePin {
  /** Covers the image's files and configuration. */
  readonly checksum: string;
  /** The digest by which a registry supplies the image. Absent if the image did not come from a registry. */
  readonly digest?: string;
}
